/** Ten small servers use ids, signals, datagrams or a root folder. Each must get the verdict that it deserves on Linux. */
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../../package/tools.js";

/** @type {(program: string, options: object) => string} */
const createAdapter = (program, options) => `import { serverDesign } from "faultline/server";

async function ask({ connect }, line) {
  const server = await connect();
  await server.write(line + "\\n");
  const reply = await server.readLine();
  server.keep();
  return reply;
}

export default serverDesign("${program}", {
  ...${JSON.stringify({ nodes: 1, port: 8080, ...options })},
  async read({ key }, client) {
    const reply = await ask(client, "r " + key);
    return { ok: true, value: reply === "-" ? null : reply.slice(1) };
  },
  async write({ key, value }, client) {
    const reply = await ask(client, ["w", key, value${program.endsWith("ids.mjs") ? ", client.callId" : ""}].join(" "));
    return reply === "+" ? { ok: true } : { failed: "too long" };
  },
});`;

/** A hunt pauses a program by itself only if its node runs several. */

/** @type {(habit: string) => [string, object]} */
const onDisk = (habit) => ["./ordinary", { args: [habit, "8080", "/data"] }];
/** @type {(habit: string, data: string, log: string) => [string, object]} */
const inRoot = (habit, data, log) => ["/bin/store", { rootFolder: "ordinary-root", args: [habit, "8080", data, log] }];

/** @param {number} runs */
const hunt = (runs) => ["hunt", "--seed", "1", "--runs", String(runs), "--tries", "0", "--cases", "ordinary-cases"];
/** A hunt ends at its first finding, so a generous limit costs nothing. */
const UNTIL_FOUND = hunt(40);
/** The broken servers show their flaws within as many runs, and a hunt has then tried each basic kind of failure. */
const AS_LONG = hunt(14);

/** The name, the program with its options, the command, its exit code, and what its output must quote. */
const SERVERS = /** @type {const} */ ([
  ["request-ids", ["./ids.mjs", { preparedDisks: true }], AS_LONG, 0, ""],
  ["locked-pid", onDisk("locked-pid"), AS_LONG, 0, ""],
  ["supervised", onDisk("supervised"), AS_LONG, 0, ""],
  ["datagrams", onDisk("datagrams"), AS_LONG, 0, ""],
  ["log-outside", inRoot("log-outside", "/data", "/var/log/store.log"), AS_LONG, 0, ""],
  ["stale-pid", onDisk("stale-pid"), UNTIL_FOUND, 1, "already running"],
  ["sigpipe", onDisk("sigpipe"), UNTIL_FOUND, 1, "SIGPIPE"],
  ["eintr", onDisk("eintr"), UNTIL_FOUND, 1, "Interrupted system call"],
  ["spool", ["./spool.py", { args: ["8080"] }], UNTIL_FOUND, 1, "lost-write"],
  ["encoded-outside", inRoot("encoded-outside", "/var/lib/store", "/data/log"), AS_LONG, 2, "/var/lib/store"],
]);

/** @param {import("../project.js").Project} project */
export function checkOrdinaryServers(project) {
  const { folder } = project;
  for (const each of ["bin", "var/log", "var/lib/store"])
    mkdirSync(join(folder, "ordinary-root", each), { recursive: true });
  copyFileSync(project.compile("ordinary", "cc -static ordinary/store.c"), join(folder, "ordinary-root/bin/store"));
  for (const file of ["ids.mjs", "spool.py"]) copyFileSync(join(import.meta.dirname, file), join(folder, file));
  for (const [name, [program, options], command, exitCode, quoted] of SERVERS) {
    const design = `./ordinary-${name}.mjs`;
    writeFileSync(join(folder, design), createAdapter(program, options));
    const { status, text } = project.faultline([...command, design, "--workers", "1", "--reporter", "json"]);
    check(
      `"${command[0]}" exits with ${exitCode} for the server ${name}`,
      status === exitCode && text.includes(quoted),
      `${status}: ${text.slice(-1500)}`,
    );
  }
}
