import { problemText as crashProblemText } from "../crash/crash-failure.ts";
import { stateOf } from "../../explain/describe-data.ts";
import { worstSeed } from "../../report/describe-entry.ts";
import { listResults } from "../../report/entry-result.ts";
import { counted } from "../../explain/describe-problem.ts";
import { scenarioWord, type SuiteReport, type SuiteReportEntry } from "../../report/suite-report.ts";
import { worstFinding } from "../../runs/results/tally.ts";
import { build } from "../../files/build.ts";
import { replayCommand } from "../inputs/choose.ts";
import type { Terminal } from "../../terminal/terminal.ts";
import { caseReplay } from "../../report/describe-retest.ts";

/** Says what a suite has found wrong with the engine or Raft's core, and how to repeat it. */
export function partFailures(part: SuiteReport["engine" | "raftCore"], out: Terminal): string[] {
  return (part?.failures ?? []).map(({ problem, command }) => `${crashProblemText(out, problem)}\n${command}`);
}

/** "3 cases, 12 scenario-design pairs". */
export function casesAndModes(cases: number, modes: number, out: Terminal): string {
  const all = counted("pair", modes, out.language);
  if (cases === 0) return all;
  return out.list([counted("case", cases, out.language), all]);
}

/** Returns the command that replays a seed of an entry. */
export function replayOf(report: SuiteReport, entry: SuiteReportEntry, seed: number): string {
  if (entry.case !== null) {
    // A replay explains what the case was saved for, unless it is asked for another finding.
    const { counts, expectation } = entry;
    const worst = worstFinding(counts, expectation)?.kind;
    const isOther = worst !== undefined && expectation.kind === "violates" && worst !== expectation.finding;
    return `${caseReplay(entry.case, [entry])} --build ${build}${isOther ? ` --finding ${worst}` : ""}`;
  }
  return replayCommand(scenarioWord(report, entry.scenario), entry.topology, seed);
}

/** Returns the command to continue with, or undefined if no seed needs attention. */
export function nextCommand(report: SuiteReport): string | undefined {
  for (const { entry, agreement } of listResults(report)) {
    // Harm that the design allows needs no attention.
    const isBroken = agreement === "missed" || stateOf(entry.data) === "broken";
    const seed = isBroken ? worstSeed(entry) : undefined;
    if (seed !== undefined) return replayOf(report, entry, seed);
  }
  return undefined;
}
