/** Counts the acknowledged writes that a read has returned. A history says nothing about the fate of the others. */
import type { HistoryValue, Operation } from "../history.ts";
import { logOperations } from "../kafka/kafka-history.ts";
import { scansAsReads } from "../linearizability/scans.ts";
import { leftBy } from "../registers.ts";
import { identityOf, isList, type Identity } from "../support/identity.ts";
import { microOperationsOf } from "../transactions/micro-operation.ts";

/** How many writes the store acknowledged, and how many of them a read returned. */
export interface ReadBack {
  readonly acknowledged: number;
  readonly count: number;
}

/** What a read of an object returns: its value, a list of its elements, or a map with the values of several keys. */
export type Contents = "value" | "elements" | "entries";

const READING: ReadonlySet<string> = new Set(["read", "get", "dequeue", "pop", "drain"]);
const WRITING: ReadonlySet<string> = new Set(["write", "put", "add", "enqueue", "push", "cas"]);

/** Functions whose equal values lie side by side. After any other, a read shows only the last write of a value. */
const QUEUING: ReadonlySet<string> = new Set(["enqueue", "push"]);

/** Follows the writes that no read has returned yet. */
class UnreadWrites {
  private acknowledged = 0;
  private count = 0;
  private readonly unread = new Map<Identity, Map<Identity, number>>();

  get result(): ReadBack {
    return { acknowledged: this.acknowledged, count: this.count };
  }

  write(key: Identity, value: HistoryValue, isQueued = false): void {
    const values = this.unread.get(key) ?? new Map<Identity, number>();
    const identity = identityOf(value);
    this.unread.set(key, values.set(identity, 1 + (isQueued ? (values.get(identity) ?? 0) : 0)));
    this.acknowledged++;
  }

  read(key: Identity, found: readonly HistoryValue[]): void {
    const values = this.unread.get(key);
    if (values === undefined) return;
    for (const identity of found.map(identityOf)) {
      const left = values.get(identity);
      if (left === undefined) continue;
      this.count++;
      if (left > 1) values.set(identity, left - 1);
      else values.delete(identity);
    }
    if (values.size === 0) this.unread.delete(key);
  }
}

/** Counts for a history whose reads return what was written. Returns undefined if a text is appended to. */
export function countReadBack(operations: readonly Operation[], contents: Contents): ReadBack | undefined {
  if (operations.some(({ f }) => f === "append")) return undefined;
  const done = scansAsReads(operations).filter(({ outcome }) => outcome === "ok");
  const writes = new UnreadWrites();
  /** For each list whose beginnings many reads share: how much of it has been read. */
  const followed = new Map<readonly HistoryValue[], number>();
  const write = (operation: Operation): void => {
    const { f, key = null } = operation;
    if (f === "txn" || (f === "write" && contents === "entries")) {
      for (const step of stepsOf(operation, operation.valueWithoutReads))
        if (step.f !== "read") writes.write(nameOf(operation, step.key), step.value);
    } else if (WRITING.has(f)) writes.write(key, leftBy(operation), QUEUING.has(f));
  };
  const read = (operation: Operation): void => {
    const { f, key = null } = operation;
    if (f === "txn" || (f === "read" && contents === "entries")) {
      const lists = contents === "elements" ? operation.listsRead : undefined;
      for (const [at, step] of stepsOf(operation, lists && operation.valueWithoutReads).entries()) {
        if (step.f !== "read") continue;
        const { whole, length = 0 } = lists?.[at] ?? {};
        const from = whole === undefined ? 0 : (followed.get(whole) ?? 0);
        if (whole !== undefined && length > from) followed.set(whole, length);
        writes.read(nameOf(operation, step.key), whole?.slice(from, length) ?? foundIn(step.value, contents));
      }
    } else if (f === "cas") writes.read(key, foundIn(operation.value, "elements").slice(0, 1));
    else if (READING.has(f)) writes.read(key, foundIn(operation.value, f === "drain" ? "elements" : contents));
  };
  // A read may return any write that began before the read ended.
  let next = 0;
  for (const operation of done.toSorted((a, b) => a.end - b.end)) {
    for (; (done[next]?.start ?? Infinity) < operation.end; next++) write(done[next] as Operation);
    read(operation);
  }
  return writes.result;
}

/** Counts for a log, in which each message is sent once. */
export function countPolled(operations: readonly Operation[]): ReadBack {
  const done = logOperations(operations).filter(({ operation }) => operation.outcome === "ok");
  const writes = new UnreadWrites();
  for (const { key, value } of done.flatMap(({ sent }) => sent)) writes.write(key, value);
  for (const { key, value } of done.flatMap(({ polled }) => polled)) writes.read(key, [value]);
  return writes.result;
}

function foundIn(value: HistoryValue | undefined, contents: Contents): readonly HistoryValue[] {
  if (contents !== "elements") return [value ?? null];
  return isList(value) ? value : [];
}

/** Returns the steps of a transaction, or of a read or write of {key: value}. */
function stepsOf(
  operation: Operation,
  value = operation.value,
): { f: string; key: HistoryValue; value: HistoryValue }[] {
  if (isList(value)) return microOperationsOf(operation, value);
  return Object.entries(value ?? {}).map(([key, held]) => ({ f: operation.f, key, value: held as HistoryValue }));
}

/** Names the key of a step. A map has its keys as text, and each key of a history has objects of its own. */
function nameOf({ key }: Operation, stepKey: HistoryValue): string {
  return `${key ?? ""}\u0000${String(identityOf(stepKey))}`;
}
