/** What the history of a queue says about its messages. Both its final calls and its judge ask this. */
import type { Duration } from "../../host/time.ts";
import type { Arguments } from "../../topologies/operations/custom-operation.ts";
import type { DataValue } from "../../topologies/operations/operation.ts";
import type { WorkloadCall } from "../../topologies/definition/workload.ts";
import { isTimely } from "./healed-cluster.ts";

interface Delivery extends Arguments {
  readonly value: string;
  readonly receipt: DataValue;
}

/** A message that the final calls have received and acknowledged, and that has come again. */
interface Return {
  readonly value: string;
  readonly received: WorkloadCall;
  readonly ack: WorkloadCall;
  readonly again: WorkloadCall;
  /** Whether the `ack` came so soon after the delivery that it had to remove the message. */
  readonly wasTimely: boolean;
}

export function deliveryOf({ op, value: answer }: WorkloadCall): Delivery | undefined {
  if (op !== "receive" || answer === null) return undefined;
  const { value, receipt = null } = answer as { readonly value: string; readonly receipt?: DataValue };
  return { value, receipt };
}

/** Returns the acknowledged enqueues whose message no `ack` may have removed, and that the drain has not tried to remove. */
export function findMissing(history: readonly WorkloadCall[]): WorkloadCall[] {
  const acks = history.filter(({ op, outcome, final }) => op === "ack" && (final || outcome !== "fail"));
  const removed = new Set(acks.map((ack) => ack.arguments["value"]));
  return history.filter(
    (call) => call.op === "enqueue" && call.outcome === "ok" && !removed.has(call.arguments["value"]),
  );
}

/** Returns the message that the last of the final calls has received, if those calls had acknowledged it before. */
export function findReturn(history: readonly WorkloadCall[], redelivery: Duration): Return | undefined {
  const final = history.filter((call) => call.final);
  const again = final.at(-1);
  const value = again && deliveryOf(again)?.value;
  if (again === undefined || value === undefined) return undefined;
  const ack = final.findLast((call) => call.op === "ack" && call.arguments["value"] === value);
  const received = ack && final.findLast((call) => call.end < ack.start && deliveryOf(call)?.value === value);
  return received && { value, received, ack, again, wasTimely: isTimely(received, ack, redelivery) };
}
