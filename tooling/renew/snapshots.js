/** The snapshots of the unit tests, which include the transcripts. */
import { spawnSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { BUNDLED_FOLDERS } from "../source-folders.js";
import { digestOfFiles, readText, RenewError, ROOT } from "./step.js";

/** A call of one of Vitest's matchers for snapshots. */
const MATCHER = /\.to(?:Match|ThrowErrorMatching)(?:Inline|File)?Snapshot\(/;

/** @param {string} folder */
function listFiles(folder) {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
    .map((name) => `${folder}/${name.replaceAll("\\", "/")}`)
    .filter((path) => statSync(join(ROOT, path)).isFile());
}

/** Lists the test files that have snapshots. Running all others too would take many times as long. */
export function listSnapshotTests() {
  return listFiles("test").filter((path) => path.endsWith(".test.ts") && MATCHER.test(readText(path)));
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
  files: [...BUNDLED_FOLDERS, "report-ui", "bench", "test", "package-lock.json"],

  async renew() {
    const digestOf = (/** @type {string} */ path) => digestOfFiles({ files: [path] });
    const before = new Map(listFiles("test").map((path) => [path, digestOf(path)]));
    const hasPassed = runTests("all");
    const changed = listFiles("test").filter((path) => before.get(path) !== digestOf(path));
    // An inline snapshot of another length can change the layout of the code around it.
    const sources = changed.filter((path) => path.endsWith(".ts"));
    if (sources.length > 0 && !succeeds(["oxfmt", ...sources])) throw new RenewError("oxfmt failed; see above");
    if (!hasPassed) throw new RenewError("a test fails for another reason than its snapshot; see above");
    return changed;
  },

  check: async () => (runTests("none") ? [] : ["a test with snapshots fails; see above"]),
};
