import { refuseAbove } from "./support/bound.ts";
import { entryOfValue, HistoryError, type HistoryValue, type Operation } from "./history.ts";
import { identityOf, isList, type Identity } from "./support/identity.ts";
import { refuseOtherType } from "./support/same-but-for-type.ts";
import { msg } from "../host/text/translatable.ts";
import { itemAt } from "./support/lookup.ts";

/** The maximum number of elements in all reads of a history together. */
const MAX_READ_ELEMENTS = 50_000_000;

/** The history of one element of a set. */
export interface SetElement {
  readonly value: HistoryValue;
  /** Its adds that may have happened, in order of invocation. */
  readonly adds: Operation[];
  /** A failed add of the element, if there is one. */
  readonly failed: Operation | undefined;
  /**
   * The earliest completion that proves the element exists: an acknowledged add, or a read that returned it. Undefined
   * if it may never have existed.
   */
  readonly known: Operation | undefined;
  /** The last read, by invocation, that returned the element. */
  readonly lastPresent: Operation | undefined;
  /** The last read, by invocation, that did not return the element. */
  readonly lastAbsent: Operation | undefined;
  /**
   * The outcome, as in Jepsen's set-full. "stable": from some time on, every read returned it. "lost": it was known to
   * exist, but the last reads that began afterwards did not return it. "never-read": the reads do not decide it.
   */
  readonly outcome: "stable" | "lost" | "never-read";
  /** Whether the element is stable, but missing from a read that began after it was known. */
  readonly stale: boolean;
  /** The time from when the element was known until the last such read began, in nanoseconds; 0 if there was none. */
  readonly staleFor: number;
}

/** A read that returned an element more than once. */
export interface RepeatedElement {
  readonly read: Operation;
  readonly value: HistoryValue;
}

export interface SetHistory {
  /** Sorted by the first operation on each element. */
  readonly elements: readonly SetElement[];
  /** The reads that completed as ok, in order of invocation. */
  readonly reads: readonly Operation[];
  readonly repeated: readonly RepeatedElement[];
}

interface Draft {
  readonly value: HistoryValue;
  readonly adds: Operation[];
  failed: Operation | undefined;
  known: Operation | undefined;
  /** The indices of the reads that returned the element, in ascending order. */
  readonly seenBy: number[];
}

/**
 * Follows each element of one set, where "add" adds an element and "read" returns all of them. The time is linear in
 * the number of elements read.
 *
 * @throws HistoryError if a read does not return a list, or returns a number as text
 * @throws BoundError if the reads return too many elements in total
 */
export function setHistory(operations: readonly Operation[]): SetHistory {
  const drafts = new Map<Identity, Draft>();
  const draftOf = (value: HistoryValue): Draft => {
    const identity = identityOf(value);
    let draft = drafts.get(identity);
    if (draft === undefined) {
      drafts.set(identity, (draft = { value, adds: [], failed: undefined, known: undefined, seenBy: [] }));
    }
    return draft;
  };
  for (const add of operations) {
    if (add.f !== "add") continue;
    const draft = draftOf(add.value ?? null);
    if (add.outcome === "fail") draft.failed ??= add;
    else draft.adds.push(add);
    if (add.outcome === "ok") makeKnown(draft, add);
  }
  const reads = operations.filter(({ f, outcome }) => f === "read" && outcome === "ok");
  const repeated: RepeatedElement[] = [];
  let size = 0;
  reads.forEach((read, number) => {
    const list = read.value ?? [];
    if (!isList(list))
      throw new HistoryError(
        entryOfValue(read),
        msg`a read of a set returned ${JSON.stringify(list)}, which is not a list`,
      );
    size += list.length;
    refuseAbove("elements read", size, MAX_READ_ELEMENTS);
    for (const value of list) {
      const draft = draftOf(value);
      if (draft.seenBy[draft.seenBy.length - 1] === number) {
        repeated.push({ read, value });
        continue;
      }
      draft.seenBy.push(number);
      makeKnown(draft, read);
    }
  });
  const added = { has: (other: Identity) => (drafts.get(other)?.adds.length ?? 0) > 0 };
  for (const [identity, { seenBy }] of drafts) {
    const read = itemAt(reads, seenBy[0]);
    if (read !== undefined) refuseOtherType(read, identity, added);
  }
  return { elements: [...drafts.values()].map((draft) => elementOf(draft, reads)), reads, repeated };
}

function makeKnown(draft: Draft, by: Operation): void {
  if (draft.known === undefined || by.end < draft.known.end) draft.known = by;
}

function elementOf({ value, adds, failed, known, seenBy }: Draft, reads: readonly Operation[]): SetElement {
  const lastPresent = itemAt(reads, seenBy.at(-1));
  // Find the last read that did not return the element: go back from the end while the reads are in `seenBy`.
  let absent = reads.length - 1;
  for (let at = seenBy.length - 1; at >= 0 && seenBy[at] === absent; at--) absent--;
  const lastAbsent = reads[absent];
  const missedLast = lastAbsent !== undefined && (lastPresent === undefined || lastPresent.start < lastAbsent.start);
  const missedKnown = known !== undefined && lastAbsent !== undefined && known.end < lastAbsent.start;
  const stable = lastPresent !== undefined && !missedLast;
  return {
    value,
    adds,
    failed,
    known,
    lastPresent,
    lastAbsent,
    outcome: stable ? "stable" : missedLast && missedKnown ? "lost" : "never-read",
    stale: stable && missedKnown,
    staleFor: stable && missedKnown ? lastAbsent.invoked - known.completed : 0,
  };
}
