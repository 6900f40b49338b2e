/**
 * Compares the fingerprints of seeds under this version of Node with those under the other supported versions, and the file
 * system of `crashTest` with the real one under each.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { bundleForNode } from "../support/bundle-for-node.js";
import { compareFingerprints } from "../support/compare-fingerprints.js";
import { otherNodes } from "../support/other-nodes.js";

const SEEDS = 200;

/**
 * @param {string} node
 * @param {readonly string[]} parameters
 * @returns {Promise<string>} what it printed
 */
async function run(node, parameters) {
  const { stdout } = await promisify(execFile)(node, parameters, { maxBuffer: 1 << 26 });
  return stdout;
}

/**
 * @param {string} node
 * @param {string} program
 * @returns {Promise<{ readonly name: string, readonly fingerprints: readonly string[] }>}
 */
async function fingerprintsOf(node, program) {
  const version = await run(node, ["--print", "process.versions.node"]);
  return { name: `Node ${version.trim()}`, fingerprints: JSON.parse(await run(node, [program, String(SEEDS)])) };
}

const nodes = otherNodes();
const folder = mkdtempSync(join(tmpdir(), "faultline-node-versions-"));
try {
  const program = await bundleForNode(join(import.meta.dirname, "main.ts"), folder);
  const [expected, others] = await Promise.all([
    fingerprintsOf(process.execPath, program),
    Promise.all(nodes.map((node) => fingerprintsOf(node, program))),
  ]);
  for (const { name, fingerprints } of others) {
    const equal = compareFingerprints(expected.name, expected.fingerprints, name, fingerprints);
    if (!equal) process.exitCode = 1;
  }
  const comparison = await bundleForNode(join(import.meta.dirname, "same-as-node.ts"), join(folder, "same-as-node"));
  for (const node of [process.execPath, ...nodes]) process.stdout.write(await run(node, [comparison]));
} finally {
  rmSync(folder, { recursive: true });
}
