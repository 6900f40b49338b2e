/**
 * Compares each read with the changes around it, without a search. A flaw that is found here is certain: operations
 * that overlap, and changes of unknown outcome, always count in the read's favour.
 */

import type { HistoryValue, Operation } from "../../../checkers/history.ts";
import { identityOf, isList, type Identity } from "../../../checkers/support/identity.ts";
import { registerFlaws, type ReadFlaw } from "../../../checkers/register-flaws.ts";
import { registersOf } from "../../../checkers/registers.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import { accessesOf } from "../../plans/operation-table.ts";

/**
 * Finds the flaws of all reads. A read of several keys may have one for each.
 *
 * @param registers the register history of the operations
 */
export function readFlaws(operations: readonly RecordedOperation[], registers: readonly Operation[]): ReadFlaw[] {
  const collections = new Map<string, Access[]>();
  const sums = new Map<string, Access[]>();
  for (const operation of operations) {
    const { workload, outcome, readOnly } = operation;
    if (workload === "register" || outcome === "fail" || (readOnly && outcome !== "ok")) continue;
    for (const { space, key, does, value } of accessesOf(operation)) {
      const byKey = space === "set" || space === "list" ? collections : sums;
      const accesses = byKey.get(key) ?? [];
      byKey.set(key, accesses);
      accesses.push({ operation, isRead: does === "reads", value });
    }
  }
  return [
    ...[...registersOf(registers)].flatMap(([key, register]) => registerFlaws(key, register)),
    ...[...collections].flatMap(([key, accesses]) => collectionFlaws(key, accesses)),
    ...[...sums].flatMap(([key, accesses]) => sumFlaws(key, accesses)),
  ];
}

/** What an operation read from one key, or added to it. */
interface Access {
  readonly operation: Operation;
  readonly isRead: boolean;
  readonly value: HistoryValue;
}

/** A set or a list must have every element that was known before the read began, and only such as were added. */
function collectionFlaws(key: string, accesses: readonly Access[]): ReadFlaw[] {
  const elements = new Map<Identity, { value: HistoryValue; change: Operation; by: Operation }>();
  for (const { operation, isRead, value } of accesses) {
    if (isRead) continue;
    const element = elements.get(identityOf(value));
    if (element === undefined) elements.set(identityOf(value), { value, change: operation, by: operation });
    else if (operation.end < element.by.end) element.by = operation;
  }
  const flaws: ReadFlaw[] = [];
  for (const { operation: read, isRead, value } of accesses) {
    if (!isRead) continue;
    if (value !== null && !isList(value)) {
      flaws.push({ kind: "foreign", read, key, value });
      continue;
    }
    const found = new Set<Identity>();
    for (const each of value ?? []) {
      found.add(identityOf(each));
      const element = elements.get(identityOf(each));
      if (element === undefined || element.change.start > read.end) {
        flaws.push({ kind: "foreign", read, key, value: each });
      } else if (read.end < element.by.end) {
        element.by = read;
      }
    }
    for (const [identity, { value: lacking, change, by }] of elements) {
      if (by.end > read.start || found.has(identity)) continue;
      flaws.push({ kind: "stale", read, key, value: lacking, missed: { change, by } });
      break;
    }
  }
  return flaws;
}

/**
 * A read of a counter or balance is stale if its value is possible only without some changes that it had to see, and
 * foreign if it is out of range even then. Later reads must allow for at least as many additions as a read has shown.
 */
function sumFlaws(key: string, accesses: readonly Access[]): ReadFlaw[] {
  const events = accesses
    .flatMap((access) => [
      { access, at: access.operation.start },
      { access, at: access.operation.end },
    ])
    .filter(({ at }) => at !== Infinity)
    .sort((a, b) => a.at - b.at);
  const begun = { added: 0, taken: 0 };
  const known = { added: 0, taken: 0 };
  const knownAtStart = new Map<Operation, typeof known>();
  let highest = 0;
  const flaws: ReadFlaw[] = [];
  for (const { access, at } of events) {
    const { operation, isRead, value } = access;
    const begins = at === operation.start;
    if (!isRead) {
      (begins ? begun : known)[(value as number) > 0 ? "added" : "taken"] += Math.abs(value as number);
    } else if (begins) {
      knownAtStart.set(operation, { added: Math.max(known.added, highest), taken: known.taken });
    } else if (typeof value !== "number" || value > begun.added || value < -begun.taken) {
      flaws.push({ kind: "foreign", read: operation, key, value });
    } else {
      const { added, taken } = knownAtStart.get(operation) as typeof known;
      const isPossible = value >= added - begun.taken && value <= begun.added - taken;
      if (!isPossible) flaws.push({ kind: "stale", read: operation, key, value });
      highest = Math.max(highest, value);
    }
  }
  return flaws;
}
