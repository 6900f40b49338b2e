import { readSystem } from "../../evaluation/choice/read-system.ts";
import { EXPERIMENTS } from "../../evaluation/experiments.ts";
import { STANDARD_SYSTEMS, type StandardSystem } from "../../evaluation/standard-systems.ts";
import type { System } from "../../evaluation/system.ts";
import { seriesOf } from "../../evaluation/wanted-runs.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { topologies } from "../../topologies/families.ts";

/**
 * Returns a system, and the plans with which today's sources would measure the first seed of designs on it.
 *
 * @param source the name of a standard system, or the content of a system file
 * @param only the experiments; by default all
 */
export function listFirstPlans(
  source: string | object,
  designs: readonly string[],
  only?: readonly string[],
): { readonly system: System; readonly plans: readonly Plan[] } {
  const system = typeof source === "string" ? STANDARD_SYSTEMS[source as StandardSystem] : readSystem(source).system;
  const plans = designs
    .flatMap((id) => topologies.get(id) ?? [])
    .flatMap((topology) =>
      seriesOf(topology, system)
        .filter(({ experiment }) => only?.includes(experiment) ?? true)
        .map(({ experiment }) => EXPERIMENTS[experiment].plan({ system, topology, size: "quick", seed: 1 })),
    );
  return { system, plans };
}
