/**
 * Tries the items for disks on the first node of a cluster alone, which is several times as cheap. A lone node may behave
 * differently, so its run counts only if the data was safe. Any other outcome is decided by the user's own cluster.
 */
import { drawPlan } from "../runs/plans/draw-plan.ts";
import type { Plan } from "../runs/plans/plan.ts";
import type { Scenario } from "../runs/scenario.ts";
import { faultFreePlan } from "../scenarios/profile/profile-plan.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import type { PlanRunner, SearchedRun } from "./plan-runner.ts";
import type { TriedPlan } from "./search.ts";

/** Whether the adapter lets its first node serve without the others. */
export async function servesAlone(design: Topology, run: PlanRunner): Promise<boolean> {
  const plan = isolate(faultFreePlan(design));
  const [first] = design.place(plan.cluster).nodes;
  if (realProgramOf(design)?.clientNodes?.includes(first?.name ?? "") === false) return false;
  const tried = await run(plan, undefined, { triesOnce: true });
  const operations = tried?.tested?.operations.filter(({ attempted }) => attempted > 0) ?? [];
  return tried?.verdict === "holds" && operations.length > 0 && operations.every(({ succeeded }) => succeeded > 0);
}

/**
 * Returns the run that counts for a plan of the cluster; undefined if the user has interrupted it.
 *
 * @param onOneNode see `ChecklistItem`. Without it, the plan runs only on the cluster
 */
export async function tryAloneFirst(
  plan: Plan,
  onOneNode: Scenario | undefined,
  run: PlanRunner,
): Promise<TriedPlan | undefined> {
  const tryPlan = async (each: Plan): Promise<TriedPlan | undefined> => {
    const result = await run(each);
    return result && { plan: each, run: result, ...(each !== plan && { isVariant: true }) };
  };
  if (onOneNode === undefined) return tryPlan(plan);
  const lone = await tryPlan(isolate(plan));
  if (lone === undefined || isConclusive(lone.run)) return lone;
  const ofAll = await tryPlan(plan);
  if (lone.run.verdict !== "violated" || ofAll?.run.verdict !== "holds") return ofAll;
  // The faults have met the other nodes at other calls, so those may have hidden the damage of the first.
  const ofOne = await tryPlan(drawPlan(onOneNode, plan.topology, plan.seed));
  return ofOne?.run.verdict === "violated" ? ofOne : ofAll;
}

/**
 * Even an allowed harm would be reported as one of the cluster. A fault that was never due may wait for a call that only a
 * cluster makes, whereas one that has met its call in vain would do no more there.
 */
function isConclusive({ verdict, data, tested }: SearchedRun): boolean {
  return (
    verdict === "holds" &&
    data?.state === "safe" &&
    tested?.missedFaults.every(({ reason }) => reason === "vain") === true
  );
}

function isolate(plan: Plan): Plan {
  return { ...plan, cluster: { ...plan.cluster, isLone: true } };
}
