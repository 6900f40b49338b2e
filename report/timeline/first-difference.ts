import type { RecordedOperation } from "../../runs/operation-log.ts";

/** The same step of a client in two runs. undefined: the client never came to it. */
export interface Difference {
  readonly one: RecordedOperation | undefined;
  readonly other: RecordedOperation | undefined;
}

/**
 * Returns the first step of a client that ended differently in two runs, by the time at which it began in the first one. Only
 * what clients saw counts: its outcome and value, not the time that it took.
 */
export function firstDifference(
  one: readonly RecordedOperation[],
  other: readonly RecordedOperation[],
): Difference | undefined {
  const theirs = stepsOf(other);
  const mine = stepsOf(one);
  const different = [...mine].flatMap(([step, operation]): Difference[] => {
    const counterpart = theirs.get(step);
    return counterpart !== undefined && seen(counterpart) === seen(operation)
      ? []
      : [{ one: operation, other: counterpart }];
  });
  const extra = [...theirs].flatMap(([step, operation]) =>
    mine.has(step) ? [] : [{ one: undefined, other: operation }],
  );
  return [...different, ...extra].sort((a, b) => beginOf(a) - beginOf(b))[0];
}

/** Returns the operations of clients by process and place, such as "3 0" for the first one of process 3. */
function stepsOf(operations: readonly RecordedOperation[]): Map<string, RecordedOperation> {
  const counts = new Map<number, number>();
  const steps = new Map<string, RecordedOperation>();
  for (const operation of operations) {
    if (operation.by !== "client") continue;
    const place = counts.get(operation.process) ?? 0;
    counts.set(operation.process, place + 1);
    steps.set(`${operation.process} ${place}`, operation);
  }
  return steps;
}

function seen({ op, key, outcome, value }: RecordedOperation): string {
  return JSON.stringify([op, key, outcome, value]);
}

function beginOf({ one, other }: Difference): number {
  return (one ?? other)?.invoked ?? Infinity;
}
