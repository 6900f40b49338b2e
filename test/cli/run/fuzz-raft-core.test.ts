import { beforeAll, expect, test } from "vitest";
import { GitHubReporter } from "../../../cli/reporters/github.ts";
import { JUnitReporter } from "../../../cli/reporters/junit.ts";
import { ListReporter } from "../../../cli/reporters/list.ts";
import { fuzzRaftCore } from "../../../cli/run/fuzz-raft-core.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { mergeReports } from "../../../report/merge-reports.ts";
import { readSuiteReport } from "../../../report/suite-report.ts";
import { holding, reportOf, single } from "../../report/support/suite-reports.ts";
import { saying } from "../../support/saying.ts";
import { PLANTS } from "../../topologies/raft/core/support/plants.ts";
import { bundled, faultline } from "../support/faultline.ts";

beforeAll(bundled);

const long = { tags: ["long"] };
const { signal } = new AbortController();

test("clusters of cores keep every invariant under random faults, and commit once repaired", long, async () => {
  const { commits, reads, failures } = await fuzzRaftCore(1_001, 150, signal);
  expect(failures).toEqual([]);
  expect(commits).toBeGreaterThan(1_000);
  expect(reads).toBeGreaterThan(500);
});

test("a bug of the core fails a suite, and every reporter names a command that runs its seed", long, async () => {
  const raftCore = await fuzzRaftCore(1, 500, signal, PLANTS.find(({ clusters }) => clusters)?.plant);
  const saved = readSuiteReport(JSON.parse(JSON.stringify({ ...reportOf([[single, [holding(1)]]]), raftCore })));
  const report = mergeReports([{ name: "only", report: saved }]);
  expect(report.verdict).toBe("unexpected");

  const command = raftCore.failures[0]?.command ?? "no failure";
  const [list, junit, github] = [textTerminal(), textTerminal(), textTerminal()];
  new ListReporter(list).end(report);
  new JUnitReporter(junit).end(report);
  new GitHubReporter(github, undefined).end(report);
  const words = command.replace("npx faultline ", "");
  for (const { text } of [list, junit, github]) expect(text).toContain(` faultline ${words}`);

  const { out } = await faultline(`${words} --workers 1`);
  expect(out).toMatch(saying("run-raft-core-tried", { seeds: 1 }));
  expect(out).toMatch(saying("run-engine-left-out"));
});
