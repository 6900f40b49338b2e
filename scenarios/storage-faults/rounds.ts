import type { DesignProfile } from "../profile/design-profile.ts";
import type { Duration, RandomStream } from "../kit.ts";
import { paceOfFailover, paceOfWrites } from "../profile/pace.ts";

/** Clients write from `at` on, pause so that the nodes can recover, and read from `readsAt` on. */
export interface WriteRound {
  readonly at: Duration;
  readonly writes: number;
  readonly readsAt: Duration;
}

/** What the faults and the clients of a run must agree on. */
export interface StorageSchedule {
  /** The time between two changes. */
  readonly period: Duration;
  readonly patience: Duration;
  /** Whether the run writes as much data as the design needed for a compaction in the profile. */
  readonly reachesCleanup: boolean;
  readonly rounds: readonly WriteRound[];
  /** The time of the last crash, after which the nodes have only what is on their disks. */
  readonly lastCrash: Duration;
  readonly end: Duration;
}

/** The most keys that are read at the end of a round. The verifier reads all of them at the end of the run. */
export const READS_PER_ROUND = 6;
const DEFAULT_WRITES = 40;
const MAX_WRITES = 700;

/** Returns the times of a {@link StorageCourse} that follow from the design, and the pause that a crash needs. */
export function paceOfRounds(
  profile: DesignProfile,
): Pick<StorageSchedule, "period" | "patience"> & { pause: Duration } {
  const failover = profile.movesPrimary && profile.nodes > 1 ? paceOfFailover(profile) : 0;
  const { period, outage, patience } = paceOfWrites(profile.storage, failover);
  return { period, patience, pause: patience + 2 * outage };
}

/** Returns the times of rounds with these numbers of writes. Each round pauses for as long as the design needs after a crash. */
export function scheduleRounds(
  profile: DesignProfile,
  writesByRound: readonly number[],
): Omit<StorageSchedule, "reachesCleanup"> {
  const { period, patience, pause } = paceOfRounds(profile);
  const rounds: WriteRound[] = [];
  let at = 0;
  for (const writes of writesByRound) {
    const readsAt = at + writes * period + pause;
    rounds.push({ at, writes, readsAt });
    at = readsAt + READS_PER_ROUND * period;
  }
  return { period, patience, rounds, lastCrash: at, end: at + pause };
}

export function drawStorageSchedule(random: RandomStream, profile: DesignProfile): StorageSchedule {
  const { nodes, storage } = profile;
  const { writesUntilCleanup = 0 } = storage;
  // Long runs are costly, and the bugs of a log show in short ones too.
  const reachesCleanup = writesUntilCleanup > 0 && (writesUntilCleanup <= DEFAULT_WRITES || random.chance(1, 3));
  const many = Math.max(DEFAULT_WRITES, reachesCleanup ? writesUntilCleanup + 1 : 0);
  const writesByRound: number[] = [];
  let writesLeft = nodes === 1 ? MAX_WRITES : 2 * DEFAULT_WRITES;
  for (let left = random.pick(nodes === 1 ? [2, 4, 8, 14] : [1, 2, 3]); left > 0; left--) {
    // A round without writes restarts a store whose log is empty, or that has not synced what it has recovered.
    const few = writesByRound.length === 0 ? 3 : random.below(3);
    const writes = Math.min(writesLeft, random.pick([few, random.between(3, 12), random.between(12, many), many]));
    writesByRound.push(writes);
    writesLeft -= writes;
  }
  return { ...scheduleRounds(profile, writesByRound), reachesCleanup };
}
