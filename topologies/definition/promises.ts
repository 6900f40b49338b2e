import { SECOND, type Duration } from "../../host/time.ts";
import type { SyncMode } from "../clients/client-interface.ts";
import type { FaultKind } from "./fault-model.ts";

/** The levels of isolation, as `faultline check --consistency` names them. */
export type IsolationLevel =
  | "read-uncommitted"
  | "read-committed"
  | "monotonic-atomic-view"
  | "read-atomic"
  | "cursor-stability"
  | "consistent-view"
  | "parallel-snapshot-isolation"
  | "repeatable-read"
  | "snapshot-isolation"
  | "serializable"
  | "strong-session-read-committed"
  | "strong-session-snapshot-isolation"
  | "strong-session-serializable"
  | "strong-read-committed"
  | "strong-snapshot-isolation"
  | "strict-serializable";

/**
 * A property that a mode promises to its clients. Never weaken a promise to make a run pass: that would change the
 * design.
 */
export type ModePromise =
  /**
   * Within the fault model, no node answers a read with an error. A design with failover may still refuse with
   * "not-primary", "not-ready" or "unavailable". With `unless`, any error that a fault, a start or an election explains
   * is allowed. A conflict always is.
   */
  | { readonly property: "reads-answered"; readonly unless?: "faults" }
  /** Reads return only values that were written, never damaged data. */
  | { readonly property: "values-written" }
  /**
   * All operations take effect at one moment between their call and their answer. With `of: "primary"`, reads of
   * replicas are exempt. With `between: "failovers"`, this holds only among operations answered in the same epoch. With
   * `unless`, it is not promised in a run in which a change waits for no replica's acknowledgement, because a failover
   * may undo such a change.
   */
  | {
      readonly property: "linearizable";
      readonly of?: "all" | "primary";
      readonly between?: "failovers";
      readonly unless?: "async";
    }
  /**
   * The operations `txn` show no anomaly that this level forbids. "linearizable" then covers only the other operations.
   * With `of: "primary"`, reads of replicas are exempt.
   */
  | { readonly property: "isolation"; readonly level: IsolationLevel; readonly of?: "all" | "primary" }
  /**
   * Acknowledged changes are present at the end unless a later change replaced them. With `except`, a change may also
   * be missing if the primary of a later epoch started without it, or if its epoch was lost with its primary's disk.
   * With `sync`, changes that asked for a weaker level of acknowledgement than `sync` are exempt.
   */
  | { readonly property: "durable"; readonly except?: "unreplicated-tail"; readonly sync?: SyncMode }
  /**
   * Like "durable", but a fault may lose the changes that were acknowledged at most `bound` before it began. A fault
   * other than a crash may also lose the changes that were acknowledged while it lasted. `faults` lists the kinds that
   * may lose changes; the default is `LOSS_FAULTS`. Promises about what reads return then hold between such faults. A
   * run tests this promise only if such a fault is injected more than `bound` after a change.
   *
   * With `unless`, other faults may delay the copy that survives. A change is then safe only once it has been followed
   * by a time of `bound` without any fault.
   */
  | {
      readonly property: "loss-bounded";
      readonly bound: Duration;
      readonly faults?: readonly FaultKind[];
      readonly unless?: "delayed";
    }
  /**
   * No change that a read returned is undone later, even if the change was never acknowledged. Changes that asked for a
   * weaker level of acknowledgement than `sync` are exempt.
   */
  | { readonly property: "no-dirty-reads"; readonly sync: SyncMode }
  /**
   * If a client asks for session consistency, its reads include its own writes and everything it has read before. With
   * `positions`, the answer to every read, with or without that request, reports exactly the position of the data that
   * was read.
   */
  | { readonly property: "session-reads"; readonly positions?: "exact" }
  /**
   * Changes, and reads that ask the primary, are answered only by a node that is the primary at some moment between the
   * call and the answer. A node that has been replaced without knowing it still counts as the primary of its earlier
   * epoch.
   */
  | { readonly property: "answered-by-primary" }
  /**
   * If a read asks for a limit on staleness, it stays within it, compared with the acknowledged writes of its own
   * epoch. With `unless`, this is not promised in a run in which a node's machine is suspended, because its clock
   * stops.
   */
  | { readonly property: "fresh-as-asked"; readonly unless?: "suspend" }
  /**
   * A core is a set of hosts that is sufficient for progress; see `Topology.cores`. Once the faults of a core are
   * repaired, all its nodes have the same data within this time. Without `Topology.survey`, each key is read through
   * the design's client from the primary and from every replica, until the answers agree. A node that returns no value
   * breaks the promise, unless it always refers clients to the primary.
   */
  | { readonly property: "converges"; readonly within: Duration }
  /**
   * Once the faults of a core are repaired, a change succeeds within this time. After that, a read of all data that
   * clients used succeeds too, every operation gets a result, and each node of the core is ready again and answers clients as it did before. A node
   * whose data a fault has damaged or erased may stay out.
   */
  | { readonly property: "progress"; readonly within: Duration }
  /**
   * Until the first fault is injected or an operator acts, every operation succeeds within this time, unless the stored
   * data rules it out, as for a failed compare-and-set, it ends in a conflict, or it is part of a load that measures
   * performance.
   */
  | { readonly property: "serves-when-calm"; readonly within: Duration }
  /** Every operation ends within this time, if only with an error or an unknown result. */
  | { readonly property: "answers-in-time"; readonly within: Duration }
  /** No read is staler than this limit. */
  | { readonly property: "staleness-bounded"; readonly bound: Duration }
  /**
   * Once the faults of a core are repaired and nobody uses the cluster, nothing remains of finished or abandoned work
   * after this time; see `Topology.leftovers`.
   */
  | { readonly property: "cleans-up"; readonly within: Duration }
  /** Nodes discard data as damaged or lost only after a fault that really damages or erases data. */
  | { readonly property: "sound-data-kept" }
  /** Nodes can read every message of the cluster's own nodes, clients and operators. */
  | { readonly property: "messages-understood" }
  /** A replica never serves a version that is older than the newest durable one by more than this limit. */
  | { readonly property: "version-current"; readonly bound: Duration }
  /** No read misses a write that was acknowledged longer ago than this limit because a file with it is unavailable. */
  | { readonly property: "acknowledged-readable"; readonly bound: Duration }
  /** A read of several keys returns values that all existed at one position in the order of writes. */
  | { readonly property: "reads-whole" }
  /**
   * The history passes the judge of the design's `workload`. A design with a workload always promises this. With
   * `of: "primary"`, reads of replicas are exempt.
   */
  | { readonly property: "workload"; readonly of?: "all" | "primary" };

/**
 * The faults that may lose recent changes under the promise "loss-bounded", unless the promise names others: crashes,
 * lost disks, and operators' actions.
 */
// Judges read `losesRecentChanges` in runs/faults/fault-table.ts, which designs must not import. This public list
// repeats those kinds for them, and a test of the table keeps the two equal.
export const LOSS_FAULTS: readonly FaultKind[] = [
  "kill",
  "power-loss",
  "wipe",
  "restore",
  "device-lost",
  "disk-server-crash",
  "operator",
];

/** What careful designs promise about the time that clients wait. */
export const SERVICE: readonly ModePromise[] = [
  // Much longer than any operation takes in a cluster that nothing disturbs.
  { property: "serves-when-calm", within: 2 * SECOND },
  // Twice the time after which a client gives up, because its clock may be slow.
  { property: "answers-in-time", within: 10 * SECOND },
];
