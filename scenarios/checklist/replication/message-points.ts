/**
 * Finds the kinds of messages between nodes in the trace of a profile. The messages of a binary protocol all have one
 * name, so they are also told apart by the phase of the run, their direction, and the role of the node.
 */

import { messageKind } from "../../../host/message-name.ts";
import { isEvent } from "../../../runs/events.ts";
import type { FaultReport } from "../../../runs/faults/fault-report.ts";
import { definitionOf } from "../../../runs/faults/fault-table.ts";
import type { MessageStep } from "../../../runs/faults/trigger.ts";
import type { NetworkTraceEvent } from "../../../sim/network/network-events.ts";
import { UNNAMED } from "../../../sim/network/packet.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import type { Duration } from "../../kit.ts";

/** A step at which a fault can aim. */
export interface MessagePoint extends MessageStep {
  /**
   * - `work`: clients work, and the roles are settled.
   * - `takeover`: the leader has failed, and its successor has hardly begun.
   * - `return`: the node that takes the step is just back from a crash.
   * - `healing`: a partition has ended.
   */
  readonly phase: "work" | "takeover" | "return" | "healing";
  /** The role of the node that takes the step; undefined if no node reports one. */
  readonly role?: "primary" | "replica";
  /** Whether the messages are datagrams. Default false. */
  readonly isDatagram?: boolean;
  /** How often the profile saw the step. */
  readonly count: number;
}

export interface ProfiledRun {
  readonly records: readonly TraceRecord[];
  readonly faults: readonly FaultReport[];
  /** True time at which the cluster was ready. The messages of its first start never come again. */
  readonly readyAt: number;
  readonly nodes: readonly string[];
  /** Undefined if no node takes over from another. */
  readonly takeover: Duration | undefined;
}

/** A successor's first messages come this much later than the profile's time for a takeover, at most. */
const TAKEOVER_MARGIN = 1.1;
/** The profile makes dozens of operations, so the messages of each come more often than this. */
const MIN_COUNT_OF_WORK = 10;

export function listMessagePoints(run: ProfiledRun): MessagePoint[] {
  const points = new Map<string, MessagePoint>();
  const faultFree = new Set<string>();
  /** For each point, the failures of a leader after which it was seen. */
  const seenAfter = new Map<string, Set<number>>();
  const failures = run.faults.flatMap(({ injection }) => (injection?.primary === true ? injection.from : []));
  const firstInjection = run.faults[0]?.injection?.from ?? Infinity;
  let leader: string | undefined;
  for (const { data, host, time } of run.records) {
    if (isEvent(data, "epoch-began")) leader = host;
    if (time < run.readyAt || (data.kind !== "message-sent" && data.kind !== "message-delivered")) continue;
    const { from, to, packet, name = UNNAMED.name, outcome } = data as NetworkTraceEvent & { kind: "message-sent" };
    const isBetweenNodes = from !== to && run.nodes.includes(from) && run.nodes.includes(to);
    if (!isBetweenNodes || (packet !== "data" && packet !== "datagram")) continue;
    const [edge, node] = data.kind === "message-sent" ? (["sent", from] as const) : (["delivered", to] as const);
    const phase = findPhase(run, time, node, node === from ? to : from);
    if (phase === undefined) continue;
    const role: MessagePoint["role"] = node === leader ? "primary" : "replica";
    const message = messageKind({ name, ...(outcome && { outcome }) });
    const step = { message, edge, ...(packet === "datagram" && { isDatagram: true }) };
    const point = { ...step, phase, ...(leader !== undefined && phase !== "return" && { role }) } as const;
    const key = JSON.stringify(point);
    if (time < firstInjection) faultFree.add(message);
    points.set(key, { ...point, count: (points.get(key)?.count ?? 0) + 1 });
    seenAfter.set(key, (seenAfter.get(key) ?? new Set<number>()).add(failures.findLastIndex((from) => from <= time)));
  }
  // A step that only some takeovers had belongs to a slow timer, or to the return of the node that had failed before.
  const isRepeatable = (key: string, { phase }: MessagePoint): boolean =>
    phase !== "takeover" || seenAfter.get(key)?.size === failures.length;
  return separateHealing(
    [...points].flatMap(([key, point]) => (isRepeatable(key, point) ? point : [])),
    faultFree,
  );
}

/** Returns undefined for a step that no item can bring about, such as a message to a node that is down. */
function findPhase(run: ProfiledRun, time: number, node: string, peer: string): MessagePoint["phase"] | undefined {
  const { faults, takeover } = run;
  const { planned, injection } =
    faults.findLast((fault) => fault.injection !== undefined && fault.injection.from <= time) ?? {};
  if (planned === undefined || injection === undefined) return "work";
  const { hosts, primary, from, to } = injection;
  if (!hosts.includes(node) && !hosts.includes(peer))
    return primary && takeover !== undefined && time < from + TAKEOVER_MARGIN * takeover ? "takeover" : "work";
  if (time < to) return undefined;
  if (definitionOf(planned.fault.kind).crash !== true) return "work";
  return hosts.includes(node) ? "return" : undefined;
}

/**
 * TCP delivers what a partition has held up only seconds after its end, at a time that looks like any other. A step that
 * hardly ever came at such times is no part of the usual work, but a late effect of that partition.
 *
 * @param calm the names of the messages before the first fault
 */
function separateHealing(points: readonly MessagePoint[], faultFree: ReadonlySet<string>): MessagePoint[] {
  const isRare = ({ message, phase, count }: MessagePoint): boolean =>
    phase === "work" && count < MIN_COUNT_OF_WORK && !faultFree.has(message);
  const found = points.filter((point) => !isRare(point));
  for (const { role: _, ...point } of points.filter(isRare))
    if (!found.some((other) => other.message === point.message && other.edge === point.edge))
      found.push({ ...point, phase: "healing" });
  return found;
}
