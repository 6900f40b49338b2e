import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, sep } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { findAffectedJobs, listChanges } from "../../tooling/gate-changes.js";
import { FIRST_TIER, SECOND_TIER } from "../../tooling/gate-jobs.js";
import { listTestFiles } from "../../tooling/gate-tests.js";

const ROOT = join(import.meta.dirname, "../..");
const gate = (...words: string[]) =>
  spawnSync(process.execPath, [join(ROOT, "tooling/gate.js"), ...words], { encoding: "utf8" });
const list = (...words: string[]) => JSON.parse(gate("--list", ...words).stdout) as string[];
const namesOf = (jobs: readonly { readonly name: string }[]) => jobs.map(({ name }) => name);

/** Lists the files whose tests of one cost the jobs run. A file occurs once for each job that runs it. */
function listFilesOf(jobs: typeof FIRST_TIER, cost: "quick" | "slow" | "long"): string[] {
  return jobs.flatMap(({ tests }) => (tests?.costs.includes(cost) === true ? listTestFiles(tests.groups) : []));
}

describe("the tiers", { tags: ["slow"] }, () => {
  test.each(["quick", "slow", "long"] as const)("have exactly one job for the %s tests of each file", (cost) => {
    const files = readdirSync(join(ROOT, "test"), { recursive: true, encoding: "utf8" })
      .filter((path) => path.endsWith(".test.ts"))
      .map((path) => `test/${path.replaceAll(sep, "/")}`);
    // These two repeat tests on another version of Node.
    const jobs = [...FIRST_TIER, ...SECOND_TIER].filter(({ name }) => name !== "oldest-node" && name !== "newer-node");
    expect(listFilesOf(jobs, cost).sort()).toEqual(files.sort());
  });

  test("run all jobs with --full, except those of which another job runs the whole", () => {
    const replaced = SECOND_TIER.flatMap(({ replaces }) => replaces ?? []);
    expect(list()).toEqual(namesOf(FIRST_TIER));
    expect([...list("--full"), ...replaced].sort()).toEqual(namesOf([...FIRST_TIER, ...SECOND_TIER]).sort());
    expect(list("many-seeds")).toEqual(["many-seeds"]);
  });

  test("install only what the chosen jobs need", () => {
    expect(gate("--needs").stdout).toBe("chromium cc\n");
    expect(gate("--needs", "tests").stdout).toBe("\n");
  });

  test.each([
    [["test"], "there is no job test"],
    [["--ful"], "--full"],
    [["--full", "tests"], "only one"],
    [["--full", "--changed", "HEAD"], "only one"],
    [["--changed"], "--changed REV"],
    [["--changed", "no-such-branch"], "no-such-branch"],
    [["--changed="], "no commit"],
  ])("refuse %j in one line, instead of running less", (words, cause) => {
    const { status, stdout, stderr } = gate("--list", ...words);
    expect({ status, stdout }).toEqual({ status: 2, stdout: "" });
    expect(stderr.trimEnd().split("\n")).toEqual([expect.stringContaining(cause)]);
  });
});

test("the first tier has the planted bugs, the transcripts, and the tests against false passes and leaked secrets", () => {
  expect(listFilesOf(FIRST_TIER, "slow")).toEqual(
    expect.arrayContaining([
      "test/scenarios/bugs/designs.test.ts",
      "test/runs/crash/engine/bugs.test.ts",
      "test/topologies/raft/core/planted.test.ts",
      "test/explain/transcripts/transcripts.test.ts",
      "test/cli/run/false-pass.test.ts",
      "test/library/no-false-pass.test.ts",
      "test/cli/secrets.test.ts",
    ]),
  );
});

describe("a change", () => {
  const affectedBy = (...files: string[]) => namesOf(findAffectedJobs(files));

  test.each([
    ["engine/commit-queue.ts", "crash-full", "linux-full"],
    ["sim/kernel.ts", "linux-full", "site"],
    ["topologies/raft/core/progress.ts", "figures", "deploy"],
    ["programs/linux/shim/main.c", "linux-full", "sweep"],
    ["report-ui/shell/theme.css", "page-full", "wasi-full"],
    ["docs/ci.md", "manual", "figures"],
    ["test/wasi/stories.js", "wasi-full", "command-tests"],
    ["test/cli/support/worker-program.ts", "story-tests", "sweep"],
  ])("to %s adds job %s, but not %s", (file, added, omitted) => {
    expect(affectedBy(file)).toContain(added);
    expect(affectedBy(file)).not.toContain(omitted);
  });

  test("to a file of unit tests adds only the jobs that run it", () => {
    expect(affectedBy("test/evaluation/latency.test.ts")).toEqual(["evaluation-tests"]);
  });

  test("to notes for contributors adds nothing", () => {
    expect(affectedBy("CONTRIBUTING.md", "engine/README.md")).toEqual([]);
  });

  test.each(["package-lock.json", "tooling/build-cli.js", "test/support/saying.ts", "engine-two/index.ts"])(
    "to %s, which no job names, adds all jobs",
    (file) => expect(affectedBy(file)).toEqual(namesOf(SECOND_TIER)),
  );

  test("counts whether it is committed, staged, unstaged or untracked", { tags: ["slow"] }, () => {
    const checkout = mkdtempSync(join(tmpdir(), "faultline-gate-"));
    onTestFinished(() => rmSync(checkout, { recursive: true }));
    const settings = ["user.name=test", "user.email=test@example.com", "commit.gpgsign=false"].flatMap((each) => [
      "-c",
      each,
    ]);
    const git = (...words: string[]) => execFileSync("git", [...settings, ...words], { cwd: checkout, stdio: "pipe" });
    const write = (file: string, text = file) => writeFileSync(join(checkout, file), text);
    git("init");
    for (const file of ["same", "moved", "edited"]) write(file);
    write(".gitignore", "ignored");
    git("add", ".");
    git("commit", "--message", "before");
    git("mv", "moved", "committed");
    git("commit", "--message", "after");
    for (const file of ["staged", "edited", "untracked 文件", "ignored"]) write(file, "new");
    git("add", "staged");
    expect(listChanges("HEAD~", checkout)?.sort()).toEqual([
      "committed",
      "edited",
      "moved",
      "staged",
      "untracked 文件",
    ]);
  });
});
