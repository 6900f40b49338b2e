/** What the verifier knows about its run, and what it finds. */
import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import type { TraceEvent } from "../../host/trace.ts";
import type { ClusterClient } from "../../topologies/clients/client-interface.ts";
import type { NodeBuilds } from "../../topologies/definition/compiled-program.ts";
import type { Build, ReplicaReport } from "../../topologies/definition/topology.ts";
import type { ClientWorkload } from "../plans/plan.ts";
import type { WorkloadRun } from "../workloads/workload-run.ts";
import type { OperationRecorder } from "./client.ts";
import type { Leaders } from "./healed-nodes.ts";

/** The verifier's pause between two attempts. */
export const RETRY: Duration = 200 * MILLISECOND;

/** The keys of each workload. */
export type UsedKeys = ReadonlyMap<ClientWorkload, ReadonlySet<string>>;

export interface VerifierSurroundings extends OperationRecorder {
  /** Returns the process number under which operations of a workload are recorded. */
  readonly processOf: (workload: ClientWorkload) => number;
  /** The workload whose change shows that the cluster works again. */
  readonly probed: ClientWorkload;
  /** The workload of the design, if it has one. */
  readonly custom: WorkloadRun | undefined;
  readonly clientsFinished: () => boolean;
  /** The nodes that can be upgraded. */
  readonly builds: ReadonlyMap<string, NodeBuilds> | undefined;
  /** The healed core; undefined before the healing. */
  readonly healed: () => readonly string[] | undefined;
  readonly untilHealed: () => Promise<void>;
  /** How long a change may take to succeed again, and then each read, on the host's clock. */
  readonly within: () => Duration;
  /** Whether a disk was destroyed that the design cannot do without, so that it may never work again. */
  readonly hasLostVitalDisk: () => boolean;
  /** Whether data that cannot be read is as good as lost, although the design promises no progress. */
  readonly mustBeReadable: () => boolean;
  /** Names the running nodes, inside and outside the core: any of them may answer a read. */
  readonly running: () => readonly string[];
  /** Names the nodes that must serve again: those of the healed core that run, unless a fault excuses them. */
  readonly awaited: () => readonly string[];
  readonly isReady: (node: string) => boolean;
  /** Whether what a node lacks is lost, although no change succeeds. Another node may only not have applied it yet. */
  readonly speaksForCluster: (node: string) => boolean;
  readonly findLeaders: () => Leaders | undefined;
  /** Whether exactly one node is known to lead, and none has taken over since a true time. */
  readonly hasLedSince: (time: number) => boolean;
  /** Ends all network partitions, inside and outside the core. */
  readonly reconnect: () => void;
  /**
   * How long after that all nodes of the core may take to hold the same data; undefined when the mode promises no
   * bound.
   */
  readonly convergence: Duration | undefined;
  /** Returns the keys to read at the end. */
  readonly used: () => UsedKeys;
  /** Asks the nodes what they hold; undefined if only reads can tell. */
  readonly survey: (() => Promise<readonly ReplicaReport[]>) | undefined;
  /** Whether every node speaks for the cluster, and not only a primary. */
  readonly isLeaderless: boolean;
  /** How many nodes the cluster has. */
  readonly size: number;
  /** How the cluster cleans up at the end; undefined if it need not. */
  readonly cleanup:
    | {
        readonly within: Duration;
        /** Returns what has not been cleaned up yet; undefined if it is too early to tell. */
        readonly leftovers: () => readonly TraceEvent[] | undefined;
      }
    | undefined;
}

export type VerifierTask = (host: Host, client: ClusterClient, surroundings: VerifierSurroundings) => Promise<void>;

/** A healed node that does not serve. */
export interface SilentNode {
  readonly node: string;
  /** A node that is not ready is known by its build if an upgrade or a rollback has changed that. */
  readonly symptom: "node-not-ready" | `${Build}-build-not-serving` | "node-silent" | "node-refuses";
  /** The error of the last read that was sent to it; undefined if it is not ready. */
  readonly code?: string;
}

/** An operation that got no result in the run, and none either when it was repeated after the end. */
export interface StuckOperation {
  readonly op: string;
  readonly key: string;
  /** True time at which it was invoked in the run. */
  readonly failedAt: number;
  /** For how long it was repeated, and the last error. */
  readonly tried: Duration;
  readonly code: string;
}

/** What the reads from all nodes have shown. */
export interface ReplicaReads {
  /** Whether nodes were really compared: false if the client always asks one node, or if a node never answers. */
  readonly compared: boolean;
  /** Two recorded reads of the same key, by their index, that still differed when the time was up. */
  readonly differing?: readonly [number, number];
  /** A node of the core that had still returned no value for some key when the time was up. */
  readonly silent?: SilentNode;
}

/** What the verifier found besides its recorded operations. */
export interface Verification {
  /** Time from the healing until a change succeeded, on the verifier's clock; undefined until then. */
  recovered: Duration | undefined;
  /** Time from then until all nodes of the core held the same data; undefined until then. */
  converged: Duration | undefined;
  /** What the nodes of the core held when last asked. */
  replicas: readonly ReplicaReport[];
  /** What reads from all nodes have shown, if the design has no survey. */
  reads?: ReplicaReads;
  /** A node that did not serve when the verifier last looked, and whether its time was up by then. */
  silent?: (SilentNode & { readonly isOverdue: boolean }) | undefined;
  /**
   * The final read that has not succeeded, for how long it was tried, and its last error; undefined if there is none.
   */
  unread: { readonly keys: string; readonly tried: Duration; readonly code: string } | undefined;
  /** Whether that read was given up, although the data `mustBeReadable`. Default false. */
  isUnreadable?: boolean;
  /** Whether the final reads were made in a cluster that has not recovered from the loss of a disk. Default false. */
  hasReadRemains?: boolean;
  /** The keys for which the `finish` of a user's workload has come to its end. Default none. */
  finishedKeys?: readonly string[];
  /** The key for which that `finish` has tried longest before it said that it could not see everything. */
  unfinished?: { readonly keys: string; readonly tried: Duration };
  /** The index of the first call of that `finish`; undefined before it begins. */
  firstFinal?: number;
  /** Whether the cluster has been left alone to clean up. Default false. */
  rested?: boolean;
  /** What had not been cleaned up when the verifier last looked. */
  leftovers: readonly TraceEvent[];
  /** How long the cluster has been left alone by then. */
  restedFor: Duration;
}
