import {
  countUndecided,
  describeUnfinishedChecklist,
  sumChecklist,
  type ChecklistResult,
} from "../report/hunt/checklist-result.ts";
import { printWrapped, type Terminal } from "../terminal/terminal.ts";

/** Says how far a hunt got, and what became of the items that were tried but have not passed. */
export function printChecklist(out: Terminal, checklist: ChecklistResult | undefined): void {
  if (checklist === undefined) return;
  const unfinished = describeUnfinishedChecklist(checklist, out.language);
  const counts = sumChecklist(checklist);
  const { items, tried, passed, failed } = counts;
  if (unfinished !== undefined) printWrapped(out, `  ${unfinished}`, "  ", out.yellow);
  else printWrapped(out, `  ${out.say("hunt-checklist-finished", { items, passed })}`, "  ");
  if (tried > passed)
    printWrapped(out, `  ${out.say("hunt-checklist-not-passed", { failed, undecided: countUndecided(counts) })}`, "  ");
}

export function printUndecidedItems(out: Terminal, checklist: ChecklistResult | undefined): void {
  const undecided = checklist?.kinds.filter((counts) => countUndecided(counts) > 0) ?? [];
  if (undecided.length === 0) return;
  const names = out.list(undecided.map((counts) => `${countUndecided(counts)}\u00a0×\u00a0${counts.kind}`));
  printWrapped(out, `  ${out.say("hunt-checklist-undecided", { names })}`, "    ", out.dim);
}
