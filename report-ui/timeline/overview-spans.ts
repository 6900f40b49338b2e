import type { Lifetime } from "../../explain/facts/lifetimes.ts";
import { findSpans } from "../../explain/timeline/spans.ts";
import type { SequenceSource } from "../../explain/timeline/sequence.ts";

/** What the overview shows on a machine's lane, in the order of drawing. */
export const OVERVIEW_KINDS = ["down", "fault", "primary", "flush", "compaction"] as const;

export type OverviewKind = (typeof OVERVIEW_KINDS)[number];

export interface OverviewSpan {
  readonly kind: OverviewKind;
  readonly host: string;
  /** True times in nanoseconds. */
  readonly from: number;
  readonly to: number;
}

/** Returns the roles and outages, in the order of their beginnings. */
export function findLifetimeSpans(records: SequenceSource["records"], lifetimes: readonly Lifetime[]): OverviewSpan[] {
  const timeOf = (record = -1): number => records.at(record)?.time ?? 0;
  const spans: OverviewSpan[] = [];
  for (const { kind, host, first, last } of lifetimes) {
    if (kind !== "primary" && kind !== "down" && kind !== "paused") continue;
    spans.push({ kind: kind === "paused" ? "down" : kind, host, from: timeOf(first), to: timeOf(last) });
  }
  return spans.sort((one, other) => one.from - other.from);
}

/** Returns the faults, flushes and compactions of a run, in the order of their beginnings. */
export function findMarkSpans({ records }: SequenceSource): OverviewSpan[] {
  return findSpans(records).flatMap(({ kind, begin, end = records.at(-1) ?? begin }) =>
    kind === "operation" || kind === "stall" ? [] : { kind, host: begin.host, from: begin.time, to: end.time },
  );
}

/** Converts spans to ranges of whole pixels, and joins those that touch, so that a long run needs few shapes. */
export function joinSpans(
  spans: readonly Pick<OverviewSpan, "from" | "to">[],
  toPixel: (time: number) => number,
): { left: number; right: number }[] {
  const ranges: { left: number; right: number }[] = [];
  for (const { from, to } of spans) {
    const left = Math.round(toPixel(from));
    const right = Math.max(left + 1, Math.round(toPixel(to)));
    const last = ranges.at(-1);
    if (last !== undefined && left <= last.right) last.right = Math.max(last.right, right);
    else ranges.push({ left, right });
  }
  return ranges;
}
