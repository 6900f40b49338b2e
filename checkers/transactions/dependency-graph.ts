import type { Relation } from "../cycle.ts";
import { linkedGraph, type Digraph, type GraphSink } from "../graph/digraph.ts";
import type { Operation } from "../history.ts";
import type { ElementTable } from "./element-table.ts";
import type { ListAppendHistory } from "./list-append-history.ts";
import { linkRealTime } from "./real-time.ts";
import type { ReadList } from "./step-table.ts";
import type { VersionOrder } from "./version-order.ts";
import { required } from "../support/lookup.ts";

/** Edge labels, one bit each. */
export const WW = 1;
export const WR = 2;
export const RW = 4;
export const PROCESS = 8;
export const REAL_TIME = 16;
/** Marks an edge that leaves an auxiliary node and continues the edge before it. */
export const JOINT = 32;
/** Like WW and RW, for an order of versions that follows only from the order of processes or from real time. */
export const WW_IN_TIME = 64;
export const RW_IN_TIME = 128;

const RELATIONS: ReadonlyMap<number, Relation> = new Map([
  [WW, "ww"],
  [WR, "wr"],
  [RW, "rw"],
  [PROCESS, "process"],
  [REAL_TIME, "realtime"],
  [WW_IN_TIME, "ww"],
  [RW_IN_TIME, "rw"],
]);

export function relationOf(label: number): Relation {
  return required(RELATIONS.get(label), "the relation of a step in a cycle");
}

/**
 * The dependencies between committed transactions. The first nodes are the transactions, by number. Nodes from
 * `transactions` on are auxiliary: they connect two transactions and keep the number of edges linear. The note of a
 * data dependency is the element that proves it: the one appended, read or missed.
 */
export interface DependencyGraph {
  readonly graph: Digraph;
  readonly transactions: number;
  /** The order from which edges with the label WW_IN_TIME or RW_IN_TIME follow. */
  readonly versionsFrom?: "-process" | "-realtime" | undefined;
}

/** The orders to add to the data dependencies. */
export interface OrderOptions {
  readonly process: boolean;
  readonly realTime: boolean;
}

/**
 * Builds the direct serialization graph of a history (Adya, section 3.1.3), optionally with process order and real
 * time.
 */
export function dependencyGraph(
  history: ListAppendHistory,
  order: VersionOrder,
  { process, realTime }: OrderOptions,
): DependencyGraph {
  const { transactions } = history;
  const unread = unreadAppends(history, order);
  const graph = linkedGraph(transactions.length, (sink) => {
    linkVersions(sink, history, order, unread);
    linkReads(sink, history, order, unread);
    if (process) linkProcesses(sink, transactions, (number) => order.happened(number));
    if (realTime) linkRealTime(sink, transactions, (number) => order.happened(number), REAL_TIME);
  });
  return { graph, transactions: transactions.length };
}

/**
 * Returns, for each key, the elements that committed transactions appended but no read returned. They follow every
 * element that was read.
 */
function unreadAppends({ keys, elements }: ListAppendHistory, { places, happened }: VersionOrder): number[][] {
  const unread: number[][] = keys.map(() => []);
  for (let element = 0; element < elements.length; element++) {
    const writer = elements.writers.at(element);
    if (writer !== -1 && places[element] === -1 && happened(writer)) unread[elements.keys.at(element)]?.push(element);
  }
  return unread;
}

function linkVersions(
  builder: GraphSink,
  { elements }: ListAppendHistory,
  order: VersionOrder,
  unread: readonly (readonly number[])[],
): void {
  const writerOf = (element: number): number => elements.writers.at(element);
  order.orders.forEach((versions, key) => {
    for (let at = 1; at < versions.length; at++) {
      const [previous, next] = [versions[at - 1] as number, versions[at] as number];
      if (writerOf(previous) !== writerOf(next)) builder.addEdge(writerOf(previous), writerOf(next), WW, next);
    }
    const last = versions[versions.length - 1];
    if (last === undefined) return;
    for (const element of unread[key] ?? []) {
      if (writerOf(last) !== writerOf(element)) builder.addEdge(writerOf(last), writerOf(element), WW, element);
    }
  });
}

