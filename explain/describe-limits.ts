/** Puts the limits of a verdict into words. report/limits.ts lists those of a whole report. */
import type { IdAfter } from "../messages/english.ts";
import { say, type Language } from "../messages/render.ts";
import { findMissedGoals, findOutsideFolders, GOAL_KINDS, type Tested } from "../runs/results/tested.ts";

export type LimitKind = IdAfter<"hunt-gap-title-">;

/** Something that runs have not tested, and what to do about it. */
export interface Limit {
  readonly kind: LimitKind;
  /** Present if the report has several designs. */
  readonly design?: string;
  /** Whether the verdict misleads a reader who does not know of it. Short outputs have room only for these. */
  readonly isMajor: boolean;
  readonly title: string;
  readonly names: readonly string[];
  readonly remedy: string;
}

/** Returns the major limits, which follow from the evidence of any number of runs. */
export function describeLimitsOfRuns(tested: Tested, language: Language): Limit[] {
  return [
    createLimit("data-outside", findOutsideFolders(tested, "data"), language),
    createLimit("growth-outside", findOutsideFolders(tested, "growth"), language),
    ...GOAL_KINDS.map((kind) => createLimit(kind, findMissedGoals(tested, kind), language)),
  ].flatMap((limit) => (limit.names.length === 0 ? [] : { ...limit, isMajor: true }));
}

export function createLimit(kind: LimitKind, names: readonly string[], language: Language): Limit {
  const [title, remedy] = [say(language, `hunt-gap-title-${kind}`), say(language, `hunt-gap-remedy-${kind}`)];
  return { kind, isMajor: false, title, names, remedy };
}

export function limitText({ design, title, names, remedy }: Limit, language: Language): string {
  const text = say(language, "limit-text", { title, names: names.join(say(language, "list-comma")), remedy });
  return design === undefined ? text : `${design} · ${text}`;
}
