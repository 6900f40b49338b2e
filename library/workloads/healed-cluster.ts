/** What the final calls of all workloads have in common when they try operations in the healed cluster. */
import type { Duration } from "../../host/time.ts";
import type { Arguments } from "../../topologies/operations/custom-operation.ts";
import type { WorkloadCall, WorkloadClient } from "../../topologies/definition/workload.ts";

/** Whether this key got the first call of the run. A test that is too long to make on every key is made on this one. */
export function isFirstUsed(client: WorkloadClient): boolean {
  return client.history()[0]?.index === 0;
}

/** Chooses a key with the share that it has of the run's calls. That is about one key of a run, and often a busy one. */
export function isDrawn(client: WorkloadClient): boolean {
  const history = client.history();
  return client.random.chance(history.length, (history.at(-1)?.index ?? 0) + 1);
}

/** Repeats a call until it succeeds. The run stops a `finish` whose calls keep failing. */
export async function callUntilOk(client: WorkloadClient, op: string): Promise<WorkloadCall> {
  for (;;) {
    const call = await client.call(op);
    if (call.outcome === "ok") return call;
  }
}

/** Repeats a call until its outcome is known, so that one which is never answered counts as a lack of progress. */
export async function callUntilKnown(client: WorkloadClient, op: string, given: Arguments): Promise<WorkloadCall> {
  for (;;) {
    const call = await client.call(op, given);
    if (call.outcome !== "info") return call;
  }
}

/**
 * Whether an `ack` or a `release` was answered within half of the period for which its message or lock was given out.
 * The other half allows for fast clocks, and for a store whose timer is shorter than the period that it states.
 */
export function isTimely(givenOut: WorkloadCall, givenBack: WorkloadCall, period: Duration): boolean {
  return givenBack.completed - givenOut.invoked < period / 2;
}

/** Waits before the next attempt. The pauses grow with the wait, so that a short period does not cause many calls. */
export function backOff(client: WorkloadClient, shortest: Duration, waited: Duration): Promise<void> {
  return client.sleep(Math.ceil(Math.max(shortest, waited / 4)));
}
