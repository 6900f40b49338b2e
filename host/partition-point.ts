/**
 * Returns the index of the first item that is not before the place sought, by binary search; `to` if all are. Without
 * `from`, that is the number of items before the place.
 *
 * @param isBefore must hold for the first items of the range, and for none after those
 */
export function partitionPoint<T>(
  items: ArrayLike<T>,
  isBefore: (item: T) => boolean,
  from = 0,
  to = items.length,
): number {
  let low = from;
  let high = to;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}
