/** Creates the project in which a reader of the manual works. */
import { execFile } from "node:child_process";
import { copyFileSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { readPage } from "./pages.js";

/** @type {Promise<string> | undefined} */
let installed;

/** Installs once, because a copy is several times faster. @param {string} archive */
async function install(archive) {
  const project = join(dirname(archive), "manual");
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), JSON.stringify({ name: "my-project", private: true }));
  copyFileSync(archive, join(project, basename(archive)));
  // The version that this checkout uses, so that a new release cannot change the result.
  const vitest = `vitest@${JSON.parse(readPage("package.json")).devDependencies.vitest}`;
  const words = ["install", "-D", "--no-audit", "--no-fund", `./${basename(archive)}`, vitest];
  // A build with Vite sets NODE_ENV to "production" in its own process, and npm would then skip both packages.
  await promisify(execFile)("npm", words, { cwd: project, env: { ...process.env, NODE_ENV: undefined } });
  return project;
}

/**
 * Creates a project in which the package and vitest are installed.
 *
 * @param {string} home a folder to create
 * @param {string} archive
 */
export async function copyProject(home, archive) {
  cpSync(await (installed ??= install(archive)), home, { recursive: true, verbatimSymlinks: true });
}
