/** The final calls on a queue: they drain it, and then try whether new messages pass through it and stay removed. */
import type { Duration } from "../../host/time.ts";
import type { WorkloadClient } from "../../topologies/definition/workload.ts";
import { backOff, callUntilKnown, callUntilOk, isDrawn, isFirstUsed } from "./healed-cluster.ts";
import { deliveryOf, findMissing, findReturn } from "./queue-deliveries.ts";
import { GRACE_PERIODS } from "./ready-made.ts";

/** Retries may have stored many copies of a message. A drain gives up after more deliveries than these allow. */
const DELIVERIES = { perPlannedCall: 4, further: 100 };
/** How many new messages a test sends. The second has more, because only some acknowledgements may lack their effect. */
const MESSAGES = { first: 3, second: 12 };
/** A message that was not removed has come again after this many times of redelivery, even if its timer is a little late. */
const DUE_PERIODS = 1.25;

/**
 * How a drain has ended. "slow": the queue is empty, but a message took longer than a redelivery may. "lacking": a message
 * never came. "endless": messages kept coming although they were acknowledged.
 */
type DrainResult = "empty" | "slow" | "lacking" | "endless";

/**
 * The judge reads the result from the last call. If that is a delivery, an `ack` had no effect. Otherwise the queue was
 * empty, and the messages that are missing are lost.
 */
export async function finishQueue(client: WorkloadClient, redelivery: Duration): Promise<boolean> {
  const drained = await drain(client, redelivery);
  if (drained === "lacking") return true;
  if (drained === "slow" && !(await redeliversInTime(client, redelivery))) return true;
  // A test waits for a redelivery, and a run has no time for that on each of its keys.
  const hasTime = GRACE_PERIODS * redelivery < client.within;
  if (drained !== "endless" && !isFirstUsed(client) && !(hasTime && isDrawn(client))) return true;

  const due = Math.ceil(DUE_PERIODS * redelivery);
  const long = Math.max(due, client.within);
  // An `ack` may only have hidden its message for longer. Idle time costs CPU time, so few tests wait that out.
  const usual = hasTime && !client.random.chance(1, 4) ? GRACE_PERIODS * redelivery : long;
  if (!(await returnsAfterAck(client, redelivery, MESSAGES.first, usual))) return true;
  // One return may be a copy from a retry, or be due to a late failover or to a node that lags. All that ends in time.
  await client.sleep(client.within);
  if (!(await returnsAfterAck(client, redelivery, MESSAGES.second, long))) return true;
  const returned = findReturn(client.history(), redelivery);
  // A queue that refuses a timely `ack` has claimed nothing wrong, but it cannot be drained.
  return !(returned?.wasTimely === true && returned.ack.outcome === "fail");
}

/** Sends new messages, drains the queue, and returns whether it has a message again after a pause. */
async function returnsAfterAck(
  client: WorkloadClient,
  redelivery: Duration,
  messages: number,
  pause: Duration,
): Promise<boolean> {
  for (let sent = 0; sent < messages; sent++) await callUntilOk(client, "enqueue");
  if ((await drain(client, redelivery)) === "lacking") return false;
  await client.sleep(pause);
  return deliveryOf(await callUntilOk(client, "receive")) !== undefined;
}

/**
 * Leaves a new message without its `ack`, and returns false if it stays away. The queue has recovered by now, so nothing
 * excuses a slow redelivery.
 */
async function redeliversInTime(client: WorkloadClient, redelivery: Duration): Promise<boolean> {
  const enqueue = await callUntilOk(client, "enqueue");
  for (;;) {
    const received = await callUntilOk(client, "receive");
    const delivery = deliveryOf(received);
    if (delivery?.value === enqueue.arguments["value"]) break;
    // The new message may wait behind an old one that has come again, which would distort its times.
    if (delivery !== undefined) return (await drain(client, redelivery)) !== "lacking";
    const waited = received.invoked - enqueue.completed;
    if (waited > clientTimeoutOf(client, redelivery)) return false;
    await backOff(client, redelivery / 2, waited);
  }
  return (await drain(client, redelivery, GRACE_PERIODS * redelivery)) !== "lacking";
}

/** Returns how long an empty queue may keep back a message, because it is still recovering or its timers run. */
function clientTimeoutOf(client: WorkloadClient, redelivery: Duration): Duration {
  return Math.max(client.within, GRACE_PERIODS * redelivery);
}

/** Receives and acknowledges until the queue is empty. If messages are missing then, it waits for them. */
async function drain(
  client: WorkloadClient,
  redelivery: Duration,
  timeout = clientTimeoutOf(client, redelivery),
): Promise<DrainResult> {
  const planned = client.history().filter(({ final }) => !final).length;
  const seen = new Set<string>();
  let lastNew = client.now();
  let emptySince: number | undefined;
  let isSlow = false;
  for (let deliveries = DELIVERIES.perPlannedCall * planned + DELIVERIES.further; deliveries > 0;) {
    const received = await client.call("receive");
    const delivery = deliveryOf(received);
    const waited = received.invoked - (emptySince ?? received.invoked);
    // A call that failed may have taken a message, or a failover may have restarted the timers.
    emptySince = received.outcome === "ok" && delivery === undefined ? (emptySince ?? received.completed) : undefined;
    if (delivery !== undefined) {
      deliveries--;
      await callUntilKnown(client, "ack", delivery);
      if (!seen.has(delivery.value)) lastNew = client.now();
      seen.add(delivery.value);
      if (client.now() > lastNew + timeout) break;
    } else if (emptySince !== undefined) {
      if (findMissing(client.history()).length === 0) return isSlow ? "slow" : "empty";
      if (waited > timeout) return "lacking";
      isSlow ||= waited > GRACE_PERIODS * redelivery;
      await backOff(client, redelivery / 2, waited);
    }
  }
  return "endless";
}
