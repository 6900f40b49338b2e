import { MILLISECOND, type Duration, type RandomStream } from "../kit.ts";

/** What the machines, the faults and the clients of a run must agree on. */
export interface DenseSchedule {
  /** The time that the design needs for a failover. */
  readonly pace: Duration;
  /** The end of the time for faults. */
  readonly end: Duration;
  readonly replicas: number;
  /** The mean time that a message takes between nodes; 0 for the usual network. */
  readonly latency: Duration;
  /** The typical time that a disk takes to sync. */
  readonly sync: Duration;
  /** Whether primaries fail only in part, instead of the usual crashes and partitions. */
  readonly failsInPart: boolean;
}

/** @param canAim whether a run can tell when a node takes over */
export function drawDenseSchedule(random: RandomStream, pace: Duration, canAim: boolean): DenseSchedule {
  return {
    pace,
    end: random.between(8 * pace, 13 * pace),
    // Five nodes take twice as long to simulate, but with three, a single vote is always a majority.
    replicas: random.chance(1, 5) ? 4 : 2,
    // Slow networks and disks let elections overlap, and let clients act between the steps of a protocol.
    latency: Math.floor((pace * random.pick([0, 2, 6])) / 100),
    sync: random.chance(1, 3) ? Math.floor(pace / 50) : MILLISECOND,
    failsInPart: canAim && random.chance(1, 6),
  };
}
