import { beforeAll, expect, test } from "vitest";
import { briefCrashJobs } from "../../../cli/crash/crash-jobs.ts";
import { GitHubReporter } from "../../../cli/reporters/github.ts";
import { JUnitReporter } from "../../../cli/reporters/junit.ts";
import { ListReporter } from "../../../cli/reporters/list.ts";
import { exploreEngine } from "../../../cli/run/explore-engine.ts";
import { textTerminal, type Terminal } from "../../../terminal/terminal.ts";
import { mergeReports } from "../../../report/merge-reports.ts";
import { readSuiteReport } from "../../../report/suite-report.ts";
import { holding, reportOf, single } from "../../report/support/suite-reports.ts";
import { bundled, faultline } from "../support/faultline.ts";

beforeAll(bundled);

/** Runs the jobs of a suite that need no crash. */
function explore(bug?: string) {
  const jobs = [...briefCrashJobs(1, bug)].filter(({ kind }) => kind === "runs");
  return exploreEngine(jobs, 1, new AbortController().signal);
}

test("the engine holds in the random workloads of a suite", { tags: ["slow"] }, async () => {
  expect(await explore()).toMatchObject({ workloads: 100, failures: [] });
});

test(
  "a bug of the engine fails a suite whose seeds all hold, and every reporter names a command that repeats it",
  { tags: ["slow"] },
  async () => {
    const engine = await explore("ST-20");
    const holds = reportOf([[single, [holding(1)]]]);
    const saved = readSuiteReport(JSON.parse(JSON.stringify({ ...holds, engine })));
    expect(mergeReports([{ name: "only", report: holds }]).verdict).not.toBe("unexpected");
    const report = mergeReports([{ name: "only", report: saved }]);
    expect(report.verdict).toBe("unexpected");

    const command = engine.failures[0]?.command ?? "no failure";
    const reporters = [
      (out: Terminal) => new ListReporter(out),
      (out: Terminal) => new JUnitReporter(out),
      (out: Terminal) => new GitHubReporter(out, undefined),
    ];
    for (const reporterFor of reporters) {
      const out = textTerminal();
      reporterFor(out).end(report);
      expect(out.text).toContain(command.replace("npx ", ""));
    }
    expect(await faultline(command.replace("npx faultline ", ""))).toMatchObject({ code: 1 });
  },
);
