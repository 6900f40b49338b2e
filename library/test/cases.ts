import { statSync } from "node:fs";
import { runQuickly, thisThread } from "../../hunt/plan-runner.ts";
import { listCases, loadCase } from "../../hunt/read-case.ts";
import type { KnownReruns } from "../../explain/experiments/rerun-results.ts";
import { tellFailure } from "../../hunt/make-case.ts";
import { readReruns } from "../../hunt/saved-reruns.ts";
import { problemText } from "../../explain/describe-problem.ts";
import { shellWord } from "../../explain/replay-command.ts";
import { problemsOfCase, retestCase } from "../../hunt/retest-case.ts";
import { wordFor } from "../../loading/subjects.ts";
import { caseReplay, describeRetest } from "../../report/describe-retest.ts";
import type { CaseRetest } from "../../report/suite-report.ts";
import { findShown, type Case } from "../../runs/plans/case.ts";
import { gravestFinding } from "../../runs/judge/finding-table.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { isUnexpected } from "../../runs/results/tally.ts";
import { printDataOfRun } from "../../terminal/print-data.ts";
import { printStory } from "../../terminal/print-story.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { runNamed, UNKNOWN_FILE } from "./failure.ts";
import { profileDesign, type ProfileDepth } from "../../scenarios/profile/design-profile.ts";

/** How much was tried for a saved case that has passed. */
export interface CaseResult {
  readonly file: string;
  /** The number of its variants that were run. */
  readonly variants: number;
  /** The number of new plans that were run, because its faults no longer fit the design; otherwise 0. */
  readonly searched: number;
  /** All that was tried, in sentences. They also name the faults that no longer fit. */
  readonly remarks: readonly string[];
}

const HOLDS = { kind: "holds" } as const;
const NONDETERMINISTIC = "A run went differently when it was repeated: the tested code is not deterministic.";

/**
 * Tests a case, or all cases in a folder, on the test's own thread.
 *
 * @param other the id of a design to run instead of those that the cases name
 * @returns the results if all cases have passed, and otherwise the text of the first failure
 */
export async function testCases(
  path: string,
  other: string | undefined,
  variants: number,
): Promise<CaseResult[] | string> {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  const results: CaseResult[] = [];
  for (const file of isFolder ? (listCases(path) ?? []) : [path]) {
    const result = await testCase(file, other, variants);
    if (typeof result === "string") return result;
    results.push(result);
  }
  return results.length > 0 ? results : `nothing was tested, because there is no case in ${path}`;
}

async function testCase(file: string, other: string | undefined, variants: number): Promise<CaseResult | string> {
  const { saved, plan, design, scenarioWord } = await loadCase(file, other);
  const subject = { source: file, plan, scenarioWord, idleFaults: saved?.idleFaults, shows: saved?.shows };
  const run = runNamed(design, `the case ${file}`);
  const exact = await run(plan);
  const here = {
    run,
    profileDesign: (depth: ProfileDepth) => profileDesign(design, thisThread, depth),
    workers: 1,
    isTimeUp: () => false,
  };
  const request = { ...subject, ...here, design, exact, variants };
  const { retest, attempt } = variants === 0 || isUnexpected(exact, HOLDS) ? {} : await retestCase(request);
  if (attempt?.otherFingerprint !== undefined) return `${file}\n${NONDETERMINISTIC}`;
  const deciding = attempt ?? { plan, run: exact };
  const hasFailed = isUnexpected(deciding.run, HOLDS);
  const remarks = retest === undefined ? [] : describeRetest(retest, hasFailed, "en");
  if (hasFailed) {
    const story = await tellRun(design, deciding.plan, saved, readReruns(file));
    return [`${file} fails`, ...remarks, story, `Replay it: ${replayOf(file, plan, retest)}`].join("\n");
  }
  const problems = [...problemsOfCase(subject, deciding.run), ...(retest?.problems ?? [])];
  if (problems.length > 0)
    return [`${file} is undecided`, ...remarks, ...problems.map((problem) => problemText(problem))].join("\n");
  return { file, variants: retest?.variants ?? 0, searched: retest?.search?.runs ?? 0, remarks };
}

async function tellRun(design: Topology, plan: Plan, saved: Case | undefined, known: KnownReruns): Promise<string> {
  const report = await runQuickly(design, plan);
  if (report.failure !== undefined) return `The run could not be judged: ${report.failure.message}`;
  const finding = (saved && findShown(report.findings, saved.shows)) ?? gravestFinding(report.findings);
  if (finding === undefined) return NONDETERMINISTIC;
  const out = textTerminal();
  printDataOfRun(out, report);
  const story = await tellFailure({ design, plan: report.shownBy ?? plan, finding, known });
  if (story !== undefined) printStory(out, story);
  return out.text;
}

/** The command always names the design, because the test may have run another one than the case names. */
function replayOf(file: string, plan: Plan, retest: CaseRetest | undefined): string {
  const topology = wordFor(plan.topology) ?? UNKNOWN_FILE;
  const command = caseReplay(file, [{ case: file, topology, ...(retest && { retest }) }]);
  return retest?.run !== undefined && "seed" in retest.run ? command : `${command} --design ${shellWord(topology)}`;
}
