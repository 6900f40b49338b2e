/** Tells the lookups that must find something from those that may find nothing. */

/**
 * Returns a value that every history has, however wrong its operations are. A default in its place would turn a bug of a
 * checker into a wrong verdict or explanation. For a mistake in a user's file, throw a `HistoryError` instead.
 *
 * @param what names the value in the error
 */
export function required<Value>(value: Value | undefined, what: string): Value {
  if (value === undefined) throw new Error(`a checker has not found ${what}`);
  return value;
}

/** Returns the item at an index that may be missing, such as the operation of a finding about a whole run. */
export function itemAt<Item>(items: readonly Item[], index: number | undefined): Item | undefined {
  return index === undefined ? undefined : items[index];
}
