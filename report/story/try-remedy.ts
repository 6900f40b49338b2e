import type { Message } from "../../host/text/message.ts";
import { PlanError } from "../../runs/cluster.ts";
import { conclusionOf } from "../../runs/gaps.ts";
import type { Harm } from "../../runs/judge/data-outcome.ts";
import type { RecordedOperation } from "../../runs/operation-log.ts";
import type { Plan } from "../../runs/plan.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../../runs/run.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { repairsFor, type Repair, type Trouble } from "../../scenarios/remedies.ts";
import { readingFromPrimary } from "../../scenarios/workloads/draw.ts";
import type { Topology } from "../../topologies/topology.ts";
import type { IdAfter } from "../messages/english.ts";
import { storyMessage } from "./clues.ts";
import type { Remedy, Story } from "./story.ts";

/** What further runs of the plan need. */
export type Runner = Pick<RunPlanOptions, "drain" | "databases">;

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
 * @returns for a broken promise that nothing cures, the first repair that fits its cause, with what came of it
 */
export async function tryRemedy(
  plan: Plan,
  trouble: Trouble,
  read: RecordedOperation | undefined,
  runner: Runner,
): Promise<Remedy | undefined> {
  const { harm, finding } = trouble;
  const isReplicaRead = read?.role === "replica";
  const failed: Remedy[] = [];
  let fitting: Remedy | undefined;
  for (const { fits, readsPrimary, ...repair } of repairsFor(plan.topology, { ...trouble, isReplicaRead })) {
    const topology = topologyNamed(repair.topology);
    if (topology === undefined) continue;
    const changed = readsPrimary && { ...plan, clients: plan.clients.map(readingFromPrimary) };
    const report = await runOn(topology, changed ?? plan, runner);
    if (report === undefined) continue;
    const remedy = judgeRemedy(repair, report, harm);
    if (changed !== undefined) {
      if (remedy.cures === true) return { ...remedy, plan: changed, result: storyMessage("remedy-read-primary-cures") };
    } else if (remedy.cures !== true) {
      failed.push(remedy);
      if (fits) fitting ??= remedy;
    } else if (harm !== "stale-reads" || promisesNewest(topology, read)) {
      // Without that promise, a replica that is allowed to lag may have been in time by luck.
      const weaker = failed.find(({ holds, cures }) => holds === true && cures === false);
      if (weaker === undefined) return remedy;
      return { ...remedy, result: storyMessage("remedy-both", {}, { cure: remedy.result, weaker: weaker.result }) };
    }
  }
  return finding === undefined ? undefined : fitting;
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

function judgeRemedy(repair: Omit<Repair, "fits">, report: RunReport, harm: Harm | undefined): Remedy {
  const { verdict } = conclusionOf(report);
  const say = (id: IdAfter<"story-remedy-">, named: Readonly<Record<string, Harm>> = {}): Message => {
    const parts = Object.entries(named).map(([name, each]) => [name, storyMessage(`harm-${each}`)] as const);
    return storyMessage(`remedy-${id}`, { topology: repair.topology }, Object.fromEntries(parts));
  };
  // A plan that tests nothing there proves nothing either way.
  if (verdict !== "holds" && verdict !== "violated") return { ...repair, result: say("mode") };
  const holds = verdict === "holds";
  const { state, harms } = report.data;
  if (!holds) return { ...repair, holds, cures: false, result: say("fails") };
  if (harm === undefined) return { ...repair, holds, cures: true, result: say("holds") };
  const same = harms.find((each) => each.harm === harm);
  if (same !== undefined)
    return { ...repair, holds, cures: false, result: say(same.beyondModel ? "beyond" : "allows", { harm }) };
  if (state === "untested") return { ...repair, holds, result: say("mode") };
  const other = harms[0]?.harm;
  const result = other === undefined ? say("cures", { harm }) : say("cures-but", { harm, other });
  return { ...repair, holds, cures: true, result };
}

function promisesNewest({ promises }: Topology, read: RecordedOperation | undefined): boolean {
  return promises.some(
    (each) => each.property === "linearizable" && (each.of !== "primary" || read?.role === "primary"),
  );
}
