/** Orders the runs of a model's hunt. They are cheap and many, so scenarios simply take turns. */

import type { Scenario } from "../runs/scenario.ts";
import { nameItem, type ProcedureItem } from "../scenarios/procedures/items.ts";
import { SEEDS_PER_PASS } from "../scenarios/procedures/scenario.ts";
import { isJudged, placeRun, spreadSeed, type HuntPart } from "./hunt-part.ts";
import type { ScheduledRun } from "./program-runs.ts";

/** The first runs are long ones with random faults. They find the simple bugs before the procedures have been profiled. */
export const OPENING_RUNS = 20;
type Turn = "item" | "overlap" | "long";

/**
 * The turns after the opening. A long run costs as much as three tiny ones, and most bugs of consensus need one. So the
 * items get half of the time until each step has had a few, and a seventh afterwards.
 */
const ROUNDS = {
  first: ["item", "item", "item", "long", "item", "item", "overlap", "long"],
  later: ["item", "long", "long", "overlap", "long", "item", "long", "long"],
} as const satisfies Readonly<Record<string, readonly Turn[]>>;
const ROUND_LENGTH = 8;
/** The first rounds, after which the troubled states are profiled, have this many items for each step, up to a limit. */
const FIRST_ITEMS = { perStep: 2, max: 400 };
/** Of so many items, one has a step of a troubled state, once those are known. */
const TROUBLED_ONE_IN = 4;
/** The seed of a hunt chooses its first item within this part of the list, in which no step has run out of items yet. */
const FIRST_PART = 1 / 8;

/** An item, and its place in the list from which its scenario chooses. */
interface NumberedItem {
  readonly item: ProcedureItem;
  readonly number: number;
}

export interface ModelBlend {
  /** The scenarios of the long runs, in their turns. */
  readonly cycle: readonly Scenario[];
  /** The scenario of the items; undefined for a model with one node, and before the procedures have been profiled. */
  readonly procedures: Scenario | undefined;
  readonly items: readonly ProcedureItem[];
  readonly overlap: Scenario | undefined;
}

export class ModelRuns {
  private readonly blend: ModelBlend;
  private readonly part: HuntPart;
  private readonly firstRounds: number;
  private readonly orders = new Map<number, readonly NumberedItem[]>();

  constructor(blend: ModelBlend, part: HuntPart) {
    this.blend = blend;
    this.part = part;
    const steps = new Set(blend.items.flatMap(({ procedure, step }) => (procedure.state === "healthy" ? step : [])));
    const items = Math.min(FIRST_ITEMS.max, FIRST_ITEMS.perStep * steps.size);
    this.firstRounds = Math.ceil(items / countIn(ROUNDS.first, "item"));
  }

  /** The number of runs that the present profile suffices for, unless it is complete. */
  get knownRuns(): number {
    return OPENING_RUNS + this.firstRounds * ROUND_LENGTH;
  }

  at(index: number, firstSeed: number): ScheduledRun {
    const { cycle, procedures, overlap } = this.blend;
    const seed = firstSeed + placeRun(this.part, index);
    const hasRounds = index >= OPENING_RUNS && (procedures ?? overlap) !== undefined;
    const round = ROUNDS[index < this.knownRuns ? "first" : "later"];
    const turn = hasRounds ? round[(index - OPENING_RUNS) % ROUND_LENGTH] : "long";
    const items = turn === "item" ? this.orderItems(firstSeed) : [];
    if (procedures !== undefined && items.length > 0) {
      const place = this.countTurns("item", index);
      const { item, number } = items[place % items.length] as NumberedItem;
      // A hunt that has come to the end of the list begins it again, with other details.
      const pass = (firstSeed + Math.floor(place / items.length)) % SEEDS_PER_PASS;
      return { scenario: procedures, seed: pass * SEEDS_PER_PASS + number + 1, id: nameItem(item) };
    }
    if (turn !== "long" && overlap !== undefined) return { scenario: overlap, seed };
    const place = placeRun(this.part, hasRounds ? OPENING_RUNS + this.countTurns("long", index) : index);
    return { scenario: cycle[place % cycle.length] as Scenario, seed };
  }

  /** The items of this part of the hunt. The division does not depend on the seed, because each machine draws its own. */
  listOwnItems(): NumberedItem[] {
    const { index = 1, of = 1 } = this.part.shard ?? {};
    return this.blend.items.flatMap((item, number) => (number % of === index - 1 ? { item, number } : []));
  }

  /** The items that no earlier hunt has judged come first. */
  private orderItems(seed: number): readonly NumberedItem[] {
    const known = this.orders.get(seed);
    if (known !== undefined) return known;
    const own = this.listOwnItems();
    const [healthy, troubled] = [true, false].map((isHealthy) => {
      const items = own.filter(({ item }) => (item.procedure.state === "healthy") === isHealthy);
      return [...items.splice(Math.floor(spreadSeed(seed) * FIRST_PART * items.length)), ...items];
    }) as [NumberedItem[], NumberedItem[]];
    const first = this.countTurns("item", this.knownRuns);
    const ordered = [
      ...healthy.map((each, place) => ({ each, due: place })),
      ...troubled.map((each, place) => ({ each, due: first + place * (TROUBLED_ONE_IN - 1) })),
    ]
      .map(({ each, due }) => ({ each, due, isDone: isJudged(this.part.earlier?.items[nameItem(each.item)]) }))
      .sort((a, b) => Number(a.isDone) - Number(b.isDone) || a.due - b.due)
      .map(({ each }) => each);
    this.orders.set(seed, ordered);
    return ordered;
  }

  /** Returns how many turns of a kind there are between the opening and a run. */
  private countTurns(kind: Turn, index: number): number {
    const first = Math.min(index, this.knownRuns) - OPENING_RUNS;
    const countAll = (round: readonly Turn[], turns: number): number =>
      Math.floor(turns / ROUND_LENGTH) * countIn(round, kind) + countIn(round.slice(0, turns % ROUND_LENGTH), kind);
    return countAll(ROUNDS.first, first) + countAll(ROUNDS.later, index - OPENING_RUNS - first);
  }
}

function countIn(turns: readonly Turn[], kind: Turn): number {
  return turns.filter((turn) => turn === kind).length;
}
