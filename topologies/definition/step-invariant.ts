/** How a design states what must hold throughout a run, and what the simulator shows to such a check. */
import type { Statement } from "../../host/host.ts";
import type { MonotonicTime } from "../../host/time.ts";
import type { TraceEvent } from "../../host/trace.ts";
import type { NodeState } from "./topology.ts";

/** A condition that must hold after every step of a run. */
export interface StepInvariant {
  readonly name: string;
  /** Starts to watch a run. The returned object keeps whatever must be remembered between steps. */
  watch(): StepWatch;
}

/**
 * How far a node has relied on a right, such as being the primary, and how far it has verified that it still has the
 * right. Both numbers are readings of the same counter or clock, such as the number of the node's writes.
 */
export interface Coverage {
  /** The reading at the latest effect for which the node has relied on the right. */
  readonly used: number;
  /** The reading at the latest effect that was complete when the node's last successful check of the right began. */
  readonly covered: number;
}

/** Returns what the monotonic clock of a running node shows at this moment of true time. */
export type ClockReadings = (host: string) => MonotonicTime;

/** A live view of the files in a directory, limited to what would certainly survive a power loss. */
export interface DurableDirectory {
  names(): Iterable<string>;
  sizeOf(name: string): number;
  /** Fills a buffer. The range must lie within the file. */
  read(name: string, buffer: Uint8Array, position: number): void;
}

/** What the simulator knows about the node that has called `Host.witness`. */
export interface Speaker {
  readonly host: string;
  readonly group: number | undefined;
  /** True time. */
  readonly time: number;
  durable(mount: "local" | "shared", directory: string): DurableDirectory;
  /** Reports whether the node's disk may have dropped or changed data that it had reported as durable. */
  isMisled(): boolean;
}

/** Checks an invariant during one run. */
export interface StepWatch {
  /**
   * Called after each step in which a node ran and at the end of the run, with the states of all running nodes. See
   * {@link Topology.tracesChanges} for the steps that may be skipped.
   *
   * @param before the states at the last call. The state of a node that has not changed may be the same object
   * @returns the violation as a message id with its parameters; undefined if there is none
   */
  check(
    nodes: ReadonlyMap<string, NodeState>,
    before?: ReadonlyMap<string, NodeState>,
    clocks?: ClockReadings,
  ): TraceEvent | undefined;

  /** Called within a step, with each statement that a node passes to `Host.witness`. Returns the same as `check`. */
  witness?(statement: Statement, speaker: Speaker): TraceEvent | undefined;

  /** Whether `witness` sees all that matters. While every watch says so, no states are read for `check`. */
  readonly skipsSteps?: boolean;

  /** Whether the nodes have reported anything that it compares. If false at the end, it counts as not tested. */
  readonly hasObserved?: boolean | undefined;
}
