import { claimStatement, describeObservation } from "../../report/describe-claim.ts";
import { limitText } from "../../explain/describe-limits.ts";
import { testedText } from "../../explain/describe-tested.ts";
import { english } from "../../messages/english.ts";
import type { SuiteReport, SuiteReportEntry, UnexpectedRun } from "../../report/suite-report.ts";
import type { JudgedClaim } from "../../scenarios/claims/judge-claim.ts";
import { isForeseen } from "../../runs/scenario.ts";
import { storyLines } from "../../terminal/print-story.ts";
import { textTerminal, type Terminal } from "../../terminal/terminal.ts";
import { againstCommand } from "./against-command.ts";
import { describeUnfinished, repeatsFindings } from "./hunt-results.ts";
import { junitDocument, type JunitResult, type TestCase } from "./junit-document.ts";
import type { ExplainedSeed, Reporter, ReportExtras } from "./reporter.ts";
import { groupByName, listNamed } from "../../runs/results/tally.ts";
import { listResults, type EntryResult } from "../../report/entry-result.ts";
import { counted, problemTexts, titleOfFinding } from "../../explain/describe-problem.ts";
import {
  claimText,
  dataTexts,
  expectationText,
  listUnexpected,
  markProblems,
  outOfTimeTexts,
  untestedTexts,
  worstSeed,
} from "../../report/describe-entry.ts";
import { isMetUntested, judgeClaimAsTest } from "./test-marks.ts";
import { partFailures, replayOf } from "./wording.ts";
import { describeFinding, describeKnown } from "../../report/describe-known.ts";
import { listLimits } from "../../report/limits.ts";
import { listOmissions } from "../../report/omissions.ts";
import { retestTexts } from "../../report/describe-retest.ts";
import { render } from "../../messages/render.ts";

/**
 * Writes JUnit XML that Jenkins and most other tools accept. There is one test case for each scenario on each topology
 * (its class), the worst failure first, and for each judged claim. Undecided results count as skipped, and so do those
 * whose data was not tested. A test case passes if it is as expected, also with harm to the data, so its output begins
 * with what happened to the data.
 */
export class JUnitReporter implements Reporter {
  private readonly out: Terminal;

  constructor(out: Terminal) {
    this.out = out;
  }

  end(report: SuiteReport, { explained = [] }: ReportExtras = {}): void {
    const { timings } = report;
    const name = report.suite ?? report.options.scenario ?? "faultline";
    const results = listResults(report).filter(({ entry }) => !repeatsFindings(entry, report));
    const cases = results.map((result) =>
      modeCase(report, result, timings.entrySeconds[report.entries.indexOf(result.entry)] ?? 0, explained),
    );
    cases.push(...knownCases(report), ...omissionCases(report), ...unfinishedCases(report), ...limitCases(report));
    // Claims are judged only after merging all shards.
    if (report.shard === null) cases.push(...report.claims.map(claimCase));
    if (report.marks !== undefined && report.marks.withinSeeds !== null)
      cases.push(failureCase("marks", "all marks are reached", markProblems(report)));
    if (report.engine !== undefined)
      cases.push(failureCase("engine", "random workloads hold", partFailures(report.engine, this.out)));
    if (report.raftCore !== undefined)
      cases.push(failureCase("raft-core", "random clusters hold", partFailures(report.raftCore, this.out)));
    const { seconds: time, startedAt } = timings;
    this.out.write(junitDocument({ name, time, startedAt, properties: { build: report.build } }, cases));
  }
}

function modeCase(
  report: SuiteReport,
  result: EntryResult,
  time: number,
  explained: readonly ExplainedSeed[],
): TestCase {
  const { entry } = result;
  const seed = worstSeed(entry);
  const { scenario, topology, case: file, counts } = entry;
  const replay = seed === undefined ? [] : [replayOf(report, entry, seed)];
  const output = [
    ...dataTexts(entry, "en").map((text) => `data: ${text}`),
    ...outOfTimeTexts(report, [entry]),
    ...retestTexts(entry, "en"),
    ...untestedTexts(entry),
    ...replay,
    ...testedText(counts, "en"),
  ];
  return {
    classname: classOf(topology),
    name: file === null ? scenario : `${scenario} case ${file}`,
    time,
    outcome: isMetUntested(result) ? untestedOutcome(entry) : modeOutcome(report, entry, explained),
    output: output.length === 0 ? undefined : output.join("\n"),
  };
}

function untestedOutcome(entry: SuiteReportEntry): JunitResult {
  const reasons = dataTexts(entry, "en");
  return { element: "skipped", type: "undecided", message: reasons.join("; "), text: reasons.join("\n") };
}

