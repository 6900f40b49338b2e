/** Measures the figures that the product contains. Arguments name standard systems; without any, it measures all. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const root = join(import.meta.dirname, "..");

/** Modes that nobody should choose, but about which the evaluated proposal makes claims. */
const FOR_CLAIMS = ["shared-disk:as-written", "wal-stream:full"];

/**
 * The lists of designs to measure on each standard system; an empty one stands for the main designs.
 *
 * @type {Readonly<Record<string, readonly (readonly string[])[]>>}
 */
const DESIGNS = {
  "one-rack": [[], FOR_CLAIMS],
  "three-zones": [[]],
  "three-regions": [[]],
  "twelve-machines": [["sharded:read-index"]],
};

/** @param {string} system */
export function shippedFile(system) {
  return join(root, "evaluation/saved", `${system}.json`);
}

/**
 * Runs `faultline compare --measure`, without printing its tables.
 *
 * @param {string} system
 * @param {string} file
 * @param {readonly string[]} words
 * @throws {Error} if it fails or is interrupted
 */
export function measure(system, file, words) {
  const command = ["compare", "--measure", "--system", system, "--from", file, ...words];
  const { status } = spawnSync(process.execPath, [join(root, "cli/faultline.js"), ...command], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  if (status !== 0) throw new Error(`faultline ${command.join(" ")} ended with exit code ${status}`);
}

if (process.argv[1] !== undefined && pathToFileURL(process.argv[1]).href === import.meta.url) {
  const named = process.argv.slice(2);
  for (const system of named.length === 0 ? Object.keys(DESIGNS) : named) {
    const lists = DESIGNS[system];
    if (lists === undefined)
      throw new Error(`there is no system ${system}; there are ${Object.keys(DESIGNS).join(", ")}`);
    for (const designs of lists) measure(system, shippedFile(system), designs);
  }
}
