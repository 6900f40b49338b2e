/** Finds the moments of a run at which an acknowledged value had too few copies. Such a moment is no finding. */
import type { Duration } from "../../host/time.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import type { Copy } from "./copy-watch.ts";

/**
 * - `few`: at its acknowledgement, fewer than a majority of its copies would have survived the tolerated power losses.
 * - `dropped`: a node has given up a copy that was durable.
 * - `gap`: a node has values that were written later, but not this one.
 */
export const HINT_KINDS = ["dropped", "gap", "few"] as const;

export type HintKind = (typeof HINT_KINDS)[number];

export interface Hint {
  readonly kind: HintKind;
  /** True time. */
  readonly time: number;
  readonly write: RecordedOperation;
  /** The nodes that would keep the value. The one that has probably led the cluster comes last. */
  readonly holders: readonly string[];
  /** The nodes that a power loss would leave without the value. */
  readonly unsynced: readonly string[];
  /** The nodes that have no copy. */
  readonly lacking: readonly string[];
}

export interface WatchedRun {
  readonly copies: readonly Copy[];
  readonly operations: readonly RecordedOperation[];
  /** True time at which the faults ended. */
  readonly end: number;
  /** On how many nodes the design tolerates a power loss at once. */
  readonly powerLosses: number;
  readonly failover: Duration;
}

/** An acknowledged value, with the time in which no other change of its key can have replaced it. */
interface CurrentValue {
  readonly write: RecordedOperation;
  readonly copies: readonly Copy[];
  readonly from: number;
  readonly until: number;
}

/** Values may overtake each other for a short time on their way to a disk. */
const GAPS_PER_FAILOVER = 20;

export class HintFinder {
  private readonly run: WatchedRun;
  private readonly stores: readonly string[];
  private readonly values: readonly CurrentValue[];

  constructor(run: WatchedRun) {
    const copies = groupBy(withoutCutEntries(run.copies), ({ label }) => label);
    const changes = run.operations.filter(({ readOnly, outcome }) => !readOnly && outcome !== "fail");
    const ofKey = groupBy(changes, ({ key }) => key);
    this.run = run;
    this.stores = [...new Set(run.copies.map(({ node }) => node))];
    this.values = changes.flatMap((write) => {
      const own = copies.get(labelOf(write));
      if (write.outcome !== "ok" || own === undefined) return [];
      const rivals = (ofKey.get(write.key) ?? []).filter((other) => other !== write && other.completed > write.invoked);
      const until = rivals.reduce((first, { invoked }) => Math.min(first, invoked), run.end);
      return { write, copies: own, from: write.completed, until };
    });
  }

  /** Returns the most promising hint of each kind that the run has. */
  findBest(): Hint[] {
    const hints = this.values.flatMap((value) => (value.from < value.until ? this.listHints(value) : []));
    const best = hints
      .filter(({ holders }) => holders.length > 0)
      .sort((a, b) => a.holders.length - b.holders.length || b.lasts - a.lasts);
    return HINT_KINDS.flatMap((kind) => best.find((hint) => hint.kind === kind) ?? []);
  }

  private listHints(value: CurrentValue): (Hint & { readonly lasts: Duration })[] {
    const { from, until, copies } = value;
    const findNext = (node: string, time: number): number =>
      Math.min(until, copies.find((copy) => copy.node === node && copy.written > time)?.written ?? Infinity);
    const hints = [];
    const atAnswer = this.describe("few", value, from);
    if (2 * atAnswer.holders.length <= this.stores.length) {
      const repaired = copies.filter(({ node, synced }) => !atAnswer.holders.includes(node) && synced > from);
      hints.push({ ...atAnswer, lasts: Math.min(until, ...repaired.map(({ synced }) => synced)) - from });
    }
    for (const node of this.stores) {
      const own = copies.filter((copy) => copy.node === node);
      const dropped = own.find(
        ({ synced, destroyed }) =>
          synced < destroyed && destroyed < until && !own.some((other) => isIntact(other, destroyed)),
      );
      const begins = Math.max(from, dropped?.destroyed ?? this.findOvertaking(value, node));
      const lasts = findNext(node, begins) - begins;
      const isShort = dropped === undefined && lasts < this.run.failover / GAPS_PER_FAILOVER;
      if (begins >= until || isShort || own.some((copy) => isIntact(copy, begins))) continue;
      // Just before its repair, the cluster is most likely to count on the node already.
      const time = begins + (lasts < this.run.failover ? lasts - 1 : Math.floor(this.run.failover / 2));
      hints.push({ ...this.describe(dropped === undefined ? "gap" : "dropped", value, time), lasts });
    }
    return hints;
  }

  /** Returns the time at which a node first stored a value that was written after this one had been acknowledged. */
  private findOvertaking({ from, copies }: CurrentValue, node: string): number {
    if (copies.some((copy) => copy.node === node && isIntact(copy, from))) return Infinity;
    const later = this.values.flatMap((other) => (other.write.invoked > from ? other.copies : []));
    return later.reduce((first, copy) => (copy.node === node ? Math.min(first, copy.written) : first), Infinity);
  }

  private describe(kind: HintKind, { write, copies }: CurrentValue, time: number): Hint {
    const intact = copies.filter((copy) => isIntact(copy, time));
    // A leader mostly stores a value before all others.
    const leader = this.values.findLast((value) => value.from <= time)?.copies[0]?.node;
    const having = this.stores
      .filter((node) => intact.some((copy) => copy.node === node))
      .sort((a, b) => Number(a === leader) - Number(b === leader));
    const unsynced = having
      .filter((node) => !intact.some((copy) => copy.node === node && copy.synced <= time))
      .slice(0, this.run.powerLosses);
    const holders = having.filter((node) => !unsynced.includes(node));
    return { kind, time, write, holders, unsynced, lacking: this.stores.filter((node) => !having.includes(node)) };
  }
}

function labelOf({ op, input }: RecordedOperation): unknown {
  if (op === "cas") return (input as readonly unknown[])[1];
  return op === "write" ? input : undefined;
}

function isIntact({ written, destroyed }: Copy, time: number): boolean {
  return written <= time && time < destroyed;
}

/**
 * A follower's log that gets an entry again has usually given up that entry and all after it, although their bytes stay.
 * That does not hold if the node that first stored the entry has repeated it too, as after a client's retry.
 */
function withoutCutEntries(all: readonly Copy[]): Copy[] {
  const copies = all.map((copy) => ({ ...copy }));
  const ofLabel = groupBy(copies, ({ label }) => label);
  for (const inFile of groupBy(copies, ({ file }) => file).values())
    for (const [place, again] of inFile.entries()) {
      const [first, ...others] = ofLabel.get(again.label) ?? [];
      if (others.some(({ file }) => file === first?.file)) continue;
      const earlier = inFile.findLastIndex((copy) => copy.label === again.label && copy.written < again.written);
      for (const copy of earlier < 0 ? [] : inFile.slice(earlier, place))
        if (copy.written < again.written) copy.destroyed = Math.min(copy.destroyed, again.written);
    }
  return copies;
}

function groupBy<Element>(elements: readonly Element[], keyOf: (element: Element) => unknown): Map<unknown, Element[]> {
  const groups = new Map<unknown, Element[]>();
  for (const element of elements) {
    const group = groups.get(keyOf(element));
    if (group === undefined) groups.set(keyOf(element), [element]);
    else group.push(element);
  }
  return groups;
}
