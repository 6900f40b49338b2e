/**
 * The sequence numbers as of which somebody can read: those of the snapshots, and that of the last write. Of the versions
 * of a key between two neighbouring points, only the newest can be seen. Snapshots that are taken later see no older one.
 */
export class ReadPoints {
  private readonly points: readonly number[];

  /** @param snapshots in rising order */
  constructor(snapshots: Iterable<number> = [], last = Infinity) {
    this.points = [...snapshots, last];
  }

  get oldest(): number {
    return this.points[0] as number;
  }

  /** Returns the first point that sees a write. */
  firstSeeing(sequence: number): number {
    let low = 0;
    let high = this.points.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.points[middle] as number) < sequence) low = middle + 1;
      else high = middle;
    }
    return this.points[low] as number;
  }
}
