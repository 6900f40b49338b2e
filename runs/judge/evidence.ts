import type { Duration } from "../../host/time.ts";
import type { NodeCrash } from "../../sim/machine.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { FaultKind } from "../../topologies/definition/fault-model.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { Excuse } from "../faults/excuse.ts";
import type { BrokenInvariant } from "../watches/invariant-watch.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import type { StuckOperation, Verification } from "../clients/verification.ts";
import type { LoneOutage } from "./availability/lone-outage.ts";
import type { CheckBudget } from "./consistency/order.ts";
import type { UndisturbedStep } from "./availability/refused-steps.ts";

/** Everything that is known about a run when it is judged. */
export interface Evidence {
  readonly topology: Topology;
  /** The group of each node, by host. Default: the design has no `groups`. */
  readonly groups?: ReadonlyMap<string, string>;
  /** The names of the nodes. Default: not known. */
  readonly nodes?: readonly string[];
  /** What the faults that went beyond the mode's fault model excuse. */
  readonly excuse: Excuse;
  /** What clients and the verifier did, in order of invocation. */
  readonly operations: readonly RecordedOperation[];
  /** What nodes traced, of the kinds in `OBSERVED_KINDS` at least. */
  readonly observed: readonly TraceRecord[];
  readonly crashes: readonly NodeCrash[];
  /** Returns the true time of the last disk error that a process had got when it traced an event. */
  readonly findDiskError?: (record: TraceRecord) => number | undefined;
  /** True time at which the first fault hit or an operator first acted; Infinity if nothing happened. */
  readonly faultFreeUntil: number;
  /** True time at which the first fault beyond the fault model hit; Infinity if none did. */
  readonly beyondModelFrom?: number;
  /**
   * The faults that hit nodes or disks, with the true times of their beginning and end. A stop after a disk error
   * counts as a kill. Default none.
   */
  readonly injections?: readonly {
    readonly kind: FaultKind;
    readonly hosts: readonly string[];
    readonly from: number;
    readonly to: number;
    /** See `InjectionReport.stoppedAt`. */
    readonly stoppedAt?: number | undefined;
  }[];
  /** The operator's steps during which nothing else happened to the cluster. Default none. */
  readonly steps?: readonly UndisturbedStep[];
  /** The first fault, if the other nodes must take over from the one that it hit. */
  readonly outage?: LoneOutage | undefined;
  /** For the actions that must be complete soon, the kinds of events that show it. Default none. */
  readonly completions?: ReadonlyMap<string, string>;
  /** True time of the first fault that damages or erases data; Infinity if there was none. */
  readonly damageFrom: number;
  /** Returns the true time from which nodes may get messages that they cannot read. Default never. */
  readonly nonsenseFrom?: () => number;
  /** Whether priorities made some processors, disks or links late at every step. Default false. */
  readonly isSlowed?: boolean;
  /** How long each client tries to carry out an operation, where the plan says so. */
  readonly patience?: readonly (Duration | undefined)[];
  /** Whether a fault stopped the process of a client for a while. */
  readonly clientsPaused: boolean;
  /** Whether the machine of a node was suspended, so that its clock stopped. Default false. */
  readonly suspended?: boolean;
  /** The largest share by which a fault made a clock run fast. Default 0. */
  readonly drift?: number;
  /** The step invariants that did not hold, in order of time. */
  readonly broken: readonly BrokenInvariant[];
  /** What the verifier found after the healing; undefined when there was no healing. */
  readonly healing: (Readonly<Verification> & { readonly at: number }) | undefined;
  /** What was found after the end of a run in which nothing else is wrong. Default: nothing. */
  readonly stuck?: StuckOperation;
  /** See `NodeRestarts.survivorDelay`. Default 0. */
  readonly survivorDelay?: Duration;
  /** Whether every client did all its steps before the limit. */
  readonly clientsFinished: boolean;
  /** Whether the verifier, too, came to its end. */
  readonly finished: boolean;
  /** True time at the end, in nanoseconds. */
  readonly time: Duration;
  /** True time at which the run is aborted. */
  readonly limit: Duration;
  /** The limits of each search, after which it ends without an answer. Default: a few seconds. */
  readonly budget?: CheckBudget | undefined;
}
