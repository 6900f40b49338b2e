import type { RecordedOperation } from "../../clients/operation-log.ts";

/**
 * Returns what a check finds missing in the final reads, and also in every answer to their repetition
 * (`read-again.ts`). What a later answer contains was not lost, but only missed by a stale read.
 *
 * @param identify names a result of the check, regardless of the value that was read
 */
export function findStillMissing<Found>(
  operations: readonly RecordedOperation[],
  check: (operations: readonly RecordedOperation[]) => readonly Found[],
  identify: (found: Found) => unknown,
): readonly Found[] {
  let missing = check(operations);
  if (missing.length === 0) return missing;
  const answers = operations.reduce((most, { laterValues = [] }) => Math.max(most, laterValues.length), 0);
  for (let answer = 0; answer < answers; answer++) {
    const later = operations.map((each) => {
      const value = each.laterValues?.[answer];
      return value === undefined ? each : { ...each, value };
    });
    const confirmed = new Set(check(later).map(identify));
    missing = missing.filter((found) => confirmed.has(identify(found)));
  }
  return missing;
}

/** Whether a final read got another answer when it was repeated. */
export function hasLaterValues(operations: readonly RecordedOperation[]): boolean {
  return operations.some(({ laterValues = [] }) => laterValues.length > 0);
}
