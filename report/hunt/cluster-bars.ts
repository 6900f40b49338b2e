/** What the lanes of a cluster show besides its steps: who leads in which epoch, and the sides of each partition. */
import type { Machines } from "../../explain/facts/machines.ts";
import { listLeaderships } from "../../explain/facts/leaderships.ts";
import type { StoryRecord } from "../../explain/facts/events.ts";
import { positionOf } from "../../explain/timeline/row-position.ts";
import type { EventRow, LifetimeBar, RowPosition } from "../../explain/timeline/sequence.ts";
import type { FaultReport } from "../../runs/faults/fault-report.ts";
import { cutsLink, partitionRules } from "../../runs/faults/network-faults.ts";
import { countUntil } from "../../runs/judge/operation-trace.ts";
import type { TraceRecord } from "../../sim/trace.ts";

export interface LeadershipBar extends LifetimeBar {
  readonly epoch?: number | undefined;
}

/** Nodes that a partition separates from the same other nodes. */
export interface PartitionSide {
  readonly hosts: readonly string[];
  /** Its place among the drawn sides of its partition. */
  readonly place: number;
  readonly start: RowPosition;
  readonly end: RowPosition;
}

/** Returns a bar for each time in which a server led; none if its adapter reports no leaders. */
export function listLeadershipBars(records: readonly TraceRecord[], rows: readonly EventRow[]): LeadershipBar[] {
  return listLeaderships(records as readonly StoryRecord[]).map(({ host, epoch, begin, end }) => ({
    kind: "primary",
    host,
    epoch,
    first: begin.index,
    last: end?.index,
    start: positionOf(rows, begin.index),
    end: positionOf(rows, end?.index ?? Infinity),
  }));
}

/** Leaves out a side with the majority of the nodes, from which the others then stand out. */
export function listSides(
  records: readonly TraceRecord[],
  rows: readonly EventRow[],
  { nodes, clients }: Machines,
  faults: readonly FaultReport[],
): PartitionSide[] {
  const rowAt = (time: number): RowPosition => {
    const own = rows.findIndex((row) => row.time === time && records[row.record]?.data["fault"] === "partition");
    return own >= 0 ? own : positionOf(rows, countUntil(records, time - 1));
  };
  return faults.flatMap(({ planned: { fault }, injection }) => {
    if (fault.kind !== "partition" || injection === undefined) return [];
    const rules = partitionRules(fault.shape, injection.hosts, { servers: nodes, clients });
    const listUnreachable = (host: string): string =>
      nodes.filter((other) => other !== host && (cutsLink(rules, host, other) || cutsLink(rules, other, host))).join();
    const [start, end] = [rowAt(injection.from), injection.to === Infinity ? rows.length - 0.5 : rowAt(injection.to)];
    return [...new Set(nodes.map(listUnreachable))]
      .filter((others) => others !== "" && start < end)
      .map((others) => nodes.filter((host) => listUnreachable(host) === others))
      .filter((hosts) => 2 * hosts.length <= nodes.length)
      .map((hosts, place) => ({ hosts, place, start, end }));
  });
}
