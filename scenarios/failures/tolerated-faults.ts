import { aimAtMount, keepDiskFull } from "../../runs/faults/draw-faults.ts";
import { definitionOf } from "../../runs/faults/fault-table.ts";
import { listDrawnKinds } from "../../topologies/definition/fault-model.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { failover } from "./failover.ts";
import { COMMON_FAULTS, defineScenario, drawFaults, MILLISECOND, type Scenario, holdEverywhere } from "../kit.ts";
import { withFreshKeys } from "../workloads/fresh-keys.ts";

/** The least time that clients of `failover` work, if their plan has no fault that tells. */
const SHORTEST_SPAN = 100 * MILLISECOND;

/**
 * Mixes the faults that a design tolerates beyond the common ones into those of `failover`. Other scenarios draw from
 * fixed lists, so a design could claim a kind of fault that it never meets.
 */
export function toleratedFaultsOf({ faultModel }: Pick<Topology, "faultModel">): Scenario {
  const classes = listDrawnKinds(faultModel).filter((kind) => !COMMON_FAULTS.includes(kind));
  // Limited kinds that damage data count against the same hosts for the whole run. In one plan, the first of them would
  // use up the limit, and the others would be withheld.
  const limited = classes.filter(
    (kind) => definitionOf(kind).damage !== undefined && faultModel.within.get(kind) !== "any",
  );
  return defineScenario({
    name: "tolerated-faults",
    summary: "the same as failover, with the rarer faults that the design claims to tolerate",
    expectations: holdEverywhere(),

    plan(random, seed) {
      const { faults = [], clients, ...plan } = failover.plan(random, seed);
      const draws = random("tolerated");
      const span = Math.max(SHORTEST_SPAN, ...faults.map(({ at }) => at));
      const damage = limited.length > 0 ? draws.pick(limited) : undefined;
      const added = classes
        .filter((kind) => (limited.includes(kind) ? kind === damage : draws.chance(1, 2)))
        .flatMap((kind) => drawFaults(draws, { classes: [kind], roles: ["primary", "node"], span, longest: 2 * span }));
      const all = [...faults, ...added.map(keepDiskFull)].sort((a, b) => a.at - b.at);
      return {
        ...plan,
        clients: withFreshKeys(random("fresh-keys"), clients),
        faults: draws.chance(1, 2) ? aimAtMount(all, "shared") : all,
      };
    },
  });
}
