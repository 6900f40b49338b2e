import { DATA_MARKS, dataRows, describeData, describeHarm, stateOf } from "../explain/describe-data.ts";
import type { Severity } from "../report/hazard-table.ts";
import { SEVERITY_MARKS } from "../report/hazard-text.ts";
import { severityOfData, severityOfHarm } from "../report/severity.ts";
import type { SuiteReportEntry } from "../report/suite-report.ts";
import { mainHarm, type DataOutcome, type DataState } from "../runs/judge/data-outcome.ts";
import { printWrapped, type Terminal } from "./terminal.ts";
import { countRow, withSeed } from "./print-tested.ts";

/** Returns the colour of a state. Only `safe` is green. */
export function paintOf(out: Terminal, state: DataState): Terminal["red"] {
  return { safe: out.green, allowed: out.yellow, broken: out.red, untested: out.dim }[state];
}

export function paintOfSeverity({ green, yellow, red, dim }: Terminal, severity: Severity): Terminal["dim"] {
  return { none: green, mild: yellow, serious: red, severe: red, unknown: dim, inapplicable: dim }[severity];
}

/**
 * Prints what happened to the data of one run. Each harm has a line, with the mark that the table of hazards gives it.
 */
export function printDataOfRun(out: Terminal, data: DataOutcome): void {
  const lines = data.harms.map((harm) => ({ severity: severityOfHarm(harm), text: describeHarm(harm, out.language) }));
  if (mainHarm(data) === undefined)
    lines.unshift({ severity: severityOfData(data), text: describeData(data, out.language) });
  for (const { severity, text } of lines)
    printWrapped(out, `  ${SEVERITY_MARKS[severity]} ${text}`, "    ", paintOfSeverity(out, severity));
}

/** Prints in how many runs of an entry each harm showed, and how many were safe or untested. */
export function printDataOfEntry(out: Terminal, { data, counts }: SuiteReportEntry, indent: string): void {
  for (const [at, { state, runs, text, seed }] of dataRows(data, counts.seeds, out.language).entries()) {
    const head = indent + countRow(at === 0 ? out.say("data-row") : "", runs);
    // Do not print safe runs in green if the entry as a whole is not safe.
    const paint = state === "safe" && stateOf(data) !== "safe" ? out.dim : paintOf(out, state);
    for (const line of withSeed(out, head, text, seed)) out.write(`${paint(line)}\n`);
  }
}

/** Prints how many entries ended in each state. */
export function printDataOfSuite(out: Terminal, entries: readonly SuiteReportEntry[]): void {
  const all = entries
    .filter(({ counts }) => counts.seeds > 0)
    .map(({ data }) => (data && mainHarm(data)?.beyondModel ? "beyond" : stateOf(data)));
  for (const kind of ["safe", "untested", "allowed", "beyond", "broken"] as const) {
    const count = all.filter((each) => each === kind).length;
    if (count === 0) continue;
    const state = kind === "beyond" ? "allowed" : kind;
    const text = out.say(`data-entries-${kind}`, { count, all: all.length });
    out.write(`${paintOf(out, state)(`${DATA_MARKS[state]} ${text}`)}\n`);
  }
}