function linkReads(
  builder: GraphSink,
  history: ListAppendHistory,
  order: VersionOrder,
  unread: readonly (readonly number[])[],
): void {
  const { transactions, steps, elements, keys } = history;
  // For each key: the transactions that read the last known version, without duplicates.
  const lastReaders: number[][] = keys.map(() => []);
  transactions.forEach((_, reader) => {
    for (const { key, list } of steps.of(reader)) {
      if (list === undefined) continue;
      const last = lastVersion(list, history);
      const place = last === -1 ? -1 : (order.places[last] as number);
      if (last !== -1) {
        const writer = elements.writers.at(last);
        if (writer !== reader) builder.addEdge(writer, reader, WR, last);
        // If a list contradicts the order of the longest one, the element it missed is unknown.
        if (place === -1) continue;
      }
      const versions = order.orders[key] ?? [];
      const missed = versions[place + 1];
      if (missed === undefined) {
        const readers = lastReaders[key] as number[];
        if (readers[readers.length - 1] !== reader) readers.push(reader);
      } else {
        const writer = elements.writers.at(missed);
        if (writer !== reader) builder.addEdge(reader, writer, RW, missed);
      }
    }
  });
  unread.forEach((missed, key) => {
    linkMissedByAll(builder, lastReaders[key] ?? [], firstOfEach(missed, elements));
  });
}

/** Returns the last element of a list that was appended by a transaction that did not fail, or -1. */
function lastVersion({ whole, length }: ReadList, { failed, elements }: ListAppendHistory): number {
  for (let at = length - 1; at >= 0; at--) {
    const writer = elements.writers.at(whole[at] as number);
    if (writer !== -1 && failed[writer] !== 1) return whole[at] as number;
  }
  return -1;
}

/** An element that readers missed, and the transaction that appended it. */
export interface Missed {
  readonly element: number;
  readonly writer: number;
}

function firstOfEach(unread: readonly number[], elements: ElementTable): Missed[] {
  const first = new Map<number, Missed>();
  for (const element of unread) {
    const writer = elements.writers.at(element);
    if (!first.has(writer)) first.set(writer, { element, writer });
  }
  return [...first.values()];
}

/** Adds an anti-dependency from each reader to each writer other than itself. */
export function linkMissedByAll(builder: GraphSink, readers: readonly number[], missed: readonly Missed[]): void {
  if (readers.length * missed.length <= 8 * (readers.length + missed.length)) {
    for (const reader of readers) {
      for (const { element, writer } of missed) if (writer !== reader) builder.addEdge(reader, writer, RW, element);
    }
    return;
  }
  // Instead of one edge per pair, use two chains of auxiliary nodes: up[i] leads to the writers up to i, and down[i] to
  // those from i on. A reader that is also a writer can then reach all writers but itself.
  const up = missed.map(() => builder.addNode());
  const down = missed.map(() => builder.addNode());
  missed.forEach(({ element, writer }, at) => {
    for (const node of [up[at], down[at]] as number[]) builder.addEdge(node, writer, JOINT, element);
    if (at > 0) builder.addEdge(up[at] as number, up[at - 1] as number, JOINT, -1);
    if (at > 0) builder.addEdge(down[at - 1] as number, down[at] as number, JOINT, -1);
  });
  const places = new Map(missed.map(({ writer }, at) => [writer, at]));
  for (const reader of readers) {
    // A reader that is none of the writers stands before the first, and so reaches them all.
    const own = places.get(reader) ?? -1;
    const [before, after] = [up[own - 1], down[own + 1]];
    if (before !== undefined) builder.addEdge(reader, before, RW, -1);
    if (after !== undefined) builder.addEdge(reader, after, RW, -1);
  }
}

/** Adds an edge between successive transactions of each process. */
export function linkProcesses(
  builder: GraphSink,
  transactions: readonly Operation[],
  happened: (number: number) => boolean,
): void {
  const last = new Map<number, number>();
  transactions.forEach(({ process, outcome }, number) => {
    if (!happened(number)) return;
    const previous = last.get(process);
    if (previous !== undefined) builder.addEdge(previous, number, PROCESS, -1);
    // A transaction with outcome info may take effect after later ones of its process.
    if (outcome === "ok") last.set(process, number);
  });
}
