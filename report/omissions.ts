/** Lists what a command has left out, although no entry of its report says so. Every reporter shows this list. */
import { openRowMessage } from "../explain/describe-problem.ts";
import { render, say, type Language } from "../messages/render.ts";
import { findControl, findOpenRows, type LedgerRow } from "../runs/results/ledger.ts";
import type { SuiteReport } from "./suite-report.ts";

export interface Omission {
  readonly name: string;
  readonly text: string;
  /** Whether it keeps the command from passing. */
  readonly isOwed: boolean;
}

export function listOmissions(
  { ledger, skippedCases = [] }: Pick<SuiteReport, "ledger" | "skippedCases">,
  language: Language,
): Omission[] {
  return [
    ...skippedCases.map(({ case: file, design: topology }) => ({
      name: file,
      text: say(language, "run-case-skipped", { file, topology }),
      isOwed: false,
    })),
    ...joinChecklistRows(findOpenRows(ledger), language).map((row) => ({
      name: row.name,
      text: describeOpenRow(row, language),
      isOwed: true,
    })),
  ];
}

/** Only a hunt owes controls as a whole. Its user has no scenario to edit, so the remedy differs from that of a run. */
function describeOpenRow(row: LedgerRow, language: Language): string {
  const control = findControl(row);
  if (control === undefined) return render(openRowMessage(row), language);
  const harm = say(language, `control-${control}`);
  return say(language, row.of === undefined ? "hunt-control-missed" : "hunt-control-missed-of", {
    harm,
    of: row.of ?? "",
  });
}

/** A short hunt owes a dozen kinds of failures, which all have the same remedy. */
function joinChecklistRows(rows: readonly LedgerRow[], language: Language): LedgerRow[] {
  const others = rows.filter(({ kind }) => kind !== "checklist");
  const names = rows.flatMap(({ kind, name }) => (kind === "checklist" ? name : []));
  if (names.length === 0) return others;
  return [{ kind: "checklist", name: names.join(say(language, "list-comma")), done: false }, ...others];
}
