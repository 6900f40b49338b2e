/** Changes the later plans of a hunt, so that a flaw which it has found does not hide the others. */
import { compareNeeds, NEEDS, type Need } from "../runs/faults/needs.ts";
import { removeNeed } from "../runs/plans/plan-needs.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { NamedStream } from "../sim/random.ts";
import type { Topology } from "../topologies/definition/topology.ts";

/** A plan of a hunt. */
interface AvoidingPlan {
  readonly plan: Plan;
  /** The needs that were taken out of it. If it has any, its scenario and its seed draw another plan. */
  readonly avoided?: readonly Need[];
}

/**
 * Takes the needs of earlier findings out of a plan where it can do without them.
 *
 * @param question for an item of the checklist, what its question needs
 */
export function avoidNeeds(
  drawn: Plan,
  design: Pick<Topology, "fileSystem">,
  found: readonly Need[],
  question?: Need,
): AvoidingPlan {
  let plan = drawn;
  const avoided: Need[] = [];
  for (const need of NEEDS.toReversed()) {
    const milder = found.includes(need) && canAvoid(need, drawn, question) ? removeNeed(plan, design, need) : plan;
    if (milder !== plan) avoided.push(need);
    plan = milder;
  }
  return { plan, ...(avoided.length > 0 && { avoided }) };
}

function canAvoid(need: Need, { scenario, seed }: Plan, question: Need | undefined): boolean {
  // Without kills and faults of the network, a run would test hardly anything.
  if (compareNeeds(need, "kill-or-network") <= 0) return false;
  // An item may need milder faults to answer its question: only a power loss shows what a failed sync has left.
  if (question !== undefined) return compareNeeds(need, question) > 0;
  // Another flaw may have the same need, so half of the random runs keep a fault that happens in production.
  return need === "strict-posix" || new NamedStream(`${scenario}/${seed}/avoid-${need}`).below(2) === 0;
}
