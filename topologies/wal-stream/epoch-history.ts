/** The start of an epoch. */
export interface EpochStart {
  readonly epoch: number;
  /** The LSN of the last entry before the epoch. */
  readonly after: number;
}

const NONE: EpochStart = { epoch: 0, after: 0 };

/**
 * Reports whether an epoch can follow another: its number is higher and it does not start earlier.
 *
 * @param before defaults to the start of the log
 */
export function follows({ epoch, after }: EpochStart, before = NONE): boolean {
  return epoch > before.epoch && after >= before.after;
}

/** The entries of one epoch: those after `after`, up to `end`. */
interface Stretch extends EpochStart {
  readonly end: number;
}

/**
 * The epochs that a node's data consists of, like PostgreSQL's timeline history or Kafka's leader epoch cache
 * (KIP-101). Each epoch has one primary and one start. If two nodes have an entry with the same epoch and LSN, they
 * have the same entries up to it.
 */
export class EpochHistory {
  /** Ordered by epoch. The starts never decrease. */
  readonly starts: readonly EpochStart[];

  /** @throws RangeError if the epochs do not increase or their starts decrease */
  constructor(starts: readonly EpochStart[]) {
    for (const [index, start] of starts.entries()) {
      const before = starts[index - 1];
      if (follows(start, before)) continue;
      const { epoch, after } = before ?? NONE;
      throw new RangeError(`epoch ${start.epoch} behind ${start.after} cannot follow epoch ${epoch} behind ${after}`);
    }
    this.starts = starts;
  }

  /** The latest epoch, or 0 if there is none. */
  get last(): number {
    return this.starts.at(-1)?.epoch ?? 0;
  }

  /** The epoch before the latest one, or 0 if there is none. */
  get beforeLast(): number {
    return this.starts.at(-2)?.epoch ?? 0;
  }

  /** The LSN after which the latest epoch starts. */
  get lastStart(): number {
    return this.starts.at(-1)?.after ?? 0;
  }

  /** Returns the epoch of an entry, or 0 for an entry before the first epoch: the data with which the cluster began. */
  epochAt(lsn: number): number {
    return this.starts.findLast(({ after }) => after < lsn)?.epoch ?? 0;
  }

  /**
   * Returns the latest epoch whose start is not after an entry. The entry itself may belong to an earlier one: a
   * primary that has written nothing yet has still decided which entries are before its epoch.
   */
  epochReachedAt(lsn: number): number {
    return this.starts.findLast(({ after }) => after <= lsn)?.epoch ?? 0;
  }

  /**
   * Returns the history of a node that begins another epoch after its last entry. It leaves out epochs that start
   * later: a replica knows the primary's history before it has all its entries.
   *
   * @throws RangeError if the epoch is not a later one
   */
  followedBy(epoch: number, after: number): EpochHistory {
    return new EpochHistory([...this.starts.filter((start) => start.after <= after), { epoch, after }]);
  }

  /**
   * Reports whether another node's state, up to an entry of the given epoch, is an earlier state of this history.
   *
   * @returns undefined if the epoch is later than any in this history
   */
  contains(epoch: number, lsn: number): boolean | undefined {
    if (lsn === 0) return true;
    if (epoch === 0) return lsn <= (this.starts[0]?.after ?? 0);
    if (epoch > this.last) return undefined;
    const index = this.starts.findIndex((start) => start.epoch === epoch);
    return index >= 0 && lsn <= this.endOf(index);
  }

  /** Returns the ranges of entries up to `last`, without epochs that have none. */
  private stretches(last: number): Stretch[] {
    // Epoch 0 has the data with which the cluster began. Usually there is none.
    return [NONE, ...this.starts]
      .map(({ epoch, after }, index) => ({ epoch, after, end: Math.min(this.endOf(index - 1), last) }))
      .filter(({ after, end }) => end > after);
  }

  private endOf(index: number): number {
    return this.starts[index + 1]?.after ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Returns the LSN of the last entry that two nodes have in common. Their logs diverge after it.
   *
   * @param last the LSN of this node's last entry
   * @param otherLast the LSN of the other node's last entry
   */
  commonAncestor(last: number, other: EpochHistory, otherLast: number): number {
    const theirs = other.stretches(otherLast);
    let common = 0;
    for (const [index, mine] of this.stretches(last).entries()) {
      const their = theirs[index];
      // If the two histories disagree about the start of an epoch, do not trust any of its entries.
      if (their?.epoch !== mine.epoch || their.after !== mine.after) break;
      common = Math.min(mine.end, their.end);
      if (mine.end !== their.end) break;
    }
    return common;
  }
}

/** Compares two positions by epoch first, then by LSN. */
export function comparePositions(
  a: { readonly epoch: number; readonly lsn: number },
  b: { readonly epoch: number; readonly lsn: number },
): number {
  return a.epoch - b.epoch || a.lsn - b.lsn;
}

/**
 * Returns the first epoch of the round after the given epoch. A round has one epoch for each node, and a promise always
 * covers a whole round. Suppose that nodes could promise single epochs: after promising to ignore epochs before 3, a
 * node could still follow a primary that was promoted for epoch 2 and took epoch 4 as its own. Two concurrent failovers
 * would then not exclude each other.
 *
 * @param nodes the number of nodes in the cluster
 */
export function nextRound(epoch: number, nodes: number): number {
  return Math.ceil(epoch / nodes) * nodes + 1;
}

/** Reports whether an epoch is the first of a round. */
export function beginsRound(epoch: number, nodes: number): boolean {
  return epoch % nodes === 1 % nodes;
}

/**
 * Returns the epoch in which a node may be primary during a round. The epoch number identifies the node: node 1 of
 * three can have epochs 1, 4 and 7. Two operators who do not know of each other therefore cannot create two primaries
 * for one epoch.
 *
 * @param index the index of the node in the cluster, starting at 0
 * @param round the first epoch of the round
 */
export function epochFor(index: number, round: number): number {
  return round + index;
}

/** Returns the index of the only node that can be the primary of an epoch, see {@link epochFor}. */
export function leaderOf(epoch: number, nodes: number): number {
  return (epoch - 1) % nodes;
}
