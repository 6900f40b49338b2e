/** Draws the clients of scenario `dense-faults` that read at followers. */

import { keyedOperations } from "../../runs/plans/workload-table.ts";
import { isReadOnly, keysOf } from "../../topologies/operations/operation.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import { promotionOf } from "../profile/failover-profile.ts";
import type { ClientPlan, ClientStep, RandomStream } from "../kit.ts";
import { drawPercent } from "../definition/plan-builder.ts";
import type { DenseSchedule } from "./schedule.ts";

const READERS = 2;

/**
 * Each reader asks for the key that another client has just changed. A follower that asks the primary before it answers
 * then has such a request under way when a fault is injected, and its answer may outlive a restart or a failover.
 *
 * @param others the clients that change data, which all have the same workload
 */
export function drawFollowerReaders(
  random: RandomStream,
  profile: DesignProfile,
  others: readonly ClientPlan[],
  { pace, end }: DenseSchedule,
): ClientPlan[] {
  const [first] = others;
  if (profile.nodes === 1 || first === undefined || first.workload === "custom" || !random.chance(1, 3)) return [];
  const { workload } = first;
  const { read } = keyedOperations(workload, 0);
  const changes = others
    .flatMap(({ steps }) =>
      steps.filter(({ operation, aim }) => !isReadOnly(operation) && aim?.node !== "next-primary"),
    )
    .sort((a, b) => (a.at ?? 0) - (b.at ?? 0));
  return Array.from({ length: READERS }, (_, place): ClientPlan => {
    // One reader stays with one node. The other changes nodes, and must never see older data than before.
    const drawTarget = (): NonNullable<ClientStep["target"]> =>
      place === 0 ? { role: "replica", choice: 0 } : { role: "replica", choice: random.choice(), fresh: "session" };
    // A client that never asks the primary takes the first node for it, and would never read there as at a follower.
    const aim = place > 0 && promotionOf(profile) !== undefined && ({ aim: { node: "primary", until: end } } as const);
    const steps = changes.map(({ at = 0, operation }): ClientStep => {
      const [key = ""] = keysOf(operation);
      return { wait: 0, at: at + drawPercent(random, pace, 0, 40), operation: read(key), target: drawTarget(), ...aim };
    });
    return {
      name: `follower-reader-${place + 1}`,
      workload,
      patience: pace,
      keepAlive: true,
      healthChecks: true,
      steps,
    };
  });
}
