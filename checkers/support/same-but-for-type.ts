import { entryOfValue, HistoryError, type HistoryValue, type Operation } from "../history.ts";
import { isList, type Identity } from "./identity.ts";
import { isAnswer, isChange, leftBy, registersOf } from "../registers.ts";
import { msg } from "../../host/text/translatable.ts";

/** Returns the number that a text stands for, or the text of a number; undefined if there is no such value. */
export function baselineOf(value: HistoryValue | undefined): string | number | undefined {
  if (typeof value === "number") return String(value);
  return typeof value === "string" && String(Number(value)) === value ? Number(value) : undefined;
}

/** Returns whether two values have the same text but different types, such as 3 and "3". */
export function sameButForType(a: HistoryValue, b: HistoryValue): boolean {
  if (a === null || b === null || typeof a === "object" || typeof b === "object") return false;
  return typeof a !== typeof b && String(a) === String(b);
}

/**
 * Rejects transactions whose keys have the same text but different types, such as 3 and "3". They would count as two
 * keys, and reads of one would not be compared with writes to the other.
 *
 * @throws HistoryError for the first transaction with the second of them
 */
export function refuseSimilarKeys(transactions: readonly Operation[]): void {
  const keys = new Set<string | number>();
  for (const transaction of transactions) {
    const value = transaction.valueWithoutReads ?? transaction.value;
    if (!isList(value)) continue;
    for (const step of value) {
      const key = isList(step) ? step[1] : undefined;
      if ((typeof key !== "string" && typeof key !== "number") || keys.has(key)) continue;
      keys.add(key);
      const other = baselineOf(key);
      if (other === undefined || !keys.has(other)) continue;
      throw new HistoryError(
        entryOfValue(transaction),
        msg`the transaction has the key ${JSON.stringify(key)}, and others have ${JSON.stringify(other)}: are they one key?`,
      );
    }
  }
}

/**
 * Rejects a read of "1" if 1 was written: the store or the recorder changed the type, which says nothing about order.
 *
 * @throws HistoryError for the read
 */
export function refuseOtherType(read: Operation, value: Identity, written: Pick<ReadonlySet<Identity>, "has">): void {
  const other = written.has(value) ? undefined : baselineOf(value);
  if (other !== undefined && written.has(other)) throw otherType(read, value, other);
}

/**
 * Rejects a history of registers in which a number was written and read back as text, or the other way round. Checkers
 * that ignore reads of unknown values would call it valid.
 *
 * @throws HistoryError for the read
 */
export function refuseOtherTypes(operations: readonly Operation[]): void {
  for (const same of registersOf(operations).values()) {
    const written = new Map<string, Set<HistoryValue>>();
    for (const change of same) {
      const value = isChange(change) ? leftBy(change) : null;
      if (value === null || typeof value === "object") continue;
      const values = written.get(String(value));
      if (values === undefined) written.set(String(value), new Set([value]));
      else values.add(value);
    }
    for (const read of same) {
      const value = isAnswer(read) ? (read.value ?? null) : null;
      if (value === null || typeof value === "object") continue;
      const values = written.get(String(value));
      if (values === undefined || values.has(value)) continue;
      const [other = null] = values;
      throw otherType(read, value, other);
    }
  }
}

function otherType({ end }: Operation, value: HistoryValue, written: HistoryValue): HistoryError {
  return new HistoryError(
    end,
    msg`the read returned ${JSON.stringify(value)}, but ${JSON.stringify(written)} was written: write and read values of one type`,
  );
}
