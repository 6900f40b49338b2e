import { spawn } from "node:child_process";
import { cpSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";

export const ROOT = join(import.meta.dirname, "../..");

/** The design of the project violates a promise in exactly one of so many seeds. */
export const SEEDS = 80;

/** Each part of a hunt makes this many runs instead of searching for an hour. */
export const HUNT_RUNS = 3;

/** @type {Set<import("node:child_process").ChildProcess>} */
const started = new Set();

/**
 * Creates a user's project, with this checkout as its package.
 *
 * @param {string} folder
 */
export function createProject(folder) {
  cpSync(join(import.meta.dirname, "project"), folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), "{}");
  forgetCases(folder);
  mkdirSync(join(folder, "node_modules/.bin"), { recursive: true });
  symlinkSync(ROOT, join(folder, "node_modules/faultline"));
  symlinkSync("../faultline/cli/faultline.js", join(folder, "node_modules/.bin/faultline"));
  return folder;
}

/** Leaves the folder of cases empty, as in a new checkout or container. @param {string} project */
export function forgetCases(project) {
  rmSync(join(project, "cases"), { recursive: true, force: true });
  mkdirSync(join(project, "cases"));
}

/**
 * Starts a command with fewer seeds or runs, but otherwise as it is written. Of this process's environment it gets only the PATH.
 *
 * @param {readonly string[]} command
 * @param {string} cwd
 * @param {Readonly<Record<string, string>>} environment
 */
export function start([program = "", ...words], cwd, environment) {
  const lighter = words.map((word) =>
    word.replace(/(?<=--seeds[= ])\d+/, String(SEEDS)).replace(/--time([= ])1h/, `--runs$1${HUNT_RUNS}`),
  );
  const PATH = `${dirname(process.execPath)}${delimiter}${process.env["PATH"]}`;
  const child = spawn(program, lighter, { cwd, env: { PATH, ...environment }, stdio: ["ignore", "pipe", "pipe"] });
  started.add(child);
  const running = { child, output: "" };
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text) => (running.output += text));
  return running;
}

/** Kills the commands that a failed check has left running. */
export function killStarted() {
  for (const child of started) child.kill("SIGKILL");
}
