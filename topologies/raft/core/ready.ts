import type { Mark } from "../../../host/mark.ts";
import type { Configuration } from "./configuration.ts";
import type { HardState } from "./core-settings.ts";
import type { Entry } from "./entry.ts";
import type { Message } from "./messages.ts";

/** The role of a node in its cluster. */
export type RaftRole = "follower" | "pre-candidate" | "candidate" | "leader";

/** Why a node changed its role, term or leader. */
export type TransitionReason =
  | "higher-term"
  | "leader-heard"
  | "election-timeout"
  | "transfer"
  | "elected"
  | "pre-elected"
  | "election-lost"
  | "quorum-lost"
  | "removed";

/** A change of role, term or leader, for the trace. */
export interface Transition {
  readonly role: RaftRole;
  readonly term: number;
  readonly leader: string | undefined;
  readonly reason: TransitionReason;
}

/** A read that can be answered once all entries up to `index` are applied. */
export interface ReadState {
  readonly context: number;
  readonly index: number;
}

/** A follower that needs entries that the leader has compacted. */
export interface SnapshotNeed {
  readonly to: string;
  /** The leader's term, to be sent with the snapshot. */
  readonly term: number;
  /** The snapshot must include all entries up to this index. */
  readonly minimum: number;
}

/** A snapshot that replaces the follower's data and log. */
export interface SnapshotInstall {
  readonly index: number;
  /** The term of the entry at `index`. */
  readonly term: number;
  readonly configuration: Configuration;
}

/**
 * One batch of effects. Batches are ordered, and several can be in progress at once. The driver
 *
 * 1. sends `messages` at once;
 * 2. queues the writes after those of earlier batches: `install` (replace the data with the snapshot; the log starts
 *    after it), then `truncateAfter`, `entries` and `hardState`, followed by a sync if `mustSync` is set;
 * 3. reports to {@link RaftCore.advance} when this and all earlier batches are durable, then sends `afterDurable`;
 * 4. applies `committed` in order, after `install`, and reports that to {@link RaftCore.advance}.
 *
 * Within a batch, `hardState` and `entries` may become durable in any order, but `install` must be durable first:
 * otherwise a crash could leave a gap before the entries. `truncateAfter` must be durable before the `hardState` of
 * this or any later batch: otherwise a crash could leave a commit index that covers the entries that were to be
 * overwritten, and the node would apply them.
 */
export interface Ready {
  /** The number of the batch, starting at 1 for each core. */
  readonly number: number;
  readonly hardState: HardState | undefined;
  readonly install: SnapshotInstall | undefined;
  /** Entries after this index, handed out in earlier batches, are overwritten. */
  readonly truncateAfter: number | undefined;
  readonly entries: readonly Entry[];
  /** Whether the batch must be synced. A batch that only changes the commit index need not even be written. */
  readonly mustSync: boolean;
  readonly messages: readonly Message[];
  /** Messages that may be sent only once this batch and all earlier ones are durable. */
  readonly afterDurable: readonly Message[];
  readonly committed: readonly Entry[];
  readonly readStates: readonly ReadState[];
  /** The ids of reads that will never be answered. The caller may start new ones. */
  readonly failedReads: readonly number[];
  readonly snapshotsNeeded: readonly SnapshotNeed[];
  readonly transitions: readonly Transition[];
  /** Situations that tests must reach, for the trace. */
  readonly marks: readonly Mark[];
}

/** The progress of earlier batches. */
export interface Progressed {
  /** All batches up to this number are durable. */
  readonly durable?: number;
  /** All entries up to this index are applied, or covered by an installed snapshot. */
  readonly applied?: number;
}

/** Why a message was dropped. */
export type DropReason =
  /** Addressed to another node. */
  | "not-addressed"
  /** Sent by a member whose removal is committed. */
  | "removed-member"
  /** From an earlier term. The sender was told the current term if it needs to know. */
  | "old-term"
  /** A vote request that arrived while this node hears from a leader. */
  | "leader-heard"
  /** Not valid in the node's current role, or too late. */
  | "unexpected";

/** The result of a proposal. */
export type ProposalOutcome =
  | { readonly accepted: true; readonly index: number; readonly term: number }
  | { readonly accepted: false; readonly reason: ProposalRefusal; readonly leader: string | undefined };

/** Why a node refused a proposal. */
export type ProposalRefusal =
  | "not-leader"
  /** A leadership transfer is in progress. */
  | "transferring"
  /** Too many entries are uncommitted. */
  | "overloaded"
  /** The leader has not committed an entry of its own term yet, so it must not change the configuration. */
  | "term-not-committed"
  /** An earlier configuration change is not committed yet. */
  | "change-pending"
  /** No majority of the new configuration's voters has answered. */
  | "unconfirmed"
  | "already-member"
  | "no-member"
  | "was-removed"
  | "last-voter";
