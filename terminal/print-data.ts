import {
  DATA_MARKS,
  dataRows,
  describeDataOfRun,
  describeFoundHarm,
  describeHarm,
  describeUntestedRuns,
  nameHarm,
  stateOf,
  type DataOfRun,
} from "../explain/describe-data.ts";
import { counted } from "../explain/describe-problem.ts";
import type { Severity } from "../report/hazard-table.ts";
import { SEVERITY_MARKS } from "../report/hazard-text.ts";
import { severityOfData, severityOfFinding, severityOfHarm } from "../report/severity.ts";
import type { SuiteReportEntry } from "../report/suite-report.ts";
import { countUntestedRuns, type DataSummary } from "../runs/results/data-tally.ts";
import { total } from "../runs/results/tested.ts";
import { mainHarm, type DataState, type FoundHarm, type JudgedHarm } from "../runs/judge/data-outcome.ts";
import { printWrapped, type Terminal } from "./terminal.ts";
import { countRow, printShortList, withSeed } from "./print-tested.ts";

/** Returns the colour of a state. Only `safe` is green. */
export function paintOf(out: Terminal, state: DataState): Terminal["red"] {
  return { safe: out.green, allowed: out.yellow, broken: out.red, untested: out.dim }[state];
}

export function paintOfSeverity({ green, yellow, red, dim }: Terminal, severity: Severity): Terminal["dim"] {
  return {
    none: green,
    unchanged: (text: string) => text,
    mild: yellow,
    serious: red,
    severe: red,
    unknown: dim,
    inapplicable: dim,
  }[severity];
}

/** A short verdict gives the data this many lines. */
const DATA_LINES = 2;

/** Prints what happened to the data of one run. Each harm has the mark that the table of hazards gives it. */
export function printDataOfRun(out: Terminal, run: DataOfRun, verbose = false): void {
  const { data } = run;
  // One lost or resurrected value can count for two harms, whose lines would say the same.
  const nameOf = ({ harm, allowed, evidence: { finding } }: FoundHarm): string => {
    const name = finding.name ?? finding.kind;
    return !allowed && (name === "lost-write" || name === "resurrected-value") ? name : harm;
  };
  const harms = data.harms.filter((harm) => data.harms.find((each) => nameOf(each) === nameOf(harm)) === harm);
  const lines = harms.map((harm) => ({
    severity: severityOfFinding(harm.evidence.finding.name, harm),
    text: describeFoundHarm(harm, out.language),
  }));
  if (mainHarm(data) === undefined)
    lines.unshift({ severity: severityOfData(data), text: describeDataOfRun(run, out.language) });
  printDataLines(out, lines, harms, verbose);
}

/** Prints in how many runs each harm showed, or else in how many the data was safe. */
export function printDataOfRuns(out: Terminal, { harms, states }: DataSummary, verbose: boolean): void {
  const describe = (runs: number, text: string): string => counted("run", runs, out.language) + out.colon + text;
  const harmed = harms.map((harm) => ({
    severity: severityOfHarm(harm),
    text: describe(harm.runs, describeHarm(harm, out.language)),
  }));
  if (harmed.length > 0) return printDataLines(out, harmed, harms, verbose);
  const safe = states.find(({ state }) => state === "safe")?.runs ?? 0;
  if (safe === 0) return;
  const id = safe === total(states, ({ runs }) => runs) ? "summary-all-safe" : "summary-some-safe";
  const text = out.say(id, { safe: counted("run", safe, out.language) });
  printDataLines(out, [{ severity: "none", text }], [], verbose);
}

/** Prints how many runs of some entries left the data untested, and why. */
export function printUntestedRuns(out: Terminal, entries: readonly SuiteReportEntry[], indent: string): void {
  const text = describeUntestedRuns(countUntestedRuns(entries), out.language);
  if (text !== undefined) printWrapped(out, `${indent}${DATA_MARKS.untested} ${text}`, `${indent}  `, out.dim);
}

/** @param harms those that the last lines describe. If there are too many lines, the lesser harms are only named. */
function printDataLines(
  out: Terminal,
  lines: readonly { readonly severity: Severity; readonly text: string }[],
  harms: readonly JudgedHarm[],
  verbose: boolean,
): void {
  const shown = verbose || lines.length <= DATA_LINES ? lines : lines.slice(0, DATA_LINES - 1);
  for (const { severity, text } of shown)
    printWrapped(out, `  ${SEVERITY_MARKS[severity]} ${text}`, "    ", paintOfSeverity(out, severity));
  const others = harms.slice(harms.length - (lines.length - shown.length)).map((harm) => {
    const standing = harm.beyondModel ? "excused" : harm.allowed ? "allowed" : "forbidden";
    return out.say(`summary-harm-${standing}`, { harm: out.say(`harm-${nameHarm(harm)}`) });
  });
  printShortList(out, "summary-other-harms", others, out.yellow);
}

/** Prints in how many runs of an entry each harm showed, and how many were safe or untested. */
export function printDataOfEntry(out: Terminal, { data }: SuiteReportEntry, indent: string): void {
  for (const [at, { state, runs, text, seed }] of dataRows(data, out.language).entries()) {
    const head = indent + countRow(at === 0 ? out.say("data-row") : "", runs);
    // Do not print safe runs in green if the entry as a whole is not safe.
    const paint = state === "safe" && stateOf(data) !== "safe" ? out.dim : paintOf(out, state);
    for (const line of withSeed(out, head, text, seed)) out.write(`${paint(line)}\n`);
  }
}

/** Prints how many entries ended in each state. The lines have no symbols, which readers would take for the results of tests. */
export function printDataOfSuite(out: Terminal, entries: readonly SuiteReportEntry[]): void {
  const all = entries.filter(({ counts }) => counts.seeds > 0).map(classifyData);
  for (const kind of DATA_CLASSES) {
    const count = all.filter((each) => each === kind).length;
    if (count > 0) printWrapped(out, `  ${out.say(`data-entries-${kind}`, { count, all: all.length })}`, "    ");
  }
}

const DATA_CLASSES = ["safe", "untested", "allowed", "beyond", "expected", "broken"] as const;

function classifyData({ data, agreement }: SuiteReportEntry): (typeof DATA_CLASSES)[number] {
  if (data && mainHarm(data)?.beyondModel) return "beyond";
  return stateOf(data) === "broken" && agreement === "met" ? "expected" : stateOf(data);
}
