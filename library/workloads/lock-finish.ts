/** The final calls on a lock: they acquire it again, and then try whether it is held until its holder releases it. */
import { MILLISECOND, type Duration } from "../../host/time.ts";
import type { WorkloadCall, WorkloadClient } from "../../topologies/definition/workload.ts";
import { backOff, callUntilKnown, callUntilOk, isTimely } from "./healed-cluster.ts";
import { findHolder, grantsIn, mayBeOrphaned, type Grant } from "./lock-grants.ts";
import { GRACE_PERIODS } from "./ready-made.ts";

/** The pause between the first attempts to acquire a lock whose lease is long, or that has none. */
const PAUSE: Duration = 2500 * MILLISECOND;
/** A release must show its effect within this share of the lease. Later, the end of the lease could be what frees the lock. */
const SHARE_OF_LEASE = 3 / 4;
/** How many releases a test makes. The second has more, because only some releases may lack their effect. */
const RELEASES = { first: 2, second: 12 };

/** The judge reads the result from the last call. If that is a refused `acquire`, the lock should have been free. */
export async function finishLock(client: WorkloadClient, lease: Duration): Promise<boolean> {
  const grace = GRACE_PERIODS * lease;
  const timeout = clientTimeoutOf(client, lease);
  const began = client.now();
  // Waiting for the end of a lease costs simulated time, so only some keys test it.
  const awaitsExpiry = lease < Infinity && client.random.chance(1, 4);
  // The first attempt shows whether a holder was forgotten, and the grant whether the tokens were.
  let grant = await awaitGrant(client, lease, timeout, !awaitsExpiry);
  // A slow recovery may explain a long wait. The store has recovered by now, so the new lease must end in time.
  if (grant !== undefined && client.now() > began + grace) grant = await awaitGrant(client, lease, grace, false);

  if (grant !== undefined && !(await freesOnRelease(client, lease, grant, RELEASES.first))) {
    // One refusal may be due to a late failover, or to an `acquire` that was held up. All that ends in time.
    await client.sleep(client.within);
    grant = await awaitGrant(client, lease, timeout, true);
    if (grant !== undefined && !(await freesOnRelease(client, lease, grant, RELEASES.second))) grant = undefined;
  }
  const history = client.history();
  if (grant !== undefined || mayBeOrphaned(history, lease)) return true;
  // A store that refuses its holder's `release` has claimed nothing wrong, but the lock cannot be tried any further.
  const isRefused = lease === Infinity ? findHolder(history) !== undefined : history.at(-1)?.op === "release";
  return !isRefused;
}

/** Returns how long a lock may be refused, because the store is still recovering or a lease runs. */
function clientTimeoutOf(client: WorkloadClient, lease: Duration): Duration {
  return Math.max(client.within, lease === Infinity ? 0 : GRACE_PERIODS * lease);
}

function release(client: WorkloadClient, { owner, token }: Grant): Promise<WorkloadCall> {
  return callUntilKnown(client, "release", { owner, token });
}

/** Returns undefined if the lock was refused for longer than `patience`, or may be held for good. */
async function awaitGrant(
  client: WorkloadClient,
  lease: Duration,
  timeout: Duration,
  releasesHolder: boolean,
): Promise<Grant | undefined> {
  let heldSince: number | undefined;
  for (let refusals = 0; ;) {
    const call = await client.call("acquire");
    // After a call that failed, a failover may have restarted the timers.
    heldSince = call.outcome === "ok" ? (heldSince ?? call.completed) : undefined;
    if (heldSince === undefined) continue;
    const waited = call.invoked - heldSince;
    if (call.value !== null || waited > timeout) return grantsIn([call])[0];
    if (refusals > 0 && mayBeOrphaned(client.history(), lease)) return undefined;
    // A server may refuse the release of a token that has expired, so it is tried only once in a round.
    const holder = releasesHolder ? findHolder(client.history()) : undefined;
    if (holder !== undefined) await release(client, holder);
    if (refusals++ > 0) await backOff(client, Math.min(lease / 2, PAUSE), waited);
  }
}

/** Releases and acquires the lock several times. Returns false at the first timely release that does not free it. */
async function freesOnRelease(
  client: WorkloadClient,
  lease: Duration,
  first: Grant,
  releases: number,
): Promise<boolean> {
  // A grant without an effect shows in this attempt, which the judge compares with it.
  let grant: Grant | undefined = grantsIn([await callUntilOk(client, "acquire")])[0] ?? first;
  for (let made = 0; made < releases; made++) {
    grant = await releaseAndAcquire(client, lease, grant);
    if (grant === undefined) return false;
  }
  return true;
}

/** Tries for most of the lease, because a release may take a moment to reach the node that grants the lock. */
async function releaseAndAcquire(client: WorkloadClient, lease: Duration, held: Grant): Promise<Grant | undefined> {
  const released = await release(client, held);
  const deadline = Math.min(held.call.invoked + SHARE_OF_LEASE * lease, released.completed + client.within);
  if (isTimely(held.call, released, lease)) {
    if (released.outcome === "fail") return undefined;
    for (let pause = MILLISECOND; ; pause *= 4) {
      const call = await client.call("acquire");
      if (call.outcome === "info") break;
      if (call.outcome === "ok" && (call.value !== null || call.invoked >= deadline)) return grantsIn([call])[0];
      await client.sleep(Math.max(0, Math.ceil(Math.min(pause, deadline - client.now()))));
    }
  }
  // A late release need not have an effect, and an `acquire` without an answer may hold the lock. So its lease must end.
  return awaitGrant(client, lease, clientTimeoutOf(client, lease), false);
}
