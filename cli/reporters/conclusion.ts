/** Says how a command ended. The word follows from the exit code alone, so that the two can never disagree. */
import { outOfTimeTexts } from "../../report/describe-entry.ts";
import { listResults } from "../../report/entry-result.ts";
import { claimAgreement } from "../../report/judge-suite.ts";
import type { SuiteReport, SuiteReportEntry } from "../../report/suite-report.ts";
import type { Terminal } from "../../terminal/terminal.ts";
import { ExitCode, exitCodeOf } from "../shell/exit-code.ts";
import { formatRate } from "../shell/progress.ts";
import { isMetUntested } from "./test-marks.ts";

/** Returns "Passed", "Failed", "Undecided" or "Interrupted", in its colour. */
export function nameConclusion(exitCode: number, out: Terminal): string {
  if (exitCode === ExitCode.AS_EXPECTED) return out.green(out.say("results-met"));
  if (exitCode === ExitCode.UNKNOWN) return out.yellow(out.say("results-undecided"));
  if (exitCode === ExitCode.INTERRUPTED) return out.yellow(out.say("run-interrupted"));
  return out.red(out.say("results-missed"));
}

/**
 * Prints the last line of a run: how it ended, why, and how long it took.
 *
 * @param laterSeconds the time that the command has spent after the runs of the report, as on shrinking and stories
 */
export function printConclusion(out: Terminal, report: SuiteReport, exitCode: number, laterSeconds = 0): void {
  const parts = [out.bold(nameConclusion(exitCode, out)), ...listReasons(report, exitCode, out)];
  out.write(`${parts.join(" · ")}   ${out.dim(describeSpeed(report, laterSeconds, out))}\n`);
}

/** Lists what a reader needs beside the word to understand it. */
export function listReasons(report: SuiteReport, exitCode: number, out: Terminal): string[] {
  const hasOutputError = exitCode === ExitCode.INTERNAL && exitCodeOf(report) !== ExitCode.INTERNAL;
  return [
    ...(hasOutputError ? [out.say("run-not-written")] : []),
    ...(report.ended === "interrupted" ? [describeInterruption(report, out)] : describeResults(report, exitCode, out)),
  ];
}

function describeResults(report: SuiteReport, exitCode: number, out: Terminal): string[] {
  const { ended, entries, verdict } = report;
  const isNondeterministic = entries.some(({ nondeterministic }) => nondeterministic.length > 0);
  const awaitsMerge = exitCode === ExitCode.AS_EXPECTED && verdict === "undecided";
  const untested = exitCode === ExitCode.AS_EXPECTED ? listResults(report).filter(isMetUntested).length : 0;
  return [
    ...(ended === "bail" ? [out.say("run-bailed")] : []),
    ...outOfTimeTexts(report, entries, out.language),
    ...(verdict === "failed" ? [out.say(isNondeterministic ? "run-nondeterministic" : "run-some-not-judged")] : []),
    ...(entries.length > 1 ? [countResults(report, out)] : []),
    ...(untested > 0 ? [out.say("run-data-untested", { count: untested })] : []),
    ...describeOtherChecks(report, out),
    ...(awaitsMerge ? [out.say("run-merge-decides")] : []),
  ];
}

function countResults(report: SuiteReport, out: Terminal): string {
  const agreements = listResults(report).map(({ agreement }) => agreement);
  const failed = agreements.filter((each) => each === "missed").length;
  const met = agreements.filter((each) => each === "met").length;
  return out.say(failed > 0 ? "run-failed-entries" : "run-met", { met, failed, all: agreements.length });
}

/** A suite can fail, or stay undecided, although all its entries have passed. */
function describeOtherChecks({ claims, shard, marks, engine, raftCore }: SuiteReport, out: Terminal): string[] {
  // Claims are judged only after merging all shards.
  const agreements = shard === null ? claims.map(claimAgreement) : [];
  const [missed = 0, open = 0] = ["missed", "undecided"].map((one) => agreements.filter((each) => each === one).length);
  const names = [
    ...(missed > 0 ? [out.say("run-claims")] : []),
    ...(marks?.problems.length ? [out.say("github-marks")] : []),
    ...(engine?.failures.length ? [out.say("run-engine")] : []),
    ...(raftCore?.failures.length ? [out.say("run-raft-core")] : []),
  ];
  if (names.length > 0) return [out.say("run-not-met", { names: out.list(names) })];
  return open > 0 ? [out.say("run-claims-open", { count: open })] : [];
}

function describeInterruption({ entries }: SuiteReport, out: Terminal): string {
  const planned = entries.map((entry) => entry.planned);
  const all = planned.reduce((sum: number, each) => sum + (each ?? 0), 0);
  return out.say(planned.includes(null) ? "run-after-some" : "run-after", { done: countRuns(entries), all });
}

function describeSpeed({ entries, timings }: SuiteReport, laterSeconds: number, out: Terminal): string {
  const done = countRuns(entries);
  const seconds = (timings.seconds + laterSeconds).toFixed(1);
  // A saved case counts as one seed however many of its variants ran, so a rate of cases would mean nothing.
  const hasRate = done > 1 && entries.some((entry) => entry.case === null);
  if (!hasRate) return out.say("console-duration", { seconds });
  return out.say("console-speed", { seconds, rate: formatRate(done / Math.max(timings.seconds, 0.001)) });
}

/** The runs with a finding of a hunt are also those of its scenarios. */
function countRuns(entries: readonly SuiteReportEntry[]): number {
  return entries.reduce((sum, { counts, found }) => sum + (found === undefined ? counts.seeds : 0), 0);
}
