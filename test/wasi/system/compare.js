/** Runs Go programs that use sockets, locks and mappings on Linux and in the simulator, and compares what they print. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { GO_VERSIONS, pathWithGo } from "../../../tooling/programs/compilers.js";
import { otherNodes } from "../../../tooling/programs/other-nodes.js";
import { check } from "../../package/tools.js";
import { run } from "../../support/run.js";

const FAULTLINE = "../node_modules/faultline/cli/faultline.js";

const CLUSTER = [
  "names [10.0.0.1] [127.0.0.1/8 10.0.0.2/8] lookup n3.invalid: no such host",
  "loopback of another machine connection refused",
  "address of another machine address not available",
  "udp unknown protocol",
  "locks <nil> EAGAIN",
  "seen as 10.0.0.2",
  "waited <nil> n0",
  "same process id false",
  "done",
];
const RACES = ["input true", "race at a disk call true", "race at a lock true", "race at neither false", "done"];
const REFUSALS = { writable: "mapped a file for writing", long: "mapped a file of more than 64 MiB" };

/** @param {string} project a folder in which the package is installed */
export async function compareSystem(project) {
  const cwd = copySources(project, ".");
  const real = runNatively(cwd, {});
  for (const version of Object.values(GO_VERSIONS)) {
    await build(cwd, { PATH: pathWithGo(version) });
    const { lines } = await simulate(cwd, {});
    compareLines(`Go ${version} prints what it prints on Linux`, lines, real);
  }
  const onNfs = real.map((line) => line.replace("both kinds of locks <nil> <nil>", "both kinds of locks <nil> EAGAIN"));
  compareLines("so does it on a shared disk", (await simulate(cwd, { disk: "shared" }, 2)).lines, onNfs);
  const cluster = await simulate(cwd, { nodes: 2, disk: "shared", args: ["cluster"] });
  compareLines("two machines have their own addresses, and share locks", cluster.lines, CLUSTER);
  compareLines("goroutines interleave", (await simulate(cwd, { args: ["interleave"] })).lines, RACES);
  for (const [part, words] of Object.entries(REFUSALS)) {
    const { story } = await simulate(cwd, { args: [part] });
    check(`a program that ${words} is stopped`, story.includes(words), story.slice(-500));
  }
  const { story } = await simulate(cwd, {}, 3);
  for (const node of otherNodes())
    check(`${node} gets the same events`, (await simulate(cwd, {}, 3, node)).story === story, "they differ");
}

/**
 * @param {string} project
 * @param {string} gopath has the sources of gRPC
 */
export async function compareGrpc(project, gopath) {
  const cwd = copySources(project, "grpc");
  const variables = { GOPATH: gopath, GO111MODULE: "off" };
  await build(cwd, variables);
  compareLines("gRPC prints what it prints on Linux", (await simulate(cwd, {})).lines, runNatively(cwd, variables));
}

/**
 * @param {string} project
 * @param {string} folder
 */
function copySources(project, folder) {
  const cwd = mkdtempSync(join(project, "system-"));
  cpSync(join(import.meta.dirname, folder), cwd, { recursive: true });
  return cwd;
}

/**
 * @param {string} cwd
 * @param {Record<string, string>} variables
 */
async function build(cwd, variables) {
  const { status, stdout } = await run([process.execPath, FAULTLINE, "build"], cwd, variables);
  check("faultline build", status === 0, stdout);
}

/**
 * @param {string} cwd
 * @param {Record<string, string>} variables
 */
function runNatively(cwd, variables) {
  const env = { ...process.env, CGO_ENABLED: "0", ...variables };
  execFileSync("go", ["build", "-trimpath", "-buildvcs=false", "-o", "native"], { cwd, env });
  const { status, stderr } = spawnSync(join(cwd, "native"), { cwd, encoding: "utf8", timeout: 120_000 });
  check("the program runs to its end on Linux", status === 0 && stderr.endsWith("done\n"), stderr);
  return stderr.trim().split("\n");
}

/**
 * The programs never answer init, so the run ends before its first fault.
 *
 * @param {string} cwd
 * @param {object} options of `wasiDesign`
 */
async function simulate(cwd, options, seed = 1, node = process.execPath) {
  const design = `wasiDesign("store.wasm", ${JSON.stringify({ nodes: 1, ...options })})`;
  writeFileSync(join(cwd, "design.mjs"), `import { wasiDesign } from "faultline/wasi";\nexport default ${design};`);
  const replay = `replay hazard-crash --design ./design.mjs --seed ${seed} --all --json`;
  const { stdout } = await run([node, FAULTLINE, ...replay.split(" ")], cwd);
  const { events } = /** @type {{ events: { text: string }[] }} */ (JSON.parse(stdout));
  return { story: JSON.stringify(events), lines: events.flatMap(({ text }) => /logs “(.*)”$/.exec(text)?.[1] ?? []) };
}

/**
 * @param {string} claim
 * @param {string[]} seen
 * @param {string[]} expected
 */
function compareLines(claim, seen, expected) {
  const differences = expected.flatMap((line, at) => (line === seen[at] ? [] : `'${seen[at]}' instead of '${line}'`));
  check(`${claim} (${expected.length} lines)`, differences.length === 0, differences.slice(0, 20).join("\n"));
}
