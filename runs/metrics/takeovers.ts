import type { TraceRecord } from "../../sim/trace.ts";
import { isEvent } from "../events.ts";
import type { MeasuredRun, MetricGroup } from "./metric.ts";

type Injection = MeasuredRun["injections"][number];

/** Measures the failovers that the faults of a load cause. Faults that overlap count as one, which begins with the first. */
export const takeovers: MetricGroup = {
  metrics: [
    // From a fault until another machine began to replace the primary. Without a value, the design does not trace that.
    { name: "detection-time", unit: "ns", better: "lower" },
    // From a fault until each group that changed its leader had a new one.
    { name: "takeover-time", unit: "ns", better: "lower" },
    // The faults of a kind after which a node took the lead.
    { name: "takeovers/", unit: "count", better: "lower" },
  ],
  observes: ["became-leader", "epoch-began", "role-changed", "supervisor-step", "operator-step"],
  measure({ load, injections, observed }, add) {
    if (load === undefined) return;
    const firsts = injections.filter((injection, at) => !overlaps(injections[at - 1], injection));
    for (const [at, { kind, from, hosts }] of firsts.entries()) {
      const until = firsts[at + 1]?.from ?? Infinity;
      // The group that stores a lease elects a leader too, but that one does not take over the data.
      const records = observed.filter(({ time, data }) => time >= from && time < until && data["part"] === undefined);
      const leaders = records.filter(({ data }) => isEvent(data, "became-leader", "epoch-began"));
      const last = leaders.findLast(
        (each) => each === leaders.find(({ data }) => data["group"] === each.data["group"]),
      );
      if (last === undefined) continue;
      add(`takeovers/${kind}`, 1);
      add("takeover-time", last.time - from);
      const detected = records.find((each) => beginsFailover(each) && !hosts.includes(each.host));
      if (detected !== undefined && detected.time <= last.time) add("detection-time", detected.time - from);
    }
  },
};

function overlaps(earlier: Injection | undefined, { from }: Injection): boolean {
  return earlier !== undefined && from <= earlier.to;
}

function beginsFailover({ data }: TraceRecord): boolean {
  return isEvent(data, "role-changed") ? data.role !== "follower" : isEvent(data, "supervisor-step", "operator-step");
}
