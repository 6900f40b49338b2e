import { formatRoughly } from "../../messages/format.ts";
import { Distribution } from "../../runs/metrics/distribution.ts";
import type { Recording } from "../../explain/recording/run-outcome.ts";

/** The measured system from which lessons take all figures that compare designs. */
export const SYSTEM = "one-rack";

/** The figures of a run that a lesson can show. */
export const FIGURES = [
  /** The median time until a write was acknowledged, in nanoseconds. */
  "write-latency",
  /** Acknowledged writes that were missing at the end. */
  "lost-writes",
  /** The longest time until a read was answered, in nanoseconds. */
  "slowest-read",
  "failed-reads",
  /** Reads that returned data which had been replaced before they began. */
  "stale-reads",
  /** The longest time in which no write succeeded although clients tried, in nanoseconds. */
  "outage",
] as const;

export type Figure = (typeof FIGURES)[number];
export type Figures = Readonly<Record<Figure, number>>;

/** The figures that count operations. The others are times. */
export const COUNTS = ["lost-writes", "failed-reads", "stale-reads"] as const satisfies readonly Figure[];

function isCount(figure: Figure): figure is (typeof COUNTS)[number] {
  return COUNTS.some((count) => count === figure);
}

/** Returns the figures of a lesson's run. */
export function figuresOf({ operations, metrics }: Recording): Figures {
  const measured = new Map(metrics.map(({ name, values }) => [name, Distribution.of(values)]));
  const valuesOf = (name: string): Distribution => measured.get(name) ?? new Distribution();
  // Compute the median from the operations, because the metric's histogram gives only a rounded value.
  const writes = operations
    .filter(({ by, readOnly, outcome }) => by === "client" && !readOnly && outcome === "ok")
    .map(({ completed, invoked }) => completed - invoked)
    .sort((one, other) => one - other);
  return {
    "write-latency": writes[Math.floor(writes.length / 2)] ?? 0,
    "lost-writes": valuesOf("lost-writes").sum,
    "slowest-read": valuesOf("read-latency").max,
    "failed-reads": valuesOf("reads").sum - valuesOf("reads-ok").sum,
    "stale-reads": valuesOf("stale-reads").sum,
    outage: valuesOf("write-outage").max,
  };
}

/** Returns undefined if there is no such figure. */
export function figureText(figure: Figure, figures: Figures): string | undefined {
  const value = figures[figure] as number | undefined;
  if (value === undefined) return undefined;
  return isCount(figure) ? String(value) : formatRoughly(value);
}
