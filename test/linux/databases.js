/** Checks host folders and disk images with real processes, and follows the example for PostgreSQL with Debian's package. */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { followSteps } from "../package/manual.js";
import { check } from "../package/tools.js";
import { saying } from "../support/bundled-saying.js";
import { compareWithTable } from "../wasi/comparisons.js";
import { Project } from "./project.js";

/** The warnings that a case was saved with other programs or files. */
const OTHER_INPUTS = /** @type {const} */ ([
  "folder-other-content",
  "linux-other-libraries",
  "wasi-other-program",
  "wasi-other-program-of",
]);

const POSTGRES_ROWS = [
  { row: 4, mode: "wal-stream:async" },
  { row: 5, mode: "wal-stream:semi:as-written" },
  { row: 6, mode: "wal-stream:semi" },
  // The adapter's operator never lets the primary go on without its standby, so a second failure loses nothing.
  { row: 13, mode: "wal-stream:standby", differences: { E: ["lost-writes", "wrong-answers", "stale-reads"] } },
].map((each) => ({
  ...each,
  design: `./postgresql/table/row-${each.row}.mjs`,
  columns: ["C", "D", "E"],
  // The README compares the seeds with brief faults. What a longer fault does depends on the timers of each side.
  equalSeeds: 2,
}));

/** @param {Project} project */
export function checkPlugins(project) {
  mkdirSync(join(project.folder, "installed"));
  const unnamed = project.compile("libanswer.so", "echo 'int answer = 42;' | cc -shared -xc -");
  const linking = `-Wl,--no-as-needed,-rpath,'$ORIGIN/..' -L${project.folder} -lanswer`;
  project.compile("installed/plugin", `cc -shared -xc /dev/null ${linking}`);
  const design = project.design(project.compile("installed/server", "cc programs/plugin-user.c"), {
    hostFolders: [{ path: "installed", at: "/opt/store" }],
    args: ["$ORIGIN/plugin", unnamed],
  });
  const lines = project.listLines(design).join(", ");
  check("a program loads the plugin beside it, and no other", lines === "/opt/store/server, 42, missing", lines);

  const places = ["libanswer.so", "below/x.so", "conda/lib/modules/x.so", "conda/x.so", "conda/lib/../x.so"];
  for (const folder of ["below", "conda/lib/modules"]) mkdirSync(join(project.folder, folder), { recursive: true });
  for (const place of places.slice(1)) cpSync(unnamed, join(project.folder, place));
  const server = project.compile("plugin-user", `cc programs/plugin-user.c -Wl,-rpath,'$ORIGIN:$ORIGIN/conda/lib'`);
  const args = ["libanswer.so", ...places.map((place) => `${project.folder}/${place}`)];
  const loaded = project.listLines(project.design(server, { args })).slice(1).join(", ");
  const expected = "42, 42, missing, 42, missing, missing";
  check("without host folders, it loads only the libraries of its search path", loaded === expected, loaded);
}

/** @param {Project} project */
export function checkPolling(project) {
  const lines = project.listLines(project.design(project.compile("poller", "cc programs/poller.c"))).join();
  check("a process can poll a socket for seconds without waiting", lines === "got x", lines);
}

/** @param {Project} project */
export async function checkPostgres(project) {
  await followSteps("examples/postgresql/README.md", project.folder);
  checkCopiedCase(project);
  checkIsolationLevels(project);
  checkShortWrites(project);
  await compareWithTable(project.folder, 3, POSTGRES_ROWS);
}

/** @param {Project} project */
function checkCopiedCase(project) {
  const design = "./postgresql/async-commit.mjs";
  const hunt = project.faultline(["hunt", design, "--seed", "1", "--runs", "30", "--tries", "0"]);
  const [file = ""] = /cases\/\S+\.json/.exec(hunt.text) ?? [];
  check("the lost commit is saved as a case", file !== "", hunt.text);
  const { fingerprint } = JSON.parse(readFileSync(join(project.folder, file), "utf8"));
  const copy = new Project(join(project.folder, "another/place"));
  for (const part of ["postgresql", file])
    cpSync(join(project.folder, part), join(copy.folder, part), { recursive: true });
  symlinkSync(join(project.folder, "node_modules"), join(copy.folder, "node_modules"));
  const same = copy.faultline(["replay", file, "--json"], { env: { XDG_CACHE_HOME: project.cache } });
  const hasWarned = OTHER_INPUTS.some((id) => saying(id).test(same.text));
  const repeats = JSON.parse(same.stdout).fingerprint === fingerprint && !hasWarned;
  check("a case repeats its run in a copy of the project", repeats, same.text.slice(-2000));
  // With a cache of its own, the copy calls initdb again.
  const { text } = copy.faultline(["replay", file]);
  const warning = saying("folder-other-content", { names: "diskImage" });
  check("its replay names an image that has changed", warning.test(text), text);
}

/**
 * The example's README has both hunts of repeatable read.
 *
 * @param {Project} project
 */
function checkIsolationLevels(project) {
  const hunt = (/** @type {string} */ design) =>
    project.faultline(["hunt", design, "--seed", "1", "--runs", "20", "--tries", "0", "--json"]);
  for (const level of ["read-committed", "serializable"]) {
    const { status, text } = hunt(`./postgresql/isolation/${level}.mjs`);
    check(`the level ${level} keeps the promise that Hermitage gives it`, status === 0, text.slice(-2000));
  }
  const design = "./postgresql/isolation/no-snapshot.mjs";
  writeFileSync(
    join(project.folder, design),
    `import { listsAt } from "./lists.mjs";
    export default listsAt("read committed", "snapshot-isolation");`,
  );
  const { stdout, text } = hunt(design);
  const isFound = JSON.parse(stdout).found?.kind === "transaction-anomaly";
  check("read committed is no snapshot isolation", isFound, text.slice(-2000));
}

/** @param {Project} project */
function checkShortWrites(project) {
  const args = ["run", "check-short-write", "--design", "./postgresql/alone.mjs", "--seeds", "4"];
  const { status, text } = project.faultline(args);
  check("PostgreSQL survives the writes that Linux cuts", status === 0 && text.includes("short-transfer"), text);
}
