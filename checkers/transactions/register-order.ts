import { partitionPoint } from "../../host/partition-point.ts";
import { DigraphBuilder } from "../graph/digraph.ts";
import type { Operation } from "../history.ts";
import {
  linkMissedByAll,
  linkProcesses,
  REAL_TIME,
  RW_IN_TIME,
  WR,
  WW,
  WW_IN_TIME,
  type DependencyGraph,
  type Missed,
  type OrderOptions,
} from "./dependency-graph.ts";
import { linkRealTime } from "./real-time.ts";
import type { RegisterHistory, Version } from "./register-history.ts";
import { itemAt, required } from "../support/lookup.ts";

/**
 * The maximum number of versions that may directly precede another one in real time. There are as many as transactions
 * that wrote the same key at once. Leaving out the oldest of them can only hide an anomaly, never invent one.
 */
const MAX_PRECEDING = 100;

/** The transactions that wrote or read each version, and their order. */
export class RegisterOrder {
  private readonly history: RegisterHistory;
  /** For each version: the transactions that read it, without its writer. */
  private readonly readers: number[][];
  /** For each transaction: the versions that it left behind. */
  private readonly left: readonly (readonly number[])[];

  constructor(history: RegisterHistory) {
    this.history = history;
    const { transactions, steps, versions } = history;
    this.readers = versions.map(() => []);
    const seen = new Uint8Array(transactions.length);
    steps.forEach((some, reader) => {
      for (const { f, version } of some) {
        const writer = versions[version]?.writer;
        if (f !== "read" || writer === undefined || writer === reader) continue;
        if (writer !== -1) seen[writer] = 1;
        const readers = this.readers[version] as number[];
        if (readers[readers.length - 1] !== reader) readers.push(reader);
      }
    });
    this.happened = (number) => {
      const outcome = transactions[number]?.outcome;
      return outcome === "ok" || (outcome === "info" && seen[number] === 1);
    };
    this.left = steps.map((some, writer) =>
      this.happened(writer)
        ? some
            .filter(({ f, version }) => f === "write" && versions[version]?.intermediate === false)
            .map(({ version }) => version)
        : [],
    );
  }

  /** Returns whether a transaction took effect: it completed as ok, or another one read what it wrote. */
  readonly happened: (transaction: number) => boolean;

  /**
   * Builds the direct serialization graph, as far as the order of versions is known:
   *
   * - The initial value comes first.
   * - A transaction that reads a value and writes another one to the same key puts the new one after the old. Otherwise
   *   it would have read what had already replaced its own write, which every model from read committed on forbids.
   * - If the model respects the order of processes or real time, a value that was seen or written before another one
   *   was seen or written comes first. Otherwise a later transaction would have missed an earlier one, which only a
   *   model with `freshReads` forbids.
   */
  graph(
    { process, realTime }: OrderOptions,
    { readCommitted, freshReads }: Readonly<Record<"readCommitted" | "freshReads", boolean>>,
  ): DependencyGraph {
    const { transactions, versions } = this.history;
    const builder = new DigraphBuilder(transactions.length);
    versions.forEach((version, number) => {
      if (version.writer === -1 || version.intermediate || !this.happened(version.writer)) return;
      for (const reader of this.readers[number] as number[]) builder.addEdge(version.writer, reader, WR, number);
    });
    this.linkInitial(builder);
    if (readCommitted) this.linkReplaced(builder);
    if (process) linkProcesses(builder, transactions, this.happened);
    if (realTime) linkRealTime(builder, transactions, this.happened, REAL_TIME);
    if (freshReads && realTime) this.linkInRealTime(builder);
    else if (freshReads && process) this.linkWithinProcesses(builder);
    return {
      graph: builder.build(),
      transactions: transactions.length,
      versionsFrom: realTime ? "-realtime" : process ? "-process" : undefined,
    };
  }

  /** Returns the transactions that wrote or read a version. */
  touching(version: number): readonly Operation[] {
    const { versions, transactions } = this.history;
    const writer = itemAt(transactions, versions[version]?.writer);
    const readers = (this.readers[version] ?? []).map((reader) => transactions[reader] as Operation);
    return writer === undefined ? readers : [writer, ...readers];
  }

  /** Adds an anti-dependency from each reader of an initial value to each writer of the same key. */
  private linkInitial(builder: DigraphBuilder): void {
    const { versions, keys } = this.history;
    const written: Missed[][] = keys.map(() => []);
    this.left.forEach((some, writer) => {
      for (const element of some) {
        const { key } = required(versions[element], "a version that was written");
        (written[key] as Missed[]).push({ element, writer });
      }
    });
    versions.forEach(({ initial, key }, number) => {
      if (initial) linkMissedByAll(builder, this.readers[number] as number[], written[key] as Missed[]);
    });
  }

