/** Checks that a program reaches nothing real, and that no process outlives its run. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { check } from "../package/tools.js";
import { run } from "../support/run.js";
import { UNDECIDED } from "./project.js";

const TIMEOUT_SECONDS = 300;

/** @param {import("./project.js").Project} project */
export async function checkSeal(project) {
  const canary = join(project.folder, "canary");
  const listener = createServer((socket) => socket.end(`${++connections}`).on("error", () => undefined));
  let connections = 0;
  await once(listener.listen(0, "127.0.0.1"), "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (listener.address());
  const args = [canary, String(port)];
  /** Connections are accepted in their order, so the test's own one learns how many came before it. */
  async function countReached() {
    const [count] = await once(connect(port, "127.0.0.1"), "data");
    const reached = `opened ${readFileSync(canary).length}, connected ${Number(count) - 1}`;
    connections = 0;
    writeFileSync(canary, "");
    return reached;
  }
  try {
    writeFileSync(canary, "");
    for (const linking of ["-static", "-pie"]) {
      const program = project.compile("reach", `cc ${linking} programs/reach.c`);
      await run([program, ...args], project.folder);
      const natively = await countReached();
      check(
        `built with ${linking}, the probe reaches its file and port on Linux`,
        natively === "opened 3, connected 3",
        natively,
      );
      const seen = [...project.listLines(project.design(program, { args })), await countReached()];
      const isSealed = seen.length === 2 && seen.every((each) => each === "opened 0, connected 0");
      check("it reaches neither in the simulator", isSealed, seen.join("\n"));
    }
    const command = [project.compile("without-seccomp", "cc programs/without-seccomp.c"), ...project.command];
    const { status, text } = project.replay(join(project.folder, "reach.mjs"), [], { command });
    check("without seccomp, the run is undecided", status === UNDECIDED && text.includes("could not be sealed"), text);
    check("and the program has not run", (await countReached()) === "opened 0, connected 0");
  } finally {
    listener.close();
  }
}

/** @param {import("./project.js").Project} project */
export async function checkLifetime(project) {
  const design = project.design(project.compile("failures", "cc programs/failures.c"), { args: ["loop"] });
  for (const signal of /** @type {const} */ (["SIGINT", "SIGKILL"])) {
    const [node = "", ...words] = [...project.command, "hunt", design, "--workers", "1"];
    const hunt = spawn(node, words, { cwd: project.folder, env: project.environment(), stdio: "ignore" });
    const ended = once(hunt, "exit");
    // These are the supervisor, the template, the holder of shared memory, and the program.
    const hasStarted = await waitUntil(() => listProcesses(project).length >= 4 || hunt.exitCode !== null);
    check("a hunt runs a program that never ends", hasStarted && hunt.exitCode === null);
    hunt.kill(signal);
    await ended;
    check(`no process is left after ${signal}`, await waitUntil(() => listProcesses(project).length === 0));
  }
  const opening = `import(${JSON.stringify(design)}).then((design) => design.default.wasiProgram.open({}))
    .then(() => require("node:worker_threads").parentPort.postMessage("open"));`;
  const worker = new Worker(opening, { eval: true, env: project.environment() });
  await once(worker, "message");
  check("a worker thread has sealed a process", listProcesses(project).length > 0);
  await worker.terminate();
  check("none is left after that worker is terminated", await waitUntil(() => listProcesses(project).length === 0));
}

/** @param {import("./project.js").Project} project */
function listProcesses({ cache }) {
  return readdirSync("/proc").filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/exe`).startsWith(cache);
    } catch {
      return false;
    }
  });
}

/** @param {() => boolean} holds */
async function waitUntil(holds) {
  for (let tries = 0; tries < 20 * TIMEOUT_SECONDS && !holds(); tries++) await setTimeout(50);
  return holds();
}
