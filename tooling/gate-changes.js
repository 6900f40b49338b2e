/** Finds the jobs of the gate's second tier that a change can affect. */
import { spawnSync } from "node:child_process";
import { SECOND_TIER } from "./gate-jobs.js";
import { ALL_GROUPS, findGroup, listTestFiles } from "./gate-tests.js";
import { BUNDLED_FOLDERS } from "./source-folders.js";

/** Only the first tier checks these files, in its tests of links. */
const NOTES = new RegExp(`^(CHANGELOG|CONTRIBUTING|SECURITY|(${BUNDLED_FOLDERS.join("|")}|report-ui)/README)\\.md$`);

/**
 * Lists the files that differ from those of a commit, whether their changes are committed or not, and the untracked files.
 *
 * @param {string} revision
 * @param {string} checkout
 * @returns {string[] | undefined} undefined if Git knows no such commit
 */
export function listChanges(revision, checkout) {
  const git = (/** @type {string[]} */ ...words) =>
    spawnSync("git", words, { cwd: checkout, encoding: "utf8", maxBuffer: Infinity });
  const commit = git("rev-parse", "--verify", "--end-of-options", `${revision}^{commit}`);
  if (commit.status !== 0) return undefined;
  return [
    // A file that has moved affects the jobs of its old place too.
    git("diff", "--name-only", "--no-renames", "-z", commit.stdout.trim(), "--"),
    git("ls-files", "--others", "--exclude-standard", "-z"),
  ].flatMap(({ status, stdout, stderr }) => {
    if (status !== 0) throw new Error(`Git could not list the changes: ${stderr}`);
    return stdout.split("\0").slice(0, -1);
  });
}

/** @param {string} file */
const folderOf = (file) => file.split("/", 2).join("/");

/** The folders of test/ that have unit tests. The others have the programs of single jobs, and test/support/ serves all. */
const UNIT_FOLDERS = listTestFiles(ALL_GROUPS)
  .map(folderOf)
  .filter((folder) => folder !== "test/support");

/** @param {string} file its path within the repository */
function findJobsOf(file) {
  if (NOTES.test(file)) return [];
  const readers = SECOND_TIER.filter(({ inputs }) => inputs.some((input) => `${file}/`.startsWith(`${input}/`)));
  if (file.endsWith(".test.ts"))
    return [...readers, ...SECOND_TIER.filter(({ tests }) => tests?.groups.some((group) => group === findGroup(file)))];
  // The unit tests of one folder use helpers and fixtures of the others.
  if (UNIT_FOLDERS.includes(folderOf(file)))
    return [...readers, ...SECOND_TIER.filter(({ tests }) => tests !== undefined)];
  // Any job may depend on a file that no job names, such as package.json or a script of the build.
  return readers.length > 0 ? readers : SECOND_TIER;
}

/** @param {readonly string[]} files their paths within the repository */
export function findAffectedJobs(files) {
  const affected = new Set(files.flatMap(findJobsOf));
  return SECOND_TIER.filter((job) => affected.has(job));
}
