/** Divides the files of the unit tests into the groups that the jobs of the gate run. */
import { readdirSync } from "node:fs";
import { join, sep } from "node:path";

/** A file belongs to the first group whose pattern matches its path. */
const GROUPS = {
  bugs: /^test\/(scenarios\/bugs\/|runs\/crash\/engine\/bugs\.|topologies\/raft\/core\/planted\.)/,
  // These tests guard against false passes, leaked secrets and changed stories.
  guards:
    /false-pass|ledger|case-folder|secrets|transcripts|^test\/(runs\/controls\/|programs\/(crash\/escapes|node\/(faults|simulate))\.)/,
  core: /^test\/(engine|sim|topologies|checkers|runs|scenarios)\//,
  evaluation: /^test\/evaluation\//,
  stories: /^test\/(messages|explain|report|report-ui)\//,
  programs: /^test\/(host|terminal|files|programs|loading)\//,
  commands: /^test\/(hunt|library|cli)\//,
  tools: /^test\//,
};

/** @typedef {keyof typeof GROUPS} Group */

/** Vitest's filters for the tests of each cost. The tag `long` counts even in a file that has the tag `slow`. */
const FILTERS = { quick: ["!slow", "!long"], slow: ["slow", "!long"], long: ["long"] };

/**
 * @typedef {object} Tests some of the unit tests
 * @property {readonly Group[]} groups
 * @property {readonly (keyof typeof FILTERS)[]} costs
 */

export const ALL_GROUPS = /** @type {readonly Group[]} */ (Object.keys(GROUPS));

/** @param {string} file its path within the repository */
export const findGroup = (file) => ALL_GROUPS.find((group) => GROUPS[group].test(file));

const TEST_FILES = readdirSync(join(import.meta.dirname, "../test"), { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".test.ts"))
  .map((path) => `test/${path.replaceAll(sep, "/")}`);

/** @param {readonly Group[]} groups */
export function listTestFiles(groups) {
  return TEST_FILES.filter((file) => groups.some((group) => group === findGroup(file)));
}

export const SHORT_OUTPUT = "--reporter ./tooling/short-reporter.js";

/** Runs tests at their full size; see test/support/thorough.ts. */
export const THOROUGH = "FAULTLINE_THOROUGH=1";

/** Returns the members of a job that runs unit tests. @param {Tests} tests */
export function describeTestJob(tests) {
  const files = listTestFiles(tests.groups).join(" ");
  const commands = tests.costs.map((cost) => {
    const filters = FILTERS[cost].map((filter) => `--tagsFilter '${filter}'`).join(" ");
    // Job tests-full repeats only the quick and the slow tests at their full size, so the long tests have that size at once.
    return `${cost === "long" ? `${THOROUGH} ` : ""}vitest run ${SHORT_OUTPUT} ${filters} ${files}`;
  });
  return { tests, commands };
}
