/** The pages from `from` up to, but not including, `to`. */
interface PageRange {
  readonly from: number;
  readonly to: number;
}

/**
 * The pages that a truncation has added to a file, or that were punched out, and that nothing has filled since, in
 * ascending order. They take no space, so a write to them can find the disk full.
 */
export type Holes = readonly PageRange[];

export function countHolePages(holes: Holes): number {
  let pages = 0;
  for (const { from, to } of holes) pages += to - from;
  return pages;
}

/** Returns the holes that lie outside a range of pages. */
export function holesOutside(holes: Holes, first: number, end: number): Holes {
  if (holes.length === 0) return holes;
  return holes
    .flatMap(({ from, to }) => [
      { from, to: Math.min(to, first) },
      { from: Math.max(from, end), to },
    ])
    .filter(({ from, to }) => from < to);
}

export function holesWithin(holes: Holes, first: number, end: number): Holes {
  return holesOutside(holesOutside(holes, 0, first), end, Infinity);
}

/** Returns the page at which a write from the page `first` on runs out of space, in a file that has `pages` pages. */
export function findEndOfRoom(holes: Holes, pages: number, first: number, freePages: number): number {
  let left = freePages;
  for (const { from, to } of holesOutside(holes, 0, first)) {
    if (to - from > left) return from + left;
    left -= to - from;
  }
  return pages + left;
}
