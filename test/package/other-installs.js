import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { run } from "../support/run.js";
import { exampleIn } from "./node-version.js";
import { QUIET, check } from "./tools.js";

/**
 * @param {string} faultline the program
 * @param {string} home where to run it
 * @param {string} what
 */
async function checkScenario(faultline, home, what) {
  writeFileSync(join(home, "partition.mjs"), exampleIn("docs/writing-scenarios.md", "partition.mjs"));
  const words = ["run", "./partition.mjs", "--topology", "single", "--topology", "raft:read-index", "--seeds", "3"];
  const { status, stdout } = await run([faultline, ...words], home);
  check(what, status === 0 && stdout.includes("the data was safe in 2 of 2 entries"), stdout);
}

/**
 * Installs the package for all projects, and runs a scenario in a folder without packages.
 *
 * @param {string} folder a folder to create
 * @param {string} archive
 */
export async function checkGlobalInstall(folder, archive) {
  const [prefix, elsewhere] = [join(folder, "global"), join(folder, "elsewhere")];
  for (const each of [prefix, elsewhere]) mkdirSync(each, { recursive: true });
  const installed = await run(["npm", "install", "--global", "--prefix", prefix, ...QUIET, archive], folder);
  check("npm install --global of the packed archive", installed.status === 0, installed.stdout);
  // No package is installed here or above, so the scenario finds `faultline/scenarios` only with the help of the command.
  await checkScenario(join(prefix, "bin/faultline"), elsewhere, "faultline run ./partition.mjs elsewhere");
}

/**
 * Installs the package from a git URL, and runs a scenario with it.
 *
 * @param {string} folder a folder to create
 * @param {string} repository
 */
export async function checkGitInstall(folder, repository) {
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), JSON.stringify({ private: true, type: "module" }));
  const installed = await run(["npm", "install", ...QUIET, `git+${pathToFileURL(repository).href}`], folder);
  check("npm install of a git URL", installed.status === 0, installed.stdout);
  await checkScenario(join(folder, "node_modules/.bin/faultline"), folder, "faultline run ./partition.mjs from it");
}
