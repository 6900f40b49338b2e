import type { RunMetrics } from "../../runs/metrics/measure-run.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Contents } from "../contents/contents.ts";
import type { CausalGraph } from "./causality.ts";
import type { StoryTrace } from "./events.ts";
import type { StateSamples } from "./state-samples.ts";
import type { Machines } from "./machines.ts";
import type { RunSummary } from "./run-summary.ts";
import type { StateChange } from "./state-recorder.ts";

/** What was recorded of a run, as plain data. */
export interface RunFacts {
  /** The whole trace. The `index` of a record is its position in this list. */
  readonly records: readonly TraceRecord[];
  readonly causes: CausalGraph;
  readonly machines: Machines;
  /** The changes of node states, in order. */
  readonly states: readonly StateChange[];
  /** What the picture shows of memory, logs, tables and the network. */
  readonly stateSamples: StateSamples;
  /** What messages said and nodes stored. A run that an older version saved has none. */
  readonly contents?: Contents;
  /** Whether each node may apply writes in an order of its own, as those of a user's design may. */
  readonly hasUnrelatedLogs?: boolean;
  readonly isLeaderless?: boolean;
  /** The operations of clients and of the verifier, ordered by invocation. */
  readonly operations: readonly RecordedOperation[];
  readonly summary: RunSummary;
  readonly metrics: RunMetrics;
}

/** The facts that every run with a retained trace has, even without a recorder. */
export interface TracedFacts extends Pick<RunFacts, "operations" | "machines"> {
  readonly trace: StoryTrace;
}
