/**
 * Replays every case in `examples/bugs/SERVER/` from the installed package, after that folder's `install.sh` if it has one.
 * If the folder has an adapter `repaired.mjs`, each of its cases must pass with that adapter.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import { GO_VERSIONS, pathWithGo, provideNewRust } from "../../tooling/programs/compilers.js";
import { check } from "../package/tools.js";

/** One variant shows that the repair does not depend on the timing of the case. Some servers take a minute for each. */
const VARIANTS = "1";

/** `FAULTLINE_BUGS=redis,etcd` chooses some of the folders. @param {import("./project.js").Project} project */
export function checkBugs(project) {
  // The checkout has the list, so that a case which the package lacks is noticed.
  const source = join(import.meta.dirname, "../../examples/bugs");
  const folders = readdirSync(source, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  const servers = process.env["FAULTLINE_BUGS"]?.split(",") ?? folders.map(({ name }) => name);
  const rustFolder = join(project.folder, "rust-for-bugs");
  const rust = provideNewRust(rustFolder);
  const env = { ...process.env, ...rust, PATH: rustFolder + delimiter + pathWithGo(GO_VERSIONS.newest) };
  for (const server of servers) {
    const folder = join(project.folder, "node_modules/faultline/examples/bugs", server);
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
  const design = join(folder, "repaired.mjs");
  if (!existsSync(design)) return;
  const repaired = project.faultline(["replay", file, "--design", design, "--variants", VARIANTS]);
  check(`the repaired version passes ${title}`, repaired.status === 0, repaired.text.slice(-2000));
}
