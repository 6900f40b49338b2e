import type { Message } from "../../../host/text/message.ts";
import { PlanError } from "../../../runs/plans/plan-error.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import type { Harm } from "../../../runs/judge/data-outcome.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../../../runs/run.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { repairsFor, type Repair, type Trouble } from "../../../scenarios/remedies.ts";
import { readingFromPrimary } from "../../../scenarios/workloads/draw.ts";
import type { Topology } from "../../../topologies/topology.ts";
import type { IdAfter } from "../../../messages/english.ts";
import { storyMessage } from "../clues.ts";
import type { Remedy, Story } from "../story.ts";

/** What further runs of the plan need. */
export type Runner = Pick<RunPlanOptions, "drain" | "databases">;

/** A repair that has cured a run. It has no plan, so that it is small enough to be recorded. */
type Cure = Repair & Pick<Remedy, "result">;

/** Returns the causes that a story has proved, such as "left-behind". One sentence may include another. */
export function causesIn({ why, explained }: Story): string[] {
  const ids = explained ? [why.id, ...Object.values(why.params)] : [];
  return ids.flatMap((id) => /^(?:story-why|explain)-(.+)$/.exec(String(id))?.[1] ?? []);
}

/**
 * Runs the plan on each repair until one cures. A mode that keeps its promises only by allowing the harm is no remedy, and the
 * result says so.
 *
 * @param read the operation that showed the trouble
 * @returns undefined if no repair cures this run
 */
export async function tryRemedy(
  plan: Plan,
  trouble: Trouble,
  read: RecordedOperation | undefined,
  runner: Runner,
): Promise<Cure | undefined> {
  const { harm } = trouble;
  const isReplicaRead = read?.role === "replica";
  let weaker: Message | undefined;
  for (const repair of repairsFor(plan.topology, { ...trouble, isReplicaRead })) {
    const topology = topologyNamed(repair.topology);
    if (topology === undefined) continue;
    const changed = repair.readsPrimary && withPrimaryReads(plan);
    const report = await runOn(topology, changed ?? plan, runner);
    const judged = report && judgeRemedy(repair, report, harm);
    if (judged?.cures !== true) {
      if (changed === undefined) weaker ??= judged?.result;
      continue;
    }
    if (changed !== undefined) return { ...repair, result: storyMessage("remedy-read-primary-cures") };
    // Unless the mode promises linearizable reads, its replica may have been up to date only by luck.
    if (harm === "stale-reads" && !promisesNewest(topology, read)) continue;
    if (weaker === undefined) return { ...repair, result: judged.result };
    return { ...repair, result: storyMessage("remedy-both", {}, { cure: judged.result, weaker }) };
  }
  return undefined;
}

/** @param plan the plan that was cured */
export function toRemedy({ readsPrimary, ...cure }: Cure, plan: Plan): Remedy {
  return { ...cure, holds: true, cures: true, ...(readsPrimary && { plan: withPrimaryReads(plan) }) };
}

function withPrimaryReads(plan: Plan): Plan {
  return { ...plan, clients: plan.clients.map(readingFromPrimary) };
}

/** Returns undefined if the plan does not fit another design, as when a client has the name of one of its nodes. */
async function runOn(topology: Topology, plan: Plan, runner: Runner): Promise<RunReport | undefined> {
  try {
    return await runPlanOn(topology, { ...plan, topology: topology.id }, { ...runner, unmeasured: true });
  } catch (error) {
    if (error instanceof PlanError) return undefined;
    throw error;
  }
}

/** Returns undefined if the run with the repair breaks a promise, or tests nothing. */
function judgeRemedy(
  repair: Repair,
  report: RunReport,
  harm: Harm | undefined,
): { cures: boolean; result: Message } | undefined {
  if (conclusionOf(report).verdict !== "holds") return undefined;
  const say = (id: IdAfter<"story-remedy-">, named: Readonly<Record<string, Harm>> = {}): Message => {
    const parts = Object.entries(named).map(([name, each]) => [name, storyMessage(`harm-${each}`)] as const);
    return storyMessage(`remedy-${id}`, { topology: repair.topology }, Object.fromEntries(parts));
  };
  const { state, harms } = report.data;
  if (harm === undefined) return { cures: true, result: say("holds") };
  const same = harms.find((each) => each.harm === harm);
  if (same !== undefined) return { cures: false, result: say(same.beyondModel ? "beyond" : "allows", { harm }) };
  if (state === "untested") return undefined;
  const other = harms[0]?.harm;
  const result = other === undefined ? say("cures", { harm }) : say("cures-but", { harm, other });
  return { cures: true, result };
}

function promisesNewest({ promises }: Topology, read: RecordedOperation | undefined): boolean {
  return promises.some(
    (each) => each.property === "linearizable" && (each.of !== "primary" || read?.role === "primary"),
  );
}
