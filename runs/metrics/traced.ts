import type { TraceKind, EventOf } from "../events.ts";
import type { Metric, MetricGroup } from "./metric.ts";

/** A metric whose values are traced by nodes, or by the people who operate them. */
interface TracedMetric<Kind extends TraceKind> extends Metric {
  /** The kinds of the events. */
  readonly events: readonly Kind[];
  /** The field of the event that has the value. Without it, the events are counted: one value for each run. */
  readonly field?: keyof EventOf<Kind>;
  /** Events with this value in this field are left out. */
  readonly unless?: { readonly field: keyof EventOf<Kind>; readonly is: string };
}

/** A metric can name only a field of its own events. */
type AnyTracedMetric =
  | { [Kind in TraceKind]: TracedMetric<Kind> }[TraceKind]
  | TracedMetric<"operator-done" | "operator-step">;

const TRACED: readonly AnyTracedMetric[] = [
  {
    name: "operator-steps",
    unit: "count",
    better: "lower",
    events: ["operator-done", "operator-step"],
    // An operator who has to wait has not done a step.
    unless: { field: "step", is: "waits" },
  },
  { name: "operator-refusals", unit: "count", better: undefined, events: ["operator-refused"] },
  // What a primary knows of each replica, at regular times of its own clock, like PostgreSQL's write_lag, flush_lag,
  // replay_lag.
  { name: "write-lag", unit: "ns", better: "lower", events: ["replication-lag"], field: "write" },
  { name: "flush-lag", unit: "ns", better: "lower", events: ["replication-lag"], field: "flush" },
  { name: "replay-lag", unit: "ns", better: "lower", events: ["replication-lag"], field: "replay" },
  { name: "write-lag-bytes", unit: "bytes", better: "lower", events: ["replication-lag"], field: "writeBytes" },
  { name: "flush-lag-bytes", unit: "bytes", better: "lower", events: ["replication-lag"], field: "flushBytes" },
  { name: "replay-lag-bytes", unit: "bytes", better: "lower", events: ["replication-lag"], field: "replayBytes" },
  { name: "full-syncs", unit: "count", better: "lower", events: ["full-sync-installed"] },
  { name: "rewinds", unit: "count", better: undefined, events: ["rewound"] },
  { name: "incomplete-manifests", unit: "count", better: "lower", events: ["manifest-incomplete"] },
  { name: "changes-noticed", unit: "count", better: undefined, events: ["change-noticed"] },
];

/** Returns the kinds of the events from which a metric comes; none if it has another source. */
export function listTracedKinds(metric: string): readonly TraceKind[] {
  return TRACED.find(({ name }) => name === metric)?.events ?? [];
}

/** Metrics that count trace events, or collect a number from them. */
export const traced: MetricGroup = {
  metrics: TRACED,
  observes: TRACED.flatMap(({ events }) => events),
  measure({ observed }, add) {
    const counts = new Map(TRACED.filter(({ field }) => field === undefined).map(({ name }) => [name, 0]));
    for (const { data } of observed) {
      for (const { name, events, field, unless } of TRACED) {
        if (
          !(events as readonly string[]).includes(data.kind) ||
          (unless !== undefined && data[unless.field] === unless.is)
        )
          continue;
        const value = field === undefined ? undefined : data[field];
        if (field === undefined) counts.set(name, (counts.get(name) ?? 0) + 1);
        else if (typeof value === "number") add(name, value);
      }
    }
    for (const [name, count] of counts) add(name, count);
  },
};