function modeOutcome(
  report: SuiteReport,
  entry: SuiteReportEntry,
  explained: readonly ExplainedSeed[],
): JunitResult | undefined {
  const { agreement, nondeterministic, counts, expectation } = entry;
  const drifting = nondeterministic.map(
    ({ seed, fingerprints, divergence }) =>
      `seed ${seed} is nondeterministic: ${fingerprints.join(", then ")}${divergence === null ? "" : `; ${divergence}`}`,
  );
  if (agreement === "met" && drifting.length === 0) return undefined;
  // The problems name the other findings already.
  const found = listNamed(counts)
    .filter(({ kinds }) => kinds.every((kind) => isForeseen(expectation, kind)))
    .map(
      ({ seeds, smallestSeed, ...named }) =>
        `${titleOfFinding(named)}: ${counted("seed", seeds, "en")}, smallest ${smallestSeed}`,
    );
  const title = entry.found === undefined ? [] : [describeFinding(entry.found, "en")];
  const reasons = [...title, ...drifting, ...problemTexts(entry)];
  const seeds = listUnexpected(entry).flatMap((run) => describeSeed(report, entry, run, explained));
  const text = [`expected: ${expectationText(expectation)}`, ...reasons, ...found, ...seeds].join("\n");
  const message = reasons.join("; ");
  if (drifting.length > 0 || counts.verdicts.failed > 0) {
    return { element: "error", type: drifting.length > 0 ? "nondeterministic" : "failed", message, text };
  }
  if (agreement === "undecided") return { element: "skipped", type: "undecided", message, text };
  return { element: "failure", type: "unexpected", message, text };
}

/** Says what went wrong with a seed, with its story if that was told, and how to replay it. */
function describeSeed(
  report: SuiteReport,
  entry: SuiteReportEntry,
  run: UnexpectedRun,
  explained: readonly ExplainedSeed[],
): string[] {
  const { seed, findings, fingerprint, message, crash } = run;
  const titles = groupByName(findings).map((named) => titleOfFinding(named));
  const against = againstCommand(report, entry, seed);
  const story = explained.find((each) => each.entry === entry && each.seed === seed)?.story;
  return [
    "",
    `seed ${seed}: ${message ?? titles.join("; ")}`,
    ...(crash === undefined ? [] : [render(crash, "en")]),
    ...(story === undefined ? [] : storyLines(story, textTerminal("en"))),
    `fingerprint ${fingerprint === "" ? "none" : fingerprint}`,
    replayOf(report, entry, seed),
    ...(against === undefined ? [] : [`${english["twin-hint"]} ${against}`]),
  ];
}

/** Jenkins takes what follows the last dot for the class, so every design from a file would be the class "mjs". */
function classOf(topology: string): string {
  return topology.replaceAll("\\", "/").replace(/^\.\//, "").replaceAll(".", "_");
}

/** A test case that fails if there are problems. */
function failureCase(classname: string, name: string, problems: readonly string[]): TestCase {
  const text = problems.join("\n");
  return {
    classname,
    name,
    time: 0,
    outcome: text === "" ? undefined : { element: "failure", type: "unexpected", message: problems.join("; "), text },
    output: undefined,
  };
}

/** A known finding that a hunt has met counts as skipped, which is how JUnit shows an expected failure. */
function knownCases({ known = [] }: SuiteReport): TestCase[] {
  return known.map((each) => {
    const text = describeKnown(each, "en");
    const outcome: JunitResult = { element: "skipped", type: "known", message: text, text };
    return { classname: "known", name: each.case, time: 0, outcome: each.runs > 0 ? outcome : undefined, output: text };
  });
}

function omissionCases(report: SuiteReport): TestCase[] {
  return listOmissions(report, "en").map(({ name, text, isOwed }) => {
    const outcome: JunitResult = {
      element: "skipped",
      type: isOwed ? "undecided" : "other-design",
      message: text,
      text,
    };
    return { classname: "not run", name, time: 0, outcome, output: text };
  });
}

/** One skipped test case stands for all that a hunt has not reached. */
function unfinishedCases(report: SuiteReport): TestCase[] {
  const text = describeUnfinished(report, "en").join(" ");
  const outcome: JunitResult = { element: "skipped", type: "unfinished", message: text, text };
  return text === "" ? [] : [{ classname: "hunt", name: "the rest of the hunt", time: 0, outcome, output: text }];
}

function limitCases(report: SuiteReport): TestCase[] {
  return listLimits(report, "en").map((limit) => {
    const text = limitText(limit, "en");
    const classname = limit.design === undefined ? "limits" : `limits.${classOf(limit.design)}`;
    const outcome: JunitResult = { element: "skipped", type: "untested", message: text, text };
    return { classname, name: limit.title, time: 0, outcome, output: text };
  });
}

function claimCase(claim: JudgedClaim): TestCase {
  const { id, observations } = claim;
  const text = observations.map((observation) => describeObservation(observation, "en")).join("\n");
  const message = claimText(claim);
  const outcome = (element: JunitResult["element"], type: string): JunitResult => ({ element, type, message, text });
  const outcomes = {
    met: undefined,
    missed: outcome("failure", "unexpected"),
    undecided: outcome("skipped", "undecided"),
  };
  return {
    classname: "claims",
    name: `${id} ${claimStatement(claim, "en")}`,
    time: 0,
    outcome: outcomes[judgeClaimAsTest(claim)],
    output: `${message}\n${text}`,
  };
}
