/** How far a hunt of a real program got with its checklist. */
import { say, type Language } from "../../messages/render.ts";
import { total } from "../../runs/results/tested.ts";

/** How many items of a checklist had each outcome. */
export interface ChecklistCounts {
  /** The items that have run. Those that have neither passed nor failed showed nothing. */
  readonly tried: number;
  /** The items whose faults were all injected, and whose run showed that the promises were kept. */
  readonly passed: number;
  /** Those of the passed items that ran only on a lone node of the cluster. Default 0. */
  readonly passedAlone?: number;
  /** The items that broke a promise, or could not be judged. */
  readonly failed: number;
  /** The items that had not run when the hunt ended. */
  readonly notReached: number;
}

/** How far a hunt got in its checklist. */
export interface ChecklistResult {
  /** Each kind that has items for this program. A kind is also the name of a scenario. */
  readonly kinds: readonly (ChecklistCounts & { readonly kind: string })[];
  /** The number of runs with which a hunt from the same seed reaches the last item. */
  readonly runsNeeded: number;
  /**
   * Present if a finding or an interruption ended the hunt before it had profiled the disk calls. The items for those are
   * then missing, and more runs are needed.
   */
  readonly isPartial?: true;
}

export function sumChecklist({ kinds }: Pick<ChecklistResult, "kinds">): ChecklistCounts & { readonly items: number } {
  const sum = (field: keyof ChecklistCounts): number => total(kinds, (kind) => kind[field] ?? 0);
  const [tried, notReached] = [sum("tried"), sum("notReached")];
  const alone = sum("passedAlone") > 0 && { passedAlone: sum("passedAlone") };
  return { items: tried + notReached, tried, passed: sum("passed"), ...alone, failed: sum("failed"), notReached };
}

export function isUnfinished(checklist: ChecklistResult | undefined): boolean {
  return checklist !== undefined && (checklist.isPartial === true || sumChecklist(checklist).notReached > 0);
}

/** Says how far a hunt got. Returns undefined if it has tried its whole checklist, or has none. */
export function describeUnfinishedChecklist(
  checklist: ChecklistResult | undefined,
  language: Language,
): string | undefined {
  if (checklist === undefined || !isUnfinished(checklist)) return undefined;
  const { items, tried, passed } = sumChecklist(checklist);
  return say(language, checklist.isPartial ? "hunt-checklist-partial" : "hunt-checklist-unfinished", {
    items,
    tried,
    passed,
  });
}

export function countUndecided({ tried, passed, failed }: ChecklistCounts): number {
  return tried - passed - failed;
}

/** Leaves out the scenarios of the checklist, which are many and are shown by themselves. */
export function withoutChecklist<Entry extends { readonly scenario: string }>(
  entries: readonly Entry[],
  checklist: ChecklistResult | undefined,
): Entry[] {
  return entries.filter(({ scenario }) => checklist?.kinds.some(({ kind }) => kind === scenario) !== true);
}
