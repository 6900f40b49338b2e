import type { InternalIterator } from "../../../engine/table/internal-iterator.ts";
import type { Entry } from "../../../engine/base/internal-key.ts";

/** Calls `poll` for each entry from first to last, and returns the results. */
export async function walkForwards<T>(iterator: InternalIterator, poll: (entry: Entry) => T): Promise<T[]> {
  const seen: T[] = [];
  for (await iterator.first(); iterator.valid; await iterator.next()) seen.push(poll(iterator.entry));
  return seen;
}

/** Calls `poll` for each entry from last to first, and returns the results. */
export async function walkBackwards<T>(iterator: InternalIterator, poll: (entry: Entry) => T): Promise<T[]> {
  const seen: T[] = [];
  for (await iterator.last(); iterator.valid; await iterator.previous()) seen.push(poll(iterator.entry));
  return seen;
}
