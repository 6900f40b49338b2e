import { partitionPoint } from "../../host/partition-point.ts";
import type { Position } from "./position.ts";

/** The start of an epoch in a log. */
export interface EpochBoundary {
  readonly epoch: number;
  /** The LSN of the epoch's first entry that is still in the log. */
  readonly first: number;
}

/** Maps the entries of a log to their epochs with one boundary per epoch. Epochs never decrease along a log. */
export class EpochBoundaries {
  private base_: Position;
  private boundaries: EpochBoundary[] = [];

  /** @param base the position just before the first entry */
  constructor(base: Position) {
    this.base_ = base;
  }

  /** The position just before the first entry. */
  get base(): Position {
    return this.base_;
  }

  /** All boundaries in order. */
  get all(): readonly EpochBoundary[] {
    return this.boundaries;
  }

  /** The epoch of the last entry, or of the base if the log is empty. */
  get lastEpoch(): number {
    return this.boundaries.at(-1)?.epoch ?? this.base_.epoch;
  }

  /** Records the next entry. */
  add({ epoch, lsn }: Position): void {
    if (this.boundaries.at(-1)?.epoch !== epoch) this.boundaries.push({ epoch, first: lsn });
  }

  /** Returns the epoch of an entry in the log, or of its base. */
  at(lsn: number): number {
    const begun = partitionPoint(this.boundaries, ({ first }) => first <= lsn);
    return begun === 0 ? this.base_.epoch : (this.boundaries[begun - 1] as EpochBoundary).epoch;
  }

  /** Removes the entries after `lsn`. */
  truncateAfter(lsn: number): void {
    this.boundaries = this.boundaries.filter(({ first }) => first <= lsn);
  }

  /** Removes the entries up to a new base. @param last the LSN of the last entry */
  dropUpTo(base: Position, last: number): void {
    const kept: EpochBoundary[] = [];
    for (const [index, { epoch, first }] of this.boundaries.entries()) {
      const next = this.boundaries[index + 1]?.first ?? last + 1;
      if (next > base.lsn + 1) kept.push({ epoch, first: Math.max(first, base.lsn + 1) });
    }
    this.boundaries = kept;
    this.base_ = base;
  }

  /** Removes all entries. */
  reset(base: Position): void {
    this.boundaries = [];
    this.base_ = base;
  }
}
