/** `npm run docs`: installs what the site of the manual needs, builds it, and serves it on localhost. */
import { spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { join, relative } from "node:path";
import { parseArgs, stripVTControlCharacters } from "node:util";
import { changedSince } from "../../files/changed-since.js";
import { BUNDLED_FOLDERS } from "../source-folders.js";
import { HOME, PUBLISHED, ROOT } from "./places.js";

const USAGE = "npm run docs -- [--build] [--base /PATH/] [--port NUMBER]";

function readOptions() {
  const options = {
    build: { type: "boolean", default: false },
    base: { type: "string", default: "/" },
    port: { type: "string", default: "4173" },
  };
  try {
    const { build, base, port } = parseArgs({ options }).values;
    if (!/^\/([\w.-]+\/)*$/.test(base)) throw new Error(`--base needs a path such as /faultline/, not '${base}'`);
    if (!/^\d+$/.test(port) || Number(port) > 65_535) throw new Error(`--port needs a port's number, not '${port}'`);
    return { onlyBuild: build, base, port: Number(port) };
  } catch (error) {
    throw new Error(`${error.message}; usage: ${USAGE}`);
  }
}

/** Returns when a file was written, or 0 if it is missing. @param {string} file */
function writtenAt(file) {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/**
 * Installs the packages of a lock file, unless they were installed after its last change.
 *
 * @param {string} folder
 * @param {readonly string[]} flags for npm
 */
function installPackages(folder, flags) {
  const lock = join(folder, "package-lock.json");
  if (writtenAt(join(folder, "node_modules/.package-lock.json")) >= writtenAt(lock)) return;
  console.log(`installing the packages of ${relative(ROOT, lock)}`);
  const words = ["ci", "--no-audit", "--no-fund", ...flags];
  const { status, stderr, error } = spawnSync("npm", words, { cwd: folder, encoding: "utf8" });
  if (status === 0) return;
  const reason = error?.message ?? /^npm error (?!code)(.+)/m.exec(stderr)?.[1] ?? `exit code ${status}`;
  throw new Error(`npm ci failed in ${folder}: ${reason}`);
}

/** Returns the file of the report page. Without a report of its own, it shows the shipped measurements. */
async function provideReport() {
  const report = join(ROOT, "dist/page/report.html");
  const sources = [...BUNDLED_FOLDERS, "report-ui", "tooling/build-page.js", "package-lock.json"];
  if (sources.some((source) => changedSince(join(ROOT, source), writtenAt(report)))) {
    console.log("building the report page");
    const { buildPage } = await import("../build-page.js");
    await buildPage();
  }
  return report;
}

try {
  const { onlyBuild, base, port } = readOptions();
  // Packages that are installed stay as they are. If they are outdated, the build of the page says so.
  if (writtenAt(join(ROOT, "node_modules/.package-lock.json")) === 0) installPackages(ROOT, []);
  installPackages(HOME, ["--ignore-scripts"]);
  const report = await provideReport();
  const { buildSite, serveSite } = await import("./generate.js");
  await buildSite(base, report);
  if (onlyBuild) console.log(`the site is in ${relative(ROOT, PUBLISHED)}/`);
  else console.log(`open: ${await serveSite(base, port)}\nCtrl-C stops the server.`);
} catch (error) {
  const lines = stripVTControlCharacters(error.message).trim().split("\n");
  console.error(`npm run docs: ${lines[0]}`);
  process.exitCode = 1;
}
