import type { TraceEvent } from "../../../host/trace.ts";
import { isEvent, type EventOf } from "../../events.ts";
import { isOrdinaryOperation } from "../../plans/plan-schema.ts";
import type { Plan } from "../../plans/plan.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findingAt } from "../findings.ts";
import { isDecodable } from "../../plans/operation-table.ts";

/** What a node traces when it cannot decode a request, a frame or a message. */
export const UNREADABLE = ["control-refused", "frame-dropped", "frame-refused", "message-dropped"] as const;

/** The reasons of "message-dropped" that mean a failure to decode. The network and Raft also trace this event. */
const UNDECODED: ReadonlySet<unknown> = new Set(["malformed", "newer-version", "unknown-kind", "other-cluster"]);

function isUnreadable(event: TraceEvent): boolean {
  // WAL streaming also refuses frames that it can read, but has no use for.
  if (isEvent(event, "frame-refused")) return event.fault !== "out-of-place";
  return isEvent(event, "message-dropped") ? UNDECODED.has(event.reason) : isEvent(event, ...UNREADABLE);
}

/**
 * Finds the first message that a node could not read, although only the cluster's own nodes, clients and operators had
 * sent any. Senders try again or take another way, so nothing else may show that an encoder and its decoder disagree.
 */
export function unreadMessages({ observed, nonsenseFrom }: Evidence): Finding[] {
  const found = observed.find(({ data }) => isUnreadable(data));
  if (found === undefined || found.time >= (nonsenseFrom?.() ?? Infinity)) return [];
  const { host, time } = found;
  const data = found.data as EventOf<(typeof UNREADABLE)[number]>;
  const reason = String(data.detail ?? data.reason ?? data.fault);
  return [findingAt("message-not-understood", host, time, { host, reason })];
}

/**
 * Whether a client asks for something that nodes are right to refuse, which is possible only in an unvalidated plan. An
 * ordinary operation is valid even if the nodes' decoder refuses it, or a bug in that decoder would excuse itself.
 */
export function hasInvalidStep({ clients }: Pick<Plan, "clients">): boolean {
  return clients.some(({ steps }) =>
    steps.some(({ operation }) => !isDecodable(operation) && !isOrdinaryOperation(operation)),
  );
}
