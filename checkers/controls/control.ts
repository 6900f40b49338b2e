/**
 * The positive control of a history. A valid verdict means something only if the model rejects a copy of the history
 * that has been tampered with, because otherwise a broken store would have passed too.
 */
import { plainOperation, type Operation } from "../history.ts";
import type { CheckResult } from "../verdict.ts";

/** The violation that a positive control plants in a copy of a history. */
export type ControlName =
  | "lost-writes"
  | "aborted-read"
  | "swapped-results"
  | "circular-reads"
  | "two-holders"
  | "half-transfer"
  | "duplicate-id"
  | "missing-predecessor"
  | "long-fork";

/** A way to plant a violation in a history. */
export interface Control {
  readonly name: ControlName;
  /**
   * Returns a copy with the violation. Operations that need no change stay the same objects.
   *
   * @param observes whether an operation shows what the store holds
   */
  tamper(operations: readonly Operation[], observes: (operation: Operation) => boolean): readonly Operation[];
}

/** The number of answers in the first excerpt, and the factor by which it grows. */
const FIRST_ANSWERS = 16;
const GROWTH = 8;

/** The largest share of a history that is worth trying as an excerpt. */
const MAX_SHARE = 1 / 4;

/**
 * Returns the first control whose copy of a valid history is invalid. The first one is tried on short excerpts, so that
 * a long history is checked a second time only if its beginning shows nothing.
 */
export function findCaughtControl(
  controls: readonly [Control, ...Control[]],
  operations: readonly Operation[],
  observes: (operation: Operation) => boolean,
  check: (operations: readonly Operation[]) => CheckResult,
): Control | undefined {
  const isCaught = (control: Control, part: readonly Operation[]): boolean => {
    const copy = control.tamper(part, observes);
    return copy.some((operation, at) => operation !== part[at]) && check(copy).verdict === "invalid";
  };
  for (const part of excerptsOf(operations, observes)) {
    // An excerpt can be invalid by itself, such as that of a queue which has not been emptied yet.
    if (isCaught(controls[0], part) && check(part).verdict === "valid") return controls[0];
  }
  return controls.find((control) => isCaught(control, operations));
}

/** Yields ever longer beginnings of a history, with only the keys that they observe. */
function* excerptsOf(
  operations: readonly Operation[],
  observes: (operation: Operation) => boolean,
): Generator<readonly Operation[]> {
  const keys = new Set<string | undefined>();
  let [answers, wanted, until] = [0, FIRST_ANSWERS, 0];
  for (const answer of operations) {
    if (answer.outcome !== "ok" || !observes(answer)) continue;
    keys.add(answer.key);
    until = Math.max(until, answer.end);
    if (++answers < wanted) continue;
    const end = until;
    const part = operations.filter(({ start, key }) => start < end && keys.has(key));
    if (part.length > MAX_SHARE * operations.length) return;
    yield part.map((operation) => (operation.end > end ? withOutcome(operation, "info") : operation));
    wanted *= GROWTH;
  }
}

/** Returns an operation as if the store had refused it, or had never answered. */
export function withOutcome(operation: Operation, outcome: "fail" | "info"): Operation {
  const unanswered = outcome === "info" && { end: Infinity, completed: Infinity };
  // Some recorders write the arguments only in the completion.
  const value = operation.input ?? operation.value;
  return { ...plainOperation(operation), outcome, value, result: undefined, ...unanswered };
}

/** Returns a copy of a history in which some operations have other fields. */
export function withChanges(
  operations: readonly Operation[],
  changes: ReadonlyMap<Operation, Partial<Operation>>,
): Operation[] {
  return operations.map((operation) =>
    changes.has(operation) ? { ...plainOperation(operation), ...changes.get(operation) } : operation,
  );
}
