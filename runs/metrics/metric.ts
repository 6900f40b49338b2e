import type { Operation } from "../../checkers/history.ts";
import type { Duration } from "../../host/time.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Complexity } from "../../topologies/definition/topology.ts";
import type { TraceKind } from "../events.ts";
import type { Fault } from "../faults/fault.ts";
import type { InjectionReport } from "../faults/fault-report.ts";
import type { FullLoad } from "../load/load.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import type { WorldCounters } from "./costs.ts";

/** The unit of a metric's values. "ns": nanoseconds of true time. */
export type Unit = "ns" | "bytes" | "count";

/** Something that is measured in a run. It has none, one or many values. Its title is the message `metric-NAME`. */
export interface Metric {
  /**
   * Its name in reports and claims. "x/" is a family: its metrics are called "x/" plus a label that occurs in a run.
   */
  readonly name: string;
  readonly unit: Unit;
  /** Which values are better for a user; undefined if neither is. */
  readonly better: "lower" | "higher" | undefined;
}

/** The sum of one metric over all runs, divided by the sum of another. Its title is the message `metric-NAME`. */
export interface Ratio {
  readonly name: string;
  /** "share": from 0 to 1. "per-second": of true time. */
  readonly unit: "share" | "per-second" | "bytes" | "count";
  readonly better: Metric["better"];
  readonly of: string;
  readonly to: string;
}

/** What metrics can measure of a run that is over. */
export interface MeasuredRun {
  /** What clients did. Of a load, each request is one operation, from the moment at which it was due. */
  readonly operations: readonly RecordedOperation[];
  /** What clients and the verifier did, in order of invocation. */
  readonly all: readonly RecordedOperation[];
  /** What clients and the verifier did to registers, as checkers take it: see `registerHistory`. */
  readonly registers: readonly Operation[];
  /** What nodes, clients and operators traced: at least the kinds of events that groups observe. */
  readonly observed: readonly TraceRecord[];
  /** The planned faults that were injected, in order of time. */
  readonly injections: readonly (InjectionReport & { readonly kind: Fault["kind"] })[];
  /** True time of the healing; undefined when there was none. */
  readonly healedAt: number | undefined;
  /** Whether the final reads were made in a cluster that has not recovered from the loss of a disk. Default false. */
  readonly hasReadRemains?: boolean | undefined;
  /** How long the healed nodes took to agree once a change had succeeded; undefined if they did not, or need not. */
  readonly converged: Duration | undefined;
  /** The size of the design; undefined if it was never counted. */
  readonly complexity?: Complexity | undefined;
  readonly counters: WorldCounters;
  /** The load; undefined if the plan lists the steps of its clients. */
  readonly load?: FullLoad | undefined;
  /** Undefined for a model. `cleanupTimes` are the true times at which a node replaced or removed a file before any restart. */
  readonly realProgram?: { readonly cleanupTimes: readonly number[] } | undefined;
  /** Whether clients repeat their last operation until it succeeds. Default false. */
  readonly repeatsUntilSuccess?: boolean;
  /** True time at the end, in nanoseconds. */
  readonly time: number;
}

/** Metrics that are computed together. */
export interface MetricGroup {
  readonly metrics: readonly Metric[];
  /** The kinds of trace events that it needs. */
  readonly observes?: readonly TraceKind[];
  /** Adds each value: a whole number of the metric's unit, from 0. Must not change anything. */
  measure(run: MeasuredRun, add: (metric: string, value: number) => void): void;
}
