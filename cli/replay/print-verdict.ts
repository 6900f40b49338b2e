import { nameHarm } from "../../explain/describe-data.ts";
import { counted, gapMessage, titleOfFinding } from "../../explain/describe-problem.ts";
import { describeLimitsOfRuns } from "../../explain/describe-limits.ts";
import { listUntested } from "../../explain/summarize-tested.ts";
import { formatMoment } from "../../messages/format.ts";
import { activationsOf } from "../../runs/faults/fault-report.ts";
import { mainHarm } from "../../runs/judge/data-outcome.ts";
import { gravestFinding } from "../../runs/judge/finding-table.ts";
import { findShown, type Case } from "../../runs/plans/case.ts";
import { conclusionOf } from "../../runs/results/gaps.ts";
import type { Verdict } from "../../runs/judge/verdict.ts";
import type { RunReport } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";
import { printDataOfRun } from "../../terminal/print-data.ts";
import { printLimits, printShortList, printTested, printTestedSummary } from "../../terminal/print-tested.ts";
import { highlighted, printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { nameOfFinding } from "../../explain/story/topic.ts";
import { faultName } from "../../messages/render.ts";

export interface VerdictView {
  /** The finding whose story was told. */
  readonly finding: Finding | undefined;
  /** What the plan has shown, if it was saved because it once failed. */
  readonly shows: Case["shows"] | undefined;
  /** How many variants of that plan have passed with all their faults, if any were tried. */
  readonly passedVariants?: number | undefined;
  readonly verbose: boolean;
}

/**
 * Prints what happened to the data of a run, whether the design allows that, how much was tested and what was not.
 * Without `verbose`, that takes at most six lines.
 */
export function printVerdict(out: Terminal, report: RunReport, view: VerdictView): void {
  const { finding, shows, verbose } = view;
  const { verdict, gaps } = conclusionOf(report, shows?.finding);
  const counts = { seeds: 1, faults: activationsOf(report.faults), tested: report.tested };
  out.write("\n");
  printDataOfRun(out, report, verbose);
  if (verbose) printTested(out, counts, "  ");
  // A gap says itself that nothing was tested, and may need several lines for its remedy.
  else if (gaps.length === 0) printTestedSummary(out, counts);
  printWithheld(out, report);
  const others = findOtherKinds(verbose ? report.findings : withoutEchoes(report, finding), finding);
  if (verdict === "unknown") {
    const reasons = [...report.undecided, ...gaps.map(gapMessage)];
    for (const reason of verbose ? reasons : reasons.slice(0, 1)) {
      printWrapped(out, `  ${out.render(reason)}`, "    ", out.yellow);
    }
  } else if (verbose && report.findings.length > 1) printOthers(out, report.findings.length - 1, others);
  else if (others.length > 0) printShortList(out, "summary-other-findings", others.map(nameOfFinding));
  else if (shows !== undefined && verdict !== "violated")
    printWrapped(out, `  ${qualifyPass(out, view)}`, "    ", out.yellow);
  else printShortList(out, "summary-untested", listUntested(counts, out.language));
  // Nobody expects a single run to reach every goal.
  printLimits(out, describeLimitsOfRuns({ ...report.tested, goals: [] }, out.language));
  printLastLine(out, verdict, report);
}

/** The plan at the top of a replay lists all its faults, so a reader would assume that they were injected. */
function printWithheld(out: Terminal, { faults }: RunReport): void {
  const withheld = faults.filter(({ fate }) => fate === "withheld");
  const names = new Set(withheld.map(({ planned }) => faultName(planned.fault.kind, out.language)));
  printShortList(out, "summary-withheld", [...names], out.dim, { count: withheld.length, all: faults.length });
}

/** Says how much it means that a case has passed. */
function qualifyPass(out: Terminal, { passedVariants: passed }: VerdictView): string {
  if (passed === undefined) return out.say("summary-one-run");
  return passed === 0 ? out.say("summary-variants-unfit") : out.say("summary-variants-pass", { passed });
}

/** Prints the verdict in one line, before the run is explained. @param shows what the run's case was saved for */
export function printEarlyVerdict(out: Terminal, report: RunReport, shows: Case["shows"] | undefined): void {
  const verdict = out.say(`run-is-${conclusionOf(report, shows?.finding).verdict}`);
  const outcome = nameOutcome(out, report, shows);
  const line = out.say("replay-early-verdict", {
    verdict: outcome === undefined ? verdict : verdict + out.colon + outcome,
  });
  printWrapped(out, `  ${line}`, "    ", report.verdict === "violated" ? out.red : String);
}

/** Names the finding of a violation, or else a harm that the design allows. */
function nameOutcome(out: Terminal, { verdict, findings, data }: RunReport, shows?: Case["shows"]): string | undefined {
  const finding = (shows && findShown(findings, shows)) ?? gravestFinding(findings);
  if (verdict === "violated") return finding && titleOfFinding(finding, out.language);
  const harm = mainHarm(data);
  if (harm === undefined) return undefined;
  const id = harm.beyondModel ? "summary-harm-excused" : "summary-harm-allowed";
  return out.say(id, { harm: out.say(`harm-${nameHarm(harm)}`) });
}

/** Leaves out the findings about the operation that was shown: one wrong answer often breaks several promises. Each rule counts. */
function withoutEchoes({ findings }: RunReport, shown: Finding | undefined): Finding[] {
  return findings.filter(
    ({ operation, rule }) => rule !== undefined || operation === undefined || operation !== shown?.operation,
  );
}

/** Returns the first finding of each kind but the one that was shown. */
function findOtherKinds(findings: readonly Finding[], shown: Finding | undefined): Finding[] {
  const names = findings.map(nameOfFinding);
  return findings.filter(
    (each, at) => names.indexOf(nameOfFinding(each)) === at && names[at] !== (shown && nameOfFinding(shown)),
  );
}

function printOthers(out: Terminal, count: number, others: readonly Finding[]): void {
  const more = counted("finding", count, out.language);
  out.write(`  ${out.dim(others.length === 0 ? more : out.say("replay-other-kinds", { more }))}\n`);
  for (const other of others) {
    const what = `${nameOfFinding(other)} (${formatMoment(other.time)})${out.colon}${out.render(other.message)}`;
    printWrapped(out, `    ${what}`, "      ", out.dim);
  }
}

function printLastLine(out: Terminal, verdict: Verdict, { data, fingerprint }: RunReport): void {
  // Below a line about lost writes, "holds" would read as a contradiction.
  if (verdict === "holds" && data.state === "allowed") {
    printWrapped(out, `  ${out.say("summary-fingerprint", { fingerprint })}`, "    ");
    return;
  }
  const word = out.say(`run-is-${verdict}`);
  const paint = { holds: String, excused: out.yellow, unknown: out.yellow, violated: out.red, failed: out.red }[
    verdict
  ];
  out.write(`  ${highlighted(out.say("replay-verdict", { verdict: word, fingerprint }), word, paint)}\n`);
}
