import type { MessageId } from "../messages/english.ts";
import { describeBrokenSteps } from "../report/hunt/broken-steps.ts";
import type { HuntDetails } from "../report/hunt/hunt-schema.ts";
import {
  countUndecided,
  describeUnfinishedChecklist,
  sumChecklist,
  type ChecklistCounts,
  type ChecklistResult,
} from "../report/hunt/checklist-result.ts";
import type { Shard } from "../runs/suite.ts";
import { printWrapped, type Terminal } from "../terminal/terminal.ts";

/** Says how far a hunt got, and what became of the items that were tried but have not passed. */
export function printChecklist(
  out: Terminal,
  { checklist, procedures }: Pick<HuntDetails, "checklist" | "procedures">,
  shard?: Shard,
): void {
  if (shard !== undefined && shard.of > 1)
    printWrapped(out, `  ${out.say("hunt-part", { ...shard })}`, "  ", out.yellow);
  if (procedures !== undefined) printWrapped(out, `  ${describeBrokenSteps(procedures, out.language)}`, "  ");
  if (checklist === undefined) return;
  const unfinished = describeUnfinishedChecklist(checklist, out.language);
  const counts = sumChecklist(checklist);
  const { items, tried, passed, passedAlone, failed } = counts;
  if (unfinished !== undefined) printWrapped(out, `  ${unfinished}`, "  ", out.yellow);
  else printWrapped(out, `  ${out.say("hunt-checklist-finished", { items, passed })}`, "  ");
  if (passedAlone !== undefined) printWrapped(out, `  ${out.say("hunt-checklist-alone", { passedAlone })}`, "  ");
  if (tried > passed)
    printWrapped(out, `  ${out.say("hunt-checklist-not-passed", { failed, undecided: countUndecided(counts) })}`, "  ");
}

/** Names the kinds of the items that were undecided, and of those that passed only on a lone node. */
export function printKindsOfItems(out: Terminal, checklist: ChecklistResult | undefined): void {
  const print = (id: MessageId, count: (counts: ChecklistCounts) => number): void => {
    const kinds = checklist?.kinds.filter((counts) => count(counts) > 0) ?? [];
    const names = out.list(kinds.map((counts) => `${count(counts)}\u00a0×\u00a0${counts.kind}`));
    if (kinds.length > 0) printWrapped(out, `  ${out.say(id, { names })}`, "    ", out.dim);
  };
  print("hunt-checklist-undecided", countUndecided);
  print("hunt-checklist-alone-kinds", ({ passedAlone = 0 }) => passedAlone);
}
