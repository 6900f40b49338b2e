/**
 * Runs a seed of every scenario on the main thread of this version of Node, on a worker thread of each other version, and in
 * Chromium. All must give the same verdicts and fingerprints. With `--part I/N`, it runs only every N-th scenario, and
 * the only other version is the fastest.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { bundleForNode } from "../../tooling/programs/bundle-for-node.js";
import { fastestNode, otherNodes } from "../../tooling/programs/other-nodes.js";
import { run } from "../support/run.js";
import { runInChromium } from "./chromium.js";

const root = join(import.meta.dirname, "../..");
const MAX_LISTED = 10;

/**
 * @param {string} node
 * @param {readonly string[]} parameters
 * @returns {Promise<{ readonly platform: string, readonly runs: readonly string[] }>}
 */
async function runInNode(node, parameters) {
  const platform = `Node ${(await run([node, "--print", "process.versions.node"], root)).stdout.trim()}`;
  const { status, stdout } = await run([node, ...parameters], root);
  if (status !== 0) throw new Error(`${platform} ended with exit code ${status}`);
  return { platform, runs: JSON.parse(stdout) };
}

/** Prints whether two platforms agree, and fails the program if they do not. */
function compare(expected, actual) {
  const count = Math.max(expected.runs.length, actual.runs.length);
  const different = Array.from({ length: count }, (_, at) => at).filter((at) => expected.runs[at] !== actual.runs[at]);
  const isEqual = count > 0 && different.length === 0;
  const verdict = isEqual ? "equal to" : `${different.length} DIFFERENT from`;
  console.log(`${actual.platform}: ${actual.runs.length} runs, ${verdict} those of ${expected.platform}`);
  for (const at of different.slice(0, MAX_LISTED))
    console.log(`  ${actual.runs[at]}\n  instead of ${expected.runs[at]}`);
  if (!isEqual) process.exitCode = 1;
}

const WHOLE = "1/1";
const { part } = parseArgs({ options: { part: { type: "string", default: WHOLE } } }).values;
const nodes = part === WHOLE ? otherNodes() : [fastestNode()];
const folder = mkdtempSync(join(tmpdir(), "faultline-determinism-"));
try {
  // This bundles the worker again if a source has changed.
  await run([process.execPath, "cli/faultline.js", "--version"], root);
  const worker = pathToFileURL(join(root, "dist/cli/worker.js")).href;
  const program = await bundleForNode(join(import.meta.dirname, "main.ts"), folder);
  const [expected, ...others] = await Promise.all([
    runInNode(process.execPath, [program, part]),
    ...nodes.map((node) => runInNode(node, [program, part, worker])),
    runInChromium(folder, part),
  ]);
  for (const other of others) compare(expected, other);
  // Two runs that fail at once would be equal too.
  const failed = expected.runs.filter((line) => line.includes(": failed "));
  for (const line of failed) console.log(`could not be judged: ${line}`);
  if (failed.length > 0) process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true });
}
