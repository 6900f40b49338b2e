/**
 * Finds transactions that see only a part of another one. If the read that misses a change comes after the read that
 * sees one, the observed transaction vanishes: "OTV" (Bailis et al., "Highly Available Transactions", 2014). In the other
 * order, it is a "fractured-read" (Bailis et al., "Scalable Atomic Visibility with RAMP Transactions", 2014).
 */
import type { CycleStep } from "../cycle.ts";
import type { HistoryValue, Operation } from "../history.ts";
import { describeValue } from "../support/describe-value.ts";
import type { ViolationLog } from "../support/violation-log.ts";
import type { Violation } from "../verdict.ts";
import type { Anomaly } from "./consistency-model.ts";
import type { ListAppendHistory } from "./list-append-history.ts";
import type { RegisterHistory, RegisterStep, Version } from "./register-history.ts";
import { elementsOf, type ReadList } from "./step-table.ts";
import type { VersionOrder } from "./version-order.ts";
import { required } from "../support/lookup.ts";

/** An element of a list, or a version of a register. */
interface Change {
  readonly key: number;
  readonly value: HistoryValue;
  readonly writer: number;
}

interface Read {
  readonly key: number;
  /** Returns the changes whose effects it shows. */
  readonly listSeen: () => readonly Change[];
  /** Returns a change of a transaction that it has certainly missed. */
  readonly findMissed: (writer: number) => Change | undefined;
}

/** What a history of lists and one of registers have in common. */
interface ReadHistory {
  readonly transactions: readonly Operation[];
  readonly keys: readonly HistoryValue[];
  /** Returns the reads of a committed transaction, in their order. */
  readonly readsOf: (transaction: number) => readonly Read[];
  /** Returns the keys that a transaction has changed. */
  readonly keysOf: (transaction: number) => readonly number[];
}

interface PartialView {
  readonly kind: "OTV" | "fractured-read";
  readonly seen: Change;
  readonly missed: Change;
}

/** Both anomalies are cycles with one anti-dependency, so a model that forbids all of those has found them already. */
export function needsPartialViews(forbidden: ReadonlySet<Anomaly>): boolean {
  return forbidden.has("OTV") && !forbidden.has("G-single");
}

/** A read of a list shows every transaction that has an element in it. */
export function findPartialListViews(
  { transactions, keys, steps, elements }: ListAppendHistory,
  { places }: VersionOrder,
  forbidden: ReadonlySet<Anomaly>,
  log: ViolationLog,
): void {
  const appendsOf = (writer: number) => steps.of(writer).filter(({ f }) => f === "append");
  const toRead = (key: number, list: ReadList): Read => {
    const has = (element: number): boolean => {
      const place = places[element] as number;
      return (place < list.length && list.whole[place] === element) || elementsOf(list).includes(element);
    };
    return {
      key,
      listSeen: () => elementsOf(list).flatMap((element) => elements.at(element) ?? []),
      findMissed(writer) {
        const missed = appendsOf(writer).find((step) => step.key === key && !has(step.element));
        return missed && elements.get(missed.element);
      },
    };
  };
  const history: ReadHistory = {
    transactions,
    keys,
    readsOf: (reader) => steps.of(reader).flatMap(({ key, list }) => (list === undefined ? [] : toRead(key, list))),
    keysOf: (writer) => appendsOf(writer).map(({ key }) => key),
  };
  findPartialViews(history, forbidden, log);
}

/** A read of a register has certainly missed a write if it returned the initial value, or one that the writer had read before. */
export function findPartialRegisterViews(
  { transactions, keys, steps, versions }: RegisterHistory,
  forbidden: ReadonlySet<Anomaly>,
  log: ViolationLog,
): void {
  const stepsOf = (transaction: number, f: RegisterStep["f"]): RegisterStep[] =>
    (steps[transaction] ?? []).filter((step) => step.f === f && step.version !== -1);
  const toRead = ({ key, version }: RegisterStep): Read => {
    const found = versions[version] as Version;
    return {
      key,
      listSeen: () => [found],
      findMissed(writer) {
        const own = steps[writer] ?? [];
        const place = own.findLastIndex((step) => step.f === "write" && step.key === key);
        const wasRead = found.writer !== writer && own.some((step, at) => at < place && step.version === version);
        return found.initial || wasRead ? versions[required(own[place], "the write of a key").version] : undefined;
      },
    };
  };
  const history: ReadHistory = {
    transactions,
    keys,
    readsOf: (reader) => stepsOf(reader, "read").map(toRead),
    keysOf: (writer) => stepsOf(writer, "write").map(({ key }) => key),
  };
  findPartialViews(history, forbidden, log);
}

/** Reports at most one anomaly for each reader. */
function findPartialViews(history: ReadHistory, forbidden: ReadonlySet<Anomaly>, log: ViolationLog): void {
  history.transactions.forEach((reader, number) => {
    if (reader.outcome !== "ok") return;
    const views = listPartialViews(history, number);
    const view = views.find(({ kind }) => kind === "OTV") ?? views.find(({ kind }) => forbidden.has(kind));
    if (view !== undefined) log.add(view.kind, () => explainView(view, reader, history));
  });
}

function listPartialViews({ transactions, readsOf, keysOf }: ReadHistory, reader: number): PartialView[] {
  const reads = readsOf(reader);
  if (reads.length < 2) return [];
  const placesByKey = new Map<number, number[]>();
  for (const [place, { key }] of reads.entries()) placesByKey.set(key, [...(placesByKey.get(key) ?? []), place]);
  const known = new Set([reader, -1]);
  const views: PartialView[] = [];
  for (const [seenAt, read] of reads.entries()) {
    for (const seen of read.listSeen()) {
      // A read of a failed transaction's change is "G1a".
      if (known.has(seen.writer) || transactions[seen.writer]?.outcome === "fail") continue;
      known.add(seen.writer);
      for (const place of keysOf(seen.writer).flatMap((key) => placesByKey.get(key) ?? [])) {
        const other = reads[place] as Read;
        // An earlier read of the same key that differs is "internal".
        const missed = place > seenAt || other.key !== read.key ? other.findMissed(seen.writer) : undefined;
        if (missed !== undefined) views.push({ kind: place > seenAt ? "OTV" : "fractured-read", seen, missed });
      }
    }
  }
  return views;
}

function explainView(
  { kind, seen, missed }: PartialView,
  reader: Operation,
  { transactions, keys }: ReadHistory,
): Omit<Violation, "kind"> {
  const writer = transactions[seen.writer] as Operation;
  const describe = ({ key, value }: Change) => ({ key: describeValue(keys[key]), value: describeValue(value) });
  const stepOf = (relation: "wr" | "rw", from: number, to: number, change: Change): CycleStep => {
    const params = { from, to, ...describe(change) };
    return { from, to, relation, key: params.key, message: { id: `step-${relation}`, params } };
  };
  const params = {
    transaction: reader.index,
    process: reader.process,
    time: reader.invoked,
    other: writer.index,
    seen: describe(seen).value,
    seenKey: describe(seen).key,
    ...describe(missed),
  };
  return {
    operations: [reader.index, writer.index],
    message: { id: `anomaly-${kind}`, params },
    cycle: [stepOf("wr", writer.index, reader.index, seen), stepOf("rw", reader.index, writer.index, missed)],
  };
}
