import type { FaultReport } from "../faults/fault-report.ts";
import { requestsOf } from "../load/requests.ts";
import { registerHistory } from "../judge/consistency/registers.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import { Distribution, DistributionError, type DistributionData } from "./distribution.ts";
import { METRIC_GROUPS } from "./catalogue.ts";
import type { MeasuredRun } from "./metric.ts";

/** The values of a metric in one run. */
export interface MeasuredMetric {
  readonly name: string;
  readonly values: DistributionData;
}

/** The metrics of one run, by name. Plain data. Metrics without a value are left out. */
export type RunMetrics = readonly MeasuredMetric[];

/** What is known of a run that is over. */
export interface MetricsInput extends Omit<MeasuredRun, "all" | "registers" | "injections"> {
  /** What clients and the verifier did, in order of invocation. */
  readonly operations: readonly RecordedOperation[];
  readonly faults: readonly FaultReport[];
}

/** Computes the metrics of a run that has ended. @param groups by default all */
export function measureRun({ operations: all, faults, ...rest }: MetricsInput, groups = METRIC_GROUPS): RunMetrics {
  const ofClients = all.filter(({ by }) => by === "client");
  // Not every group needs the history, and a long one takes a while to build.
  let registers: MeasuredRun["registers"] | undefined;
  const run: MeasuredRun = {
    ...rest,
    operations: rest.load === undefined ? ofClients : requestsOf(ofClients, rest.load),
    all,
    get registers() {
      return (registers ??= registerHistory(all));
    },
    // Some faults wait for a moment, so they may hit in another order than that of the plan.
    injections: faults
      .flatMap(({ planned, injection }) =>
        injection === undefined ? [] : [{ kind: planned.fault.kind, ...injection }],
      )
      .sort((a, b) => a.from - b.from),
  };
  const measured = new Map<string, Distribution>();
  const add = (metric: string, value: number): void => {
    let values = measured.get(metric);
    if (values === undefined) measured.set(metric, (values = new Distribution()));
    try {
      values.add(value);
    } catch (error) {
      if (!(error instanceof DistributionError)) throw error;
      throw new DistributionError(`${metric}: ${error.message}`);
    }
  };
  for (const group of groups) group.measure(run, add);
  return [...measured]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, distribution]) => ({ name, values: distribution.data }));
}
