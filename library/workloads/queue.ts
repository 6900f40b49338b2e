/** The ready-made workload of a queue with at-least-once delivery. */
import type { Operation } from "../../checkers/history.ts";
import { describeValue } from "../../checkers/support/describe-value.ts";
import { checkTotalQueue } from "../../checkers/total-queue.ts";
import { fieldsOf } from "../../host/message-name.ts";
import type { Duration } from "../../host/time.ts";
import type { DataValue } from "../../topologies/operations/operation.ts";
import type { KeyHistory, WorkloadOf } from "../../topologies/definition/workload.ts";
import type { WorkloadProblem } from "./definition.ts";
import { callsAt, toOperation } from "./judged-calls.ts";
import { deliveryOf, findMissing, findReturn } from "./queue-deliveries.ts";
import { finishQueue } from "./queue-finish.ts";
import { checkDuration, defineReadyMade } from "./ready-made.ts";

/** The operations of {@link queueWorkload}. `receive` returns `{ value, receipt }`, or null if nothing is ready. */
export type QueueOperation =
  | { readonly op: "enqueue"; readonly key: string; readonly value: string }
  | { readonly op: "receive"; readonly key: string }
  | { readonly op: "ack"; readonly key: string; readonly value: string; readonly receipt: DataValue };

const SHOWN_ACKS = 2;

/**
 * A queue that may deliver a message several times, and in any order. Each acknowledged `enqueue` must be delivered until
 * an `ack` removes it. Consumers sometimes leave out the `ack`, or send it late. At the end, the queue is drained,
 * and a timely `ack` must remove its message for good.
 *
 * @param options `redelivery` is the time after which a message without an `ack` comes again in a cluster that works.
 * `trusted` blames a server, and not its adapter, for what one client sees without faults
 */
export function queueWorkload(options: {
  readonly redelivery: Duration;
  readonly trusted?: boolean;
}): WorkloadOf<QueueOperation> {
  checkDuration("queueWorkload", "redelivery", true, options);
  return defineReadyMade<QueueOperation>(options, {
    operations: {
      // More messages go in than come out, so that the faults find some in the queue.
      enqueue: { weight: 6, arguments: ({ payload }) => ({ value: payload }) },
      receive: {
        weight: 4,
        answer: {
          expected: "{ value, receipt } with the text of the message, or null",
          fits: (value) => value === null || typeof fieldsOf(value)["value"] === "string",
        },
        async run(client) {
          const delivery = deliveryOf(await client.call("receive"));
          if (delivery !== undefined && client.random.chance(3, 4)) await client.call("ack", delivery);
        },
      },
      ack: {
        // A late or repeated acknowledgement must not remove another message.
        async run(client) {
          const deliveries = client.history().flatMap((call) => deliveryOf(call) ?? []);
          await (deliveries.length === 0 ? client.call("receive") : client.call("ack", client.random.pick(deliveries)));
        },
      },
    },
    finish: (client) => finishQueue(client, options.redelivery),
    check: (history) => [...checkDeliveries(history), ...checkAcks(history, options.redelivery)],
  });
}

function checkDeliveries({ key, history, finalReads }: KeyHistory): WorkloadProblem[] {
  const delivered = history.flatMap((call): Operation[] => {
    if (call.op === "enqueue") return [toOperation(call, "enqueue", call.arguments["value"] ?? null)];
    const delivery = deliveryOf(call);
    return delivery === undefined ? [] : [toOperation(call, "dequeue", delivery.value)];
  });
  const { violations } = checkTotalQueue(delivered, { keep: Infinity });
  const unexpected = violations
    .filter(({ kind }) => kind === "unexpected-element")
    .map(({ kind, message, operations }) => ({ kind, message, calls: callsAt(history, operations) }));
  // A message that keeps coming may block the others, so only an empty queue shows that they are gone.
  const last = finalReads.at(-1);
  const isEmpty = last?.op === "receive" && last.value === null;
  const lost = (isEmpty ? findMissing(history) : []).map((enqueue): WorkloadProblem => {
    const { value } = enqueue.arguments;
    const received = history.filter((call) => deliveryOf(call)?.value === value).slice(-1);
    // The `ack` of another message is what most often removes the wrong one.
    const acks = history.filter(({ op, outcome, end }) => op === "ack" && outcome !== "fail" && end > enqueue.start);
    const neverOut = violations.find(({ operations }) => operations[0] === enqueue.index)?.message;
    return {
      kind: "lost-message",
      message: neverOut ?? { id: "workload-not-redelivered", params: { key, value: describeValue(value) } },
      calls: [...finalReads.slice(-1), enqueue, ...received, ...acks.slice(-SHOWN_ACKS)],
      lost: true,
    };
  });
  return [...lost, ...unexpected];
}

function checkAcks({ key, history, isFinished }: KeyHistory, redelivery: Duration): WorkloadProblem[] {
  const returned = isFinished ? findReturn(history, redelivery) : undefined;
  if (returned === undefined) return [];
  const { value, received, ack, again, wasTimely } = returned;
  const params = { key, value: describeValue(value), took: ack.completed - received.invoked };
  if (!wasTimely) return [{ message: { id: "workload-ack-late", params: { ...params, redelivery } }, undecided: true }];
  return [{ kind: "ack-ignored", message: { id: "workload-ack-ignored", params }, calls: [again, ack, received] }];
}
