import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../support/run.js";

/** Packs the package into a folder, and returns the archive's path. @param {string} folder */
export async function pack(folder) {
  // Without scripts, because a new build would replace dist/ under the other checks of the gate. The git URL tests the build.
  const command = ["npm", "pack", "--ignore-scripts", "--silent", "--pack-destination", folder];
  const { stdout } = await run(command, join(import.meta.dirname, "../.."));
  return join(folder, stdout.trim().split("\n").at(-1) ?? "");
}

/** For npm install. */
export const QUIET = ["--no-audit", "--no-fund", "--silent"];

/**
 * Installs packages into a new project.
 *
 * @param {string} home a folder to create
 * @param {readonly string[]} packages
 */
export async function install(home, packages) {
  mkdirSync(home, { recursive: true });
  writeFileSync(join(home, "package.json"), JSON.stringify({ private: true, type: "module" }));
  const { status, stdout } = await run(["npm", "install", ...QUIET, ...packages], home);
  if (status !== 0) throw new Error(`npm install ${packages.join(" ")} failed\n${stdout}`);
}

/**
 * @param {string} what
 * @param {boolean} holds
 * @param {string} [seen]
 */
export function check(what, holds, seen = "") {
  if (!holds) throw new Error(`${what}: not so\n${seen}`);
  process.stdout.write(`  ${what}\n`);
}
