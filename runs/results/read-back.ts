import type { RecordedOperation } from "../clients/operation-log.ts";
import { accessesOf } from "../plans/operation-table.ts";

/** How many writes of clients were acknowledged, and how many of those a read has seen. */
export interface WriteCount {
  readonly acknowledged: number;
  readonly readBack: number;
}

/**
 * Counts the writes that were read back. A register's value must have been returned. A counter, an account, a set or a
 * list keeps every change, so any later read of its key counts. Deletes and a user's own operations are left out,
 * because no answer tells which of them it has seen.
 */
export function countWrites(operations: readonly RecordedOperation[]): WriteCount {
  const succeeded = operations.filter(({ outcome, op }) => outcome === "ok" && op !== "custom" && op !== "delete");
  const accesses = succeeded.map((operation) => ({ operation, all: accessesOf(operation) }));
  const reads = new Map<string, { last: number; readonly values: Set<unknown> }>();
  for (const { operation, all } of accesses) {
    for (const { key, value } of all.filter(({ does }) => does === "reads")) {
      const known = reads.get(key) ?? { last: 0, values: new Set() };
      known.last = operation.start;
      known.values.add(value);
      reads.set(key, known);
    }
  }
  const writes = accesses.filter(({ operation }) => operation.by === "client" && !operation.readOnly);
  const seen = writes.filter(({ operation, all }) =>
    all.some(({ key, does, value }) => {
      const read = does === "reads" ? undefined : reads.get(key);
      return read !== undefined && (does === "sets" ? read.values.has(value) : read.last > operation.end);
    }),
  );
  return { acknowledged: writes.length, readBack: seen.length };
}
