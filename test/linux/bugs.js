/**
 * Replays every case in `examples/bugs/SERVER/` with the installed package, after that folder's `install.sh` if it has one.
 * A case `NAME.json` must pass with the folder's adapter `NAME-repaired.mjs`, or else `repaired.mjs`, if there is one.
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import { GO_VERSIONS, pathWithGo, provideNewRust } from "../../tooling/programs/compilers.js";
import { check } from "../package/tools.js";

/** One variant shows that the repair does not depend on the timing of the case. Some servers take a minute for each. */
const VARIANTS = "1";

/** The package has only this folder. The others come from the checkout. */
const PACKED = "redis";

/** Steps that name the causes of these cases, and that the shortened story in a terminal must keep. */
const STEPS = new Map([
  ["etcd/failed-fsync.json", /fsync of member fails: EIO/],
  ["nats/full-disk.json", /removes the directory \S+\/_meta_/],
]);

/** `FAULTLINE_BUGS=redis,etcd` chooses some of the folders. @param {import("./project.js").Project} project */
export function checkBugs(project) {
  const source = join(import.meta.dirname, "../../examples/bugs");
  const folders = readdirSync(source, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  const servers = process.env["FAULTLINE_BUGS"]?.split(",") ?? folders.map(({ name }) => name);
  const rustFolder = join(project.folder, "rust-for-bugs");
  const rust = provideNewRust(rustFolder);
  const env = { ...process.env, ...rust, PATH: rustFolder + delimiter + pathWithGo(GO_VERSIONS.newest) };
  for (const server of servers) {
    const folder = join(project.folder, "node_modules/faultline/examples/bugs", server);
    const filter = (/** @type {string} */ path) => basename(path) !== "installed";
    if (server !== PACKED) cpSync(join(source, server), folder, { recursive: true, filter });
    if (existsSync(join(folder, "install.sh"))) execFileSync("sh", [join(folder, "install.sh")], { env });
    const cases = readdirSync(join(source, server)).filter((name) => name.endsWith(".json") && name !== "package.json");
    check(`${server} has a case`, cases.length > 0);
    for (const name of cases) checkCase(project, folder, name);
  }
}

/**
 * @param {import("./project.js").Project} project
 * @param {string} folder
 * @param {string} name
 */
function checkCase(project, folder, name) {
  const file = join(folder, name);
  const { shows } = JSON.parse(readFileSync(file, "utf8"));
  const { status, stdout, text } = project.faultline(["replay", file, "--json"]);
  /** @type {{ findings?: { kind: string }[] }} */
  const { findings = [] } = stdout.startsWith("{") ? JSON.parse(stdout) : {};
  const isShown = status === 1 && findings.some(({ kind }) => kind === shows.finding);
  const title = `${basename(folder)}/${name}`;
  check(`${title} shows its finding ${shows.finding}`, isShown, text.slice(-2000));
  const step = STEPS.get(title);
  if (step !== undefined) {
    const story = project.faultline(["replay", file]).text;
    check(`the story of ${title} names its cause`, step.test(story), story);
  }
  const design = [file.replace(/\.json$/, "-repaired.mjs"), join(folder, "repaired.mjs")].find(existsSync);
  if (design === undefined) return;
  const repaired = project.faultline(["replay", file, "--design", design, "--variants", VARIANTS]);
  check(`the repaired version passes ${title}`, repaired.status === 0, repaired.text.slice(-2000));
}
