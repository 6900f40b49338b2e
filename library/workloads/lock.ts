/** The ready-made workload of a lock with fencing tokens. */
import { MILLISECOND, type Duration } from "../../host/time.ts";
import type { KeyHistory, WorkloadOf, WorkloadCall, WorkloadClient } from "../../topologies/definition/workload.ts";
import type { WorkloadProblem } from "./definition.ts";
import { isTimely } from "./healed-cluster.ts";
import { finishLock } from "./lock-finish.ts";
import { grantsIn, mayBeOrphaned, releasesOf, type Grant } from "./lock-grants.ts";
import { checkDuration, defineReadyMade } from "./ready-made.ts";

/** The operations of {@link lockWorkload}. `acquire` returns a fencing token, or null if the lock is held. */
export type LockOperation =
  | { readonly op: "acquire"; readonly key: string; readonly owner: string }
  | { readonly op: "release"; readonly key: string; readonly owner: string; readonly token: number };

/** A server may count in whole milliseconds, so that a lease ends up to one of them early. */
const CLOCK_TICK: Duration = MILLISECOND;

/**
 * A lock that no two clients hold at once, and each of whose grants has a higher token than all earlier ones. A `release`
 * has no effect if its token no longer holds the lock. Clients sometimes release late or never. Each `acquire` has an
 * owner of its own. At the end, the lock must become free, and a timely `release` of its holder must free it.
 *
 * @param options `lease` is the time for which a lock lasts unless it is released. Default: for ever.
 * `trusted` blames a server, and not its adapter, for what one client sees without faults
 */
export function lockWorkload(
  options: { readonly lease?: Duration; readonly trusted?: boolean } = {},
): WorkloadOf<LockOperation> {
  checkDuration("lockWorkload", "lease", false, options);
  const { lease = Infinity } = options;
  return defineReadyMade<LockOperation>(options, {
    operations: {
      acquire: {
        weight: 3,
        arguments: ({ unique }) => ({ owner: unique }),
        answer: {
          expected: "the token, a number, or null if the lock is held",
          fits: (value) => value === null || typeof value === "number",
        },
        async run(client, drawn) {
          const [grant] = grantsIn([await client.call("acquire", drawn)]);
          // A lock that is still held when a fault is injected is released by a later step, or never.
          if (grant === undefined || client.random.chance(1, 2)) return;
          await client.sleep(client.random.pick([0, 0, MILLISECOND, 20 * MILLISECOND]));
          await release(client, grant);
        },
      },
      release: {
        async run(client) {
          const grants = grantsIn(client.history());
          if (grants.length === 0) return void (await client.call("acquire"));
          // The latest grant usually frees the lock. The release of an earlier one must leave it to its holder.
          await release(client, client.random.pick(grants.slice(-client.random.pick([1, 1, 2, 4]))));
        },
      },
    },
    finish: (client) => finishLock(client, lease),
    check: (history) => [...checkGrants(history, lease), ...findStuckLock(history, lease)],
  });
}

function release(client: WorkloadClient, { owner, token }: Grant): Promise<WorkloadCall> {
  return client.call("release", { owner, token });
}

/**
 * Compares each grant with the others. All times are true times, and each doubt counts in the store's favour: a lease may
 * have begun when `acquire` was invoked, and a release of unknown outcome may have taken effect at once.
 */
function checkGrants({ key, history, drift }: KeyHistory, lease: Duration): WorkloadProblem[] {
  const grants = grantsIn(history).sort((a, b) => a.call.end - b.call.end);
  const heldUntil = new Map(
    grants.map((grant) => {
      const expiry = grant.call.invoked + lease / (1 + drift) - CLOCK_TICK;
      return [grant, Math.min(expiry, ...releasesOf(grant, history).map(({ invoked }) => invoked))];
    }),
  );
  return grants.flatMap((grant, place): WorkloadProblem[] => {
    const report = (kind: string, id: string, other: Grant, more: readonly WorkloadCall[] = []): WorkloadProblem[] => {
      const params = { key, owner: grant.owner, token: grant.token, other: other.owner, otherToken: other.token };
      return [{ kind, message: { id, params }, calls: [grant.call, other.call, ...more] }];
    };
    const same = grants.slice(0, place).find(({ token }) => token === grant.token);
    if (same !== undefined) return report("token-repeated", "workload-token-repeated", same);
    const higher = grants.findLast(({ token, call }) => call.end < grant.call.start && token > grant.token);
    if (higher !== undefined) return report("token-went-back", "workload-token-back", higher);
    // The lower token was granted first, so its hold must have ended before this grant was answered.
    const holder = grants.findLast(
      (other) =>
        other.token < grant.token &&
        other.call.start < grant.call.end &&
        grant.call.completed < (heldUntil.get(other) ?? 0),
    );
    if (holder === undefined) return [];
    const releases = history.filter(
      ({ op, start, end }) => op === "release" && start < grant.call.end && end > holder.call.start,
    );
    return report("two-holders", "workload-two-holders", holder, releases.slice(-2));
  });
}

function findStuckLock({ key, history, finalReads, isFinished }: KeyHistory, lease: Duration): WorkloadProblem[] {
  const last = finalReads.at(-1);
  if (!isFinished || last === undefined || last.value !== null || mayBeOrphaned(history, lease)) return [];
  const grant = grantsIn(history).at(-1);
  const released = grant && releasesOf(grant, history).at(-1);
  if (grant?.call.final === true && released !== undefined && isTimely(grant.call, released, lease)) {
    const message = { id: "workload-release-ignored", params: { key, owner: grant.owner, token: grant.token } };
    return [{ kind: "release-ignored", message, calls: [last, released, grant.call] }];
  }
  const unanswered = history.findLast(({ op, outcome }) => op === "acquire" && outcome === "info");
  const calls = [last, grant?.call, released, unanswered].filter((call) => call !== undefined);
  return [{ kind: "stays-locked", message: { id: "workload-stays-locked", params: { key } }, calls }];
}
