/** Divides a hunt between machines and nights, so that no item and no random run is repeated. */
import type { Shard } from "../runs/suite.ts";
import type { ChecklistItem } from "../scenarios/checklist/checklist.ts";
import { NEW_HUNT, type HuntState, type TriedItem } from "./hunt-state.ts";

const DRAWN_EVERY = 3;
/** 2^32 divided by the golden ratio, as in Fibonacci hashing. */
const GOLDEN_STEP = 0x9e37_79b9;

/** By default, a hunt is the only part, and the first night. */
export interface HuntPart {
  readonly shard?: Shard | undefined;
  readonly earlier?: HuntState | undefined;
}

/** Returns the place of one of a part's runs among those of all parts and nights. Both count from 0. */
export function placeRun({ shard = { index: 1, of: 1 }, earlier }: HuntPart, index: number): number {
  return ((earlier?.runs ?? 0) + index) * shard.of + shard.index - 1;
}

/** The division does not depend on the seed, because each machine draws its own by default. */
export function selectItems({ shard }: HuntPart, items: readonly ChecklistItem[]): readonly ChecklistItem[] {
  return shard === undefined ? items : items.filter(({ number }) => number % shard.of === shard.index - 1);
}

/** Returns a number from 0 to 1. Those of successive seeds spread evenly, and that of seed 1 is 0. */
export function spreadSeed(seed: number): number {
  return (Math.imul(seed - 1, GOLDEN_STEP) >>> 0) / 2 ** 32;
}

/**
 * Lets the seed choose every third item after the opening from all that are left, so that short hunts with new seeds reach
 * every item. The others keep their order. Successive seeds spread evenly over the items, from the most urgent one on.
 */
export function drawItems(items: readonly ChecklistItem[], seed: number): ChecklistItem[] {
  const ordered = items.filter(({ stage }) => stage === "opening");
  const left = items.slice(ordered.length);
  let draw = seed - 1;
  for (let place = 1; left.length > 0; place++) {
    const isDrawn = place % DRAWN_EVERY === 0;
    if (isDrawn) draw = Math.imul(draw, GOLDEN_STEP) >>> 0;
    ordered.push(...left.splice(isDrawn ? Math.floor((draw / 2 ** 32) * left.length) : 0, 1));
  }
  return ordered;
}

/** Whether an item has a verdict for the present server. */
export function isJudged(tried: TriedItem | undefined): boolean {
  return tried?.result !== undefined && tried.result !== "unjudged";
}

/**
 * Lists the items that have no verdict for the present server. The hunt cannot pass without one item of each basic kind, so
 * those come first. Then follow the items that were never tried, and then those that were tried longest ago.
 */
export function listDueItems(
  { earlier = NEW_HUNT, shard }: HuntPart,
  items: readonly ChecklistItem[],
): ChecklistItem[] {
  const isFirstHunt = earlier.runs === 0;
  // The whole checklist begins with its basic items anyway.
  if (isFirstHunt && (shard?.of ?? 1) === 1) return [...items];
  const findRun = ({ id }: ChecklistItem): number => earlier.items[id]?.run ?? 0;
  const due = items.filter(({ id }) => !isJudged(earlier.items[id])).sort((a, b) => findRun(a) - findRun(b));
  const basic = items.filter(({ isBasic }) => isBasic);
  const doneKinds = new Set(basic.flatMap(({ id, kind }) => (isJudged(earlier.items[id]) ? kind : [])));
  const owed = keepFirstOfKinds(due.filter(({ isBasic, kind }) => isBasic && !doneKinds.has(kind)));
  // A first hunt runs its opening before its profile has shown the other items.
  const opening = isFirstHunt ? due.filter(({ stage }) => stage === "opening") : [];
  return [...new Set([...opening, ...owed, ...due])];
}

export function keepFirstOfKinds(items: readonly ChecklistItem[]): ChecklistItem[] {
  return items.filter((item) => items.find(({ kind }) => kind === item.kind) === item);
}
