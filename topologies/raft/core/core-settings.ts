import type { Recorder } from "../../../host/host.ts";
import type { Configuration } from "./configuration.ts";
import type { Entry, LogPosition } from "./entry.ts";
import { RaftUsageError } from "./errors.ts";

/** After this number of starts, incarnations begin again at 0. */
export const MAX_INCARNATIONS = 2 ** 20;

/** The configuration of a Raft node. The driver decides how long a tick lasts. */
export interface CoreSettings {
  readonly id: string;
  /** Records the node's decisions with their reasons. The core only writes to the recorder. */
  readonly recorder?: Recorder | undefined;
  /**
   * Identifies this start of the member. It must differ from the numbers of recent starts, so that the node can ignore
   * answers to reads that it sent before a restart. It must be below {@link MAX_INCARNATIONS}.
   */
  readonly incarnation: number;
  /**
   * The election timeout. A follower campaigns after hearing no leader for a random time between this and twice this
   * number of ticks. With `checkQuorum`, it also votes for no other node during this number of ticks after hearing a
   * leader.
   */
  readonly electionTicks: number;
  /**
   * Whether a node that hears no leader after its start campaigns in the first or in the second half of the usual range
   * of timeouts. If a group starts together, its only "early" member nearly always wins. Later timeouts are as usual.
   */
  readonly firstCampaign?: "early" | "late" | undefined;
  /** The number of ticks between two heartbeat rounds. */
  readonly heartbeatTicks: number;
  /**
   * The number of the node's first tick, counted from a moment that all Raft groups on its machine share. All leaders
   * on the machine then send their heartbeats in the same tick. If undefined, a leader counts from its election.
   */
  readonly firstTick: number | undefined;
  /** Whether a node runs a pre-vote before it starts an election (dissertation 9.6). */
  readonly preVote: boolean;
  /**
   * Whether a leader steps down if it has not heard from a majority for an election timeout, and whether followers
   * refuse to vote while they hear from a leader (dissertation 4.2.3, 6.2).
   */
  readonly checkQuorum: boolean;
  /**
   * How much faster a follower's clock may run than the leader's, in parts per million. Within that bound the leader
   * may answer reads under a lease (dissertation 6.4.1). Undefined turns lease reads off.
   */
  readonly leaseDriftPpm: number | undefined;
  /**
   * Whether a leader sends fewer messages under load, as raft-rs does with `batch_append` and `skip_bcast_commit`:
   *
   * - Entries that share a sync on the leader's disk are also sent together.
   * - A message with only the commit index is sent at most once per tick, unless a follower's read waits for it.
   * - While the leader holds a lease, a read that must wait until entries are applied starts no heartbeat round.
   */
  readonly batchAppends: boolean;
  /** The maximum size of the entries in one message. A single larger entry is still sent. */
  readonly maxAppendBytes: number;
  readonly maxAppendEntries: number;
  /** The maximum number of unacknowledged append messages to one follower. */
  readonly maxInflightAppends: number;
  readonly maxInflightBytes: number;
  /** The maximum size of the uncommitted entries in a leader's log. Beyond it the leader refuses proposals. */
  readonly maxUncommittedBytes: number;
  /** The maximum size of the committed entries in one {@link Ready}. A single larger entry is still handed out. */
  readonly maxApplyBytes: number;
}

export type CoreOptions = Partial<Omit<CoreSettings, "id" | "incarnation">> & Pick<CoreSettings, "id" | "incarnation">;

/**
 * The state that a node finds on its disk when it starts. A node that starts for the first time has
 * term 0, no vote and no commit.
 */
export interface StoredState {
  readonly hardState: HardState;
  /** The position just before the first entry: that of the last snapshot or log compaction. */
  readonly base: LogPosition;
  /**
   * The configuration at the base. At index 0 it is the cluster's initial configuration, or none for a node that will
   * join.
   */
  readonly configuration: Configuration;
  /** All entries after the base, in order. */
  readonly entries: readonly Entry[];
  /** The index of the last entry that the stored data includes. At least the index of the base. */
  readonly applied: number;
}

/**
 * The state that must survive a restart in addition to the entries (dissertation, figure 3.1). The commit index may be
 * lost. It is stored so that a restarted node can apply entries before it hears from a leader.
 */
export interface HardState {
  readonly term: number;
  readonly vote: string | undefined;
  readonly commit: number;
}

/**
 * The default limits on a leader's unacknowledged messages and uncommitted entries. They suit nodes in one rack;
 * distant followers need larger limits.
 */
export const RAFT_WINDOWS = { maxInflightAppends: 64, maxInflightBytes: 1 << 20, maxUncommittedBytes: 1 << 24 };
export const MAX_APPEND_BYTES = 1 << 16;
export const MAX_APPEND_ENTRIES = 1_024;

const DEFAULTS: Omit<CoreSettings, "id" | "incarnation"> = {
  electionTicks: 10,
  heartbeatTicks: 1,
  firstTick: undefined,
  preVote: true,
  checkQuorum: true,
  leaseDriftPpm: undefined,
  batchAppends: false,
  maxAppendBytes: MAX_APPEND_BYTES,
  maxAppendEntries: MAX_APPEND_ENTRIES,
  ...RAFT_WINDOWS,
  maxApplyBytes: 1 << 20,
};

/** A follower must miss three heartbeats before it campaigns, so that two lost ones do not cause an election. */
export const HEARTBEATS_PER_ELECTION = 3;

/** @throws RaftUsageError if a setting is out of range */
export function coreSettings(options: CoreOptions): CoreSettings {
  const settings = { ...DEFAULTS, ...options };
  const { electionTicks, heartbeatTicks, leaseDriftPpm, incarnation } = settings;
  const counts: readonly Exclude<keyof CoreSettings, "recorder">[] = [
    "electionTicks",
    "heartbeatTicks",
    "maxAppendBytes",
    "maxAppendEntries",
    "maxInflightAppends",
    "maxInflightBytes",
    "maxUncommittedBytes",
    "maxApplyBytes",
  ];
  for (const name of counts) {
    const value = settings[name];
    if (!Number.isSafeInteger(value) || (value as number) < 1) {
      throw new RaftUsageError(`${name} must be a whole number of at least 1, got ${String(value)}`);
    }
  }
  if (electionTicks < heartbeatTicks * HEARTBEATS_PER_ELECTION) {
    throw new RaftUsageError(
      `electionTicks (${electionTicks}) must be at least ${HEARTBEATS_PER_ELECTION} times heartbeatTicks (${heartbeatTicks})`,
    );
  }
  if (!Number.isSafeInteger(incarnation) || incarnation < 0 || incarnation >= MAX_INCARNATIONS) {
    throw new RaftUsageError(`incarnation must be a whole number below 2^20, got ${incarnation}`);
  }
  if (leaseDriftPpm === undefined) return settings;
  if (!Number.isSafeInteger(leaseDriftPpm) || leaseDriftPpm < 0 || leaseDriftPpm >= 1_000_000) {
    throw new RaftUsageError(`leaseDriftPpm must be a whole number below 1,000,000, got ${leaseDriftPpm}`);
  }
  if (!settings.checkQuorum) {
    throw new RaftUsageError(
      "leaseDriftPpm needs checkQuorum: without it followers of a leader elect another at any time",
    );
  }
  return settings;
}