  private linkReplaced(builder: DigraphBuilder): void {
    const { versions, steps } = this.history;
    const replacing = new Map<number, Missed[]>();
    this.left.forEach((some, writer) => {
      for (const element of some) {
        const key = versions[element]?.key;
        const replaced = new Set<number>();
        for (const { f, key: other, version } of steps[writer] ?? []) {
          if (f !== "read" || other !== key || replaced.has(version)) continue;
          replaced.add(version);
          const old = versions[version];
          if (old === undefined || old.initial || !this.isInstalled(old) || old.writer === writer) continue;
          builder.addEdge(old.writer, writer, WW, element);
          const missed = replacing.get(version);
          if (missed === undefined) replacing.set(version, [{ element, writer }]);
          else missed.push({ element, writer });
        }
      }
    });
    for (const [version, missed] of replacing) {
      linkMissedByAll(builder, this.readers[version] as number[], missed);
    }
  }

  private isInstalled({ writer, intermediate }: Version): boolean {
    return writer !== -1 && !intermediate && this.happened(writer);
  }

  private linkWithinProcesses(builder: DigraphBuilder): void {
    const { transactions, steps, versions } = this.history;
    // For each process and key: the versions that the process saw or wrote, in order.
    const passed = new Map<string, Set<number>>();
    transactions.forEach(({ process, outcome }, number) => {
      if (!this.happened(number)) return;
      const touched = new Map<number, { first: number; last: number }>();
      for (const { key, version } of steps[number] ?? []) {
        const found = versions[version];
        if (found === undefined || found.initial || !this.isInstalled(found)) continue;
        const known = touched.get(key);
        if (known === undefined) touched.set(key, { first: version, last: version });
        else known.last = version;
      }
      for (const [key, { first, last: final }] of touched) {
        const name = `${process} ${key}`;
        const versionsBefore = passed.get(name) ?? new Set();
        passed.set(name, versionsBefore);
        const previous = [...versionsBefore].at(-1);
        // A process that sees an old version again missed the newer one. This does not make the old one newer.
        if (previous !== undefined && !versionsBefore.has(first)) this.linkInTime(builder, previous, first);
        // A transaction with outcome info may take effect after later ones of its process.
        if (outcome === "ok") versionsBefore.add(final);
      }
    });
  }

  /**
   * Orders the versions of each key in real time. A version precedes another one if one of its transactions completed
   * before one of the other's was invoked. Only direct predecessors are linked: those that precede no predecessor. If
   * two versions precede each other, the one that was complete first counts as older, and the other reads as stale.
   */
  private linkInRealTime(builder: DigraphBuilder): void {
    const { transactions, versions, keys } = this.history;
    const installed: number[][] = keys.map(() => []);
    const done = new Float64Array(versions.length).fill(Infinity);
    const begun = new Float64Array(versions.length).fill(-Infinity);
    versions.forEach((version, number) => {
      if (!this.isInstalled(version)) return;
      installed[version.key]?.push(number);
      for (const accessor of [version.writer, ...(this.readers[number] as number[])]) {
        const { start, end } = transactions[accessor] as Operation;
        if (end < (done[number] as number)) done[number] = end;
        if (start > (begun[number] as number)) begun[number] = start;
      }
    });
    for (const some of installed) {
      const byEnd = some.sort((a, b) => (done[a] as number) - (done[b] as number));
      // For each length of a prefix of `byEnd`: the two versions in it that were touched last.
      const latest: (readonly [number, number])[] = [[-1, -1]];
      for (const version of byEnd) {
        const [first, second] = latest[latest.length - 1] as readonly [number, number];
        const later = (other: number): boolean => other === -1 || (begun[version] as number) > (begun[other] as number);
        latest.push(later(first) ? [version, first] : later(second) ? [first, version] : [first, second]);
      }
      const ends = byEnd.map((version) => done[version] as number);
      for (const version of byEnd) {
        const before = countBelow(ends, begun[version] as number);
        const [first, second] = latest[before] as readonly [number, number];
        const closest = first === version ? second : first;
        if (closest === -1) continue;
        const link = (other: number): void => {
          const [own, its] = [done[version] as number, done[other] as number];
          const both = own < (begun[other] as number);
          if (!both || its < own) this.linkInTime(builder, other, version);
        };
        link(closest);
        const from = Math.max(countBelow(ends, begun[closest] as number), before - MAX_PRECEDING);
        for (let at = from; at < before; at++) {
          const other = byEnd[at] as number;
          if (other !== closest && other !== version) link(other);
        }
      }
    }
  }

  /** Adds the dependencies that follow if one version precedes another one of the same key in time. */
  private linkInTime(builder: DigraphBuilder, earlier: number, later: number): void {
    const { versions } = this.history;
    const [from, to] = [versions[earlier]?.writer as number, versions[later]?.writer as number];
    if (from !== to) builder.addEdge(from, to, WW_IN_TIME, later);
    for (const reader of this.readers[earlier] as number[]) {
      if (reader !== to) builder.addEdge(reader, to, RW_IN_TIME, later);
    }
  }
}

/** Returns how many of these ascending numbers are less than a bound. */
function countBelow(sorted: readonly number[], bound: number): number {
  return partitionPoint(sorted, (number) => number < bound);
}
