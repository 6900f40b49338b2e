/** The snapshots of the unit tests, which include the transcripts. */
import { spawnSync } from "node:child_process";
import { COMMAND_INPUTS, listFiles, readText, RenewError, ROOT } from "./step.js";

/** A call of one of Vitest's matchers for snapshots. */
const MATCHER = /\.to(?:Match|ThrowErrorMatching)(?:Inline|File)?Snapshot\(/;

const listTestFiles = () => listFiles({ files: ["test"] });

/** Lists the test files that have snapshots. Running all others too would take many times as long. */
export function listSnapshotTests() {
  return listTestFiles().filter((path) => path.endsWith(".test.ts") && MATCHER.test(readText(path)));
}

/**
 * Returns whether a program of node_modules succeeds.
 *
 * @param {readonly string[]} words
 */
function succeeds(words) {
  // A build with Vite sets NODE_ENV to "production" in this process, and the tests must not inherit that.
  const env = { ...process.env, NODE_ENV: undefined };
  return spawnSync("npm", ["exec", "--no", "--", ...words], { cwd: ROOT, env, stdio: "inherit" }).status === 0;
}

const runTests = (/** @type {string} */ update) =>
  succeeds(["vitest", "run", "--reporter=dot", `--update=${update}`, ...listSnapshotTests()]);

/** @type {import("./step.js").Step} */
export const snapshots = {
  inputs: { ...COMMAND_INPUTS, files: [...COMMAND_INPUTS.files, "report-ui", "bench", "test"] },

  async renew() {
    const before = new Map(listTestFiles().map((path) => [path, readText(path)]));
    const hasPassed = runTests("all");
    const changed = listTestFiles().filter((path) => before.get(path) !== readText(path));
    // An inline snapshot of another length can change the layout of the code around it.
    const sources = changed.filter((path) => path.endsWith(".ts"));
    if (sources.length > 0 && !succeeds(["oxfmt", ...sources])) throw new RenewError("oxfmt failed; see above");
    if (!hasPassed) throw new RenewError("a test fails for another reason than its snapshot; see above");
    return changed;
  },

  check: async () => (runTests("none") ? [] : ["a test with snapshots fails; see above"]),
};
