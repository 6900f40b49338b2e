/** The ready-made workload of a queue with at-least-once delivery. */
import type { Operation } from "../../checkers/history.ts";
import { describeValue } from "../../checkers/support/describe-value.ts";
import { checkTotalQueue } from "../../checkers/total-queue.ts";
import { fieldsOf } from "../../host/message-name.ts";
import type { Duration } from "../../host/time.ts";
import type { DataValue } from "../../topologies/operation.ts";
import type { KeyHistory, WorkloadOf, WorkloadCall, WorkloadClient } from "../../topologies/workload.ts";
import type { WorkloadProblem } from "./definition.ts";
import { checkDuration, defineReadyMade, GRACE_PERIODS } from "./ready-made.ts";
import { callsAt, toOperation } from "./judged-calls.ts";
import type { Arguments } from "../../topologies/custom-operation.ts";

/** The operations of {@link queueWorkload}. `receive` returns `{ value, receipt }`, or null if nothing is ready. */
export type QueueOperation =
  | { readonly op: "enqueue"; readonly key: string; readonly value: string }
  | { readonly op: "receive"; readonly key: string }
  | { readonly op: "ack"; readonly key: string; readonly value: string; readonly receipt: DataValue };

interface Delivery extends Arguments {
  readonly value: string;
  readonly receipt: DataValue;
}

/** A drain gives up after this many deliveries for each call before it, because its acknowledgements have no effect. */
const DELIVERIES_PER_CALL = 4;
const SHOWN_ACKS = 2;

/**
 * A queue that may deliver a message several times, and in any order. Each acknowledged `enqueue` must be delivered until
 * an `ack` removes it. Consumers sometimes leave out the `ack`, or send it late. At the end, the queue is drained.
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
    finish: (client) => drain(client, options.redelivery),
    check: checkQueue,
  });
}

function deliveryOf({ op, value: answer }: WorkloadCall): Delivery | undefined {
  if (op !== "receive" || answer === null) return undefined;
  const { value, receipt = null } = answer as { readonly value: string; readonly receipt?: DataValue };
  return { value, receipt };
}

/** Receives until the queue is empty. If messages are missing then, it waits for their redelivery. */
async function drain(client: WorkloadClient, redelivery: Duration): Promise<boolean> {
  let emptySince: number | undefined;
  for (let deliveries = DELIVERIES_PER_CALL * client.history().length; deliveries > 0;) {
    const received = await client.call("receive");
    const delivery = deliveryOf(received);
    // A call that failed may have taken a message, or a failover may have restarted the timers.
    emptySince = received.outcome === "ok" && delivery === undefined ? (emptySince ?? received.completed) : undefined;
    if (delivery !== undefined) {
      deliveries--;
      await client.call("ack", delivery);
    } else if (emptySince !== undefined) {
      if (received.invoked > emptySince + GRACE_PERIODS * redelivery || findMissing(client.history()).length === 0)
        return true;
      await client.sleep(Math.ceil(redelivery / 2));
    }
  }
  return findMissing(client.history()).length === 0;
}

/** Returns the acknowledged enqueues whose message no `ack` may have removed, and that the drain has not received. */
function findMissing(history: readonly WorkloadCall[]): WorkloadCall[] {
  const removed = history.flatMap((call): Operation[] => {
    const { op, outcome, final } = call;
    if (op === "enqueue") return [toOperation(call, "enqueue", call.arguments["value"] ?? null)];
    const value =
      op === "ack" && outcome !== "fail" ? call.arguments["value"] : final ? deliveryOf(call)?.value : undefined;
    return value === undefined ? [] : [toOperation({ ...call, outcome: "ok" }, "dequeue", value)];
  });
  const { violations } = checkTotalQueue(removed);
  const lost = violations.flatMap(({ kind, operations }) => (kind === "lost-element" ? operations : []));
  return history.filter(({ index }) => lost.includes(index));
}

function checkQueue({ key, history, finalReads }: KeyHistory): WorkloadProblem[] {
  const delivered = history.flatMap((call): Operation[] => {
    if (call.op === "enqueue") return [toOperation(call, "enqueue", call.arguments["value"] ?? null)];
    const delivery = deliveryOf(call);
    return delivery === undefined ? [] : [toOperation(call, "dequeue", delivery.value)];
  });
  const { violations } = checkTotalQueue(delivered, { keep: Infinity });
  const unexpected = violations
    .filter(({ kind }) => kind === "unexpected-element")
    .map(({ kind, message, operations }) => ({ kind, message, calls: callsAt(history, operations) }));
  const lost = findMissing(history).map((enqueue): WorkloadProblem => {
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
