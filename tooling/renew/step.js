/** What the steps of `npm run renew` share. */
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { bundleForNode } from "../programs/bundle-for-node.js";
import { BUNDLED_FOLDERS, SIMULATED_FOLDERS } from "../source-folders.js";
import { stripCode } from "./code.js";

/**
 * @typedef {object} Step
 * @property {Inputs} [inputs] while none changes, the step is skipped. A step has none if it needs more than Node: then it
 *   runs only by name, or for a release.
 * @property {() => Promise<readonly string[]>} renew renews what is out of date, and returns its names
 * @property {() => Promise<readonly string[]>} [check] returns a line for each thing that no longer holds
 */

/**
 * @typedef {object} Inputs
 * @property {readonly (keyof import("./sample.js").Sample)[]} sample what the step uses of the simulated folders
 * @property {readonly string[]} files the other files and folders that it reads or writes
 * @property {readonly string[]} [ignored] files and folders among them that it does not depend on
 */

/**
 * Digests of what the last renewal saw.
 *
 * @typedef {object} State
 * @property {Readonly<Record<string, string>>} sources the inputs of each step
 * @property {import("./sample.js").Memos} memos
 * @property {Readonly<Record<string, string>>} figures each set of saved figures, with its system and its plans
 * @property {Readonly<Record<string, import("./product.ts").ClaimDigests>>} claims
 * @property {Readonly<Record<string, Readonly<Record<"text" | "style" | "file", string>>>>} pictures what each one shows
 */

export const ROOT = join(import.meta.dirname, "../..");

/** The inputs of a step that quotes what commands print. @satisfies {Inputs} */
export const COMMAND_INPUTS = {
  sample: /** @type {const} */ (["runs", "measurements", "catalogue", "texts"]),
  files: [
    ...BUNDLED_FOLDERS.filter((folder) => !SIMULATED_FOLDERS.includes(folder)),
    "evaluation/saved",
    "scenarios/cases",
    "scenarios/claims/outcomes.json",
    "package-lock.json",
  ],
  ignored: BUNDLED_FOLDERS.map((folder) => `${folder}/README.md`),
};

/** Holds the runs of an unfinished renewal. */
export const WORK = join(ROOT, "out/renew");

const STATE = "tooling/renew/state.json";

/** Ends the renewal with one line. */
export class RenewError extends Error {
  /** @override */
  name = "RenewError";
}

/** @param {string | Uint8Array} content */
export function digestOf(content) {
  return createHash("sha256").update(content).digest("hex").slice(0, 12);
}

/** @typedef {Omit<Inputs, "sample">} Files */

/** @param {Files} wanted @returns {string[]} */
export function listFiles({ files, ignored = [] }) {
  return files.flatMap((path) => {
    const full = join(ROOT, path);
    if (ignored.includes(path) || !existsSync(full)) return [];
    if (statSync(full).isFile()) return [path];
    const names = readdirSync(full).filter((name) => !name.startsWith("."));
    return listFiles({ files: names.sort().map((name) => `${path}/${name}`), ignored });
  });
}

/**
 * @param {Files} wanted
 * @param {(path: string, text: string) => string} [select] returns what counts of a file; by default all but comments and types
 */
export function digestOfFiles(wanted, select = stripCode) {
  return digestOf(
    listFiles(wanted)
      .map((path) => `${path} ${digestOf(select(path, readText(path)))}`)
      .join("\n"),
  );
}

/** Git may have converted the line endings on checkout. @param {string} path within the repository */
export function readText(path) {
  return readFileSync(join(ROOT, path), "utf8").replaceAll("\r\n", "\n");
}

/**
 * Replaces a file of the repository at once, so that an interruption leaves no half of it.
 *
 * @param {string} path
 * @param {string | Uint8Array} content
 */
export function replaceFile(path, content) {
  const temporary = join(WORK, `file-${process.pid}`);
  mkdirSync(dirname(temporary), { recursive: true });
  writeFileSync(temporary, content);
  renameSync(temporary, join(ROOT, path));
}

/**
 * Returns `renew` and `check` for a step that generates text files.
 *
 * @param {() => Promise<ReadonlyMap<string, string>>} generate returns the right text of each file by its path
 * @returns {Omit<Step, "inputs">}
 */
export function generating(generate) {
  const outdated = async () => [...(await generate())].filter(([path, text]) => readText(path) !== text);
  return {
    async renew() {
      const files = await outdated();
      for (const [path, text] of files) replaceFile(path, text);
      return files.map(([path]) => path);
    },
    check: async () => (await outdated()).map(([path]) => `${path} is out of date`),
  };
}

/**
 * Replaces what stands between `<!-- generated: NAME -->` and `<!-- end -->`.
 *
 * @param {string} page
 * @param {string} name
 * @param {string} text
 */
export function withPart(page, name, text) {
  const part = new RegExp(`(?<=<!-- generated: ${name} -->).*?(?=<!-- end -->)`, "s");
  if (!part.test(page)) throw new RenewError(`a page lacks its part <!-- generated: ${name} -->`);
  return page.replace(part, () => `\n\n${text}\n\n`);
}

/** @returns {State} */
export function readState() {
  return JSON.parse(readText(STATE));
}

/** @param {(state: State) => Partial<State>} change */
export function updateState(change) {
  const state = readState();
  replaceFile(STATE, `${JSON.stringify({ ...state, ...change(state) }, null, 2)}\n`);
}

/**
 * Runs the command line, which first bundles the sources if they have changed.
 *
 * @param {readonly string[]} words
 * @param {{ readonly prints?: boolean, readonly cwd?: string, readonly env?: NodeJS.ProcessEnv }} [options] with `prints`,
 *   it prints its output instead of returning it; errors are always printed
 */
export function faultline(words, { prints = false, cwd = ROOT, env = {} } = {}) {
  const { status, stdout } = spawnSync(process.execPath, [join(ROOT, "cli/faultline.js"), ...words], {
    cwd,
    encoding: "utf8",
    env: { ...process.env, ...env, NO_COLOR: "1", FORCE_COLOR: undefined },
    maxBuffer: Infinity,
    stdio: ["ignore", prints ? "inherit" : "pipe", "inherit"],
  });
  return { status, stdout };
}

let isBuilt = false;

/** Builds dist/, once for all steps that follow pages of the manual with the packed package. */
export function buildPackage() {
  if (!isBuilt) execFileSync("npm", ["run", "--silent", "build"], { cwd: ROOT, stdio: "inherit" });
  isBuilt = true;
}

/** Packs what is built in dist/, and returns the archive's path. @param {string} folder */
export function packInto(folder) {
  const words = ["pack", "--ignore-scripts", "--silent", "--pack-destination", folder];
  return join(folder, execFileSync("npm", words, { cwd: ROOT, encoding: "utf8" }).trim());
}

/**
 * Bundles and loads the product's own code. Each call does so anew, because the bundle contains what earlier steps have written.
 *
 * @returns {Promise<typeof import("./product.ts")>}
 */
export async function loadProduct() {
  const folder = mkdtempSync(join(tmpdir(), "faultline-renew-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  return import(pathToFileURL(await bundleForNode(join(import.meta.dirname, "product.ts"), folder)).href);
}
