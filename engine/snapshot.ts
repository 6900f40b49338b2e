import { DatabaseClosedError, InvalidOptionError } from "./base/errors.ts";
import { ReadPoints } from "./base/read-points.ts";

/** The content of a database at one moment. Compactions keep the old values that it needs until it is released. */
export class Snapshot {
  private readonly sequence_: number;
  private readonly owner: SnapshotList;
  private released = false;

  constructor(sequence: number, owner: SnapshotList) {
    this.sequence_ = sequence;
    this.owner = owner;
  }

  /** Writes up to this sequence number are in the snapshot. @throws DatabaseClosedError when it was released */
  get sequence(): number {
    if (this.released) throw new DatabaseClosedError("snapshot");
    return this.sequence_;
  }

  /** Releases the snapshot; a second call does nothing. */
  release(): void {
    if (this.released) return;
    this.released = true;
    this.owner.remove(this);
  }
}

/** The snapshots in use. */
export class SnapshotList {
  /** In the order in which they were taken, so by rising sequence number. */
  private readonly snapshots = new Map<Snapshot, number>();
  private readonly onRelease: (sequence: number) => void;
  /** How many snapshots have been released. */
  released = 0;

  constructor(onRelease: (sequence: number) => void) {
    this.onRelease = onRelease;
  }

  take(sequence: number): Snapshot {
    const snapshot = new Snapshot(sequence, this);
    this.snapshots.set(snapshot, sequence);
    return snapshot;
  }

  /** @throws DatabaseClosedError, InvalidOptionError when the snapshot was released, or is none of this list */
  sequenceOf(snapshot: Snapshot): number {
    const { sequence } = snapshot;
    if (this.snapshots.has(snapshot)) return sequence;
    throw new InvalidOptionError("snapshot", "foreign", "a snapshot that this open database has taken");
  }

  remove(snapshot: Snapshot): void {
    const sequence = this.snapshots.get(snapshot) as number;
    this.snapshots.delete(snapshot);
    this.released++;
    this.onRelease(sequence);
  }

  get count(): number {
    return this.snapshots.size;
  }

  readPoints(lastSequence: number): ReadPoints {
    return new ReadPoints(this.snapshots.values(), lastSequence);
  }
}
