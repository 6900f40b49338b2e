import { PlanError } from "../../../runs/plans/plan-error.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import type { Harm } from "../../../runs/judge/data-outcome.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../../../runs/run.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { repairsFor, type Repair, type Trouble } from "../../../scenarios/remedies.ts";
import { readingFromPrimary } from "../../../scenarios/workloads/draw.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import type { Remedy, Ext4Rerun, Story } from "../story.ts";
import { identityOf, isSameFinding } from "../../../runs/judge/naming/finding-identity.ts";
import { softenPlan } from "../../../runs/plans/plan-needs.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { FILE_LOSSES } from "../../../sim/fs/disk-events.ts";
import { is, type StoryTrace } from "../../facts/events.ts";
import { lossesAt } from "../files/lost-files.ts";
import { findingsAlike } from "./needed-faults.ts";
import type { ToldRun } from "../told-run.ts";
import type { Rerun } from "../fact.ts";

/** What further runs of the plan need. */
export type Runner = Pick<RunPlanOptions, "drain" | "databases">;

/** A repair that has cured a run. It has no plan, so that it is small enough to be recorded. */
type Cure = Repair & Pick<Remedy, "result">;

/**
 * Reruns the plan with each candidate fix, such as reading from the primary, until a fix removes the harm or the finding. A mode that keeps
 * its promises only because it allows the harm does not count as a fix, and the result says so.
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
  let weaker: Rerun | undefined;
  for (const repair of repairsFor(plan.topology, { ...trouble, isReplicaRead })) {
    const topology = topologyNamed(repair.topology);
    if (topology === undefined) continue;
    const changed = repair.readsPrimary && withPrimaryReads(plan);
    const report = await runOn(topology, changed ?? plan, runner);
    const result = report && judgeRemedy(repair, report, harm);
    if (result?.outcome !== "holds" && result?.outcome !== "cures") {
      if (changed === undefined) weaker ??= result;
      continue;
    }
    if (changed !== undefined)
      return { ...repair, result: { ...result, outcome: "read-primary-cures", other: undefined } };
    // Unless the mode promises linearizable reads, its replica may have been up to date only by luck.
    if (harm === "stale-reads" && !promisesNewest(topology, read)) continue;
    return { ...repair, result: { ...result, weaker } };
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
function judgeRemedy({ topology }: Repair, report: RunReport, harm: Harm | undefined): Rerun | undefined {
  if (conclusionOf(report).verdict !== "holds") return undefined;
  const { state, harms } = report.data;
  if (harm === undefined) return { kind: "rerun", topology, outcome: "holds" };
  const same = harms.find((each) => each.harm === harm);
  if (same !== undefined) return { kind: "rerun", topology, outcome: same.beyondModel ? "beyond" : "allows", harm };
  return state === "untested" ? undefined : { kind: "rerun", topology, outcome: "cures", harm, other: harms[0]?.harm };
}

function promisesNewest({ promises }: Topology, read: RecordedOperation | undefined): boolean {
  return promises.some(
    (each) => each.property === "linearizable" && (each.of !== "primary" || read?.role === "primary"),
  );
}

/** Chance decides what a power loss leaves, so one run without the finding says little. */
const MAX_RUNS = 8;

/** Whether a power loss has damaged a file on the strict POSIX disk. */
export function hasStrictFileLoss({ records }: StoryTrace): boolean {
  const isStrict = records.some((record) => is(record, "disk-crashed") && record.data.model === "strict");
  return isStrict && records.some((record) => is(record, ...FILE_LOSSES));
}

/**
 * Repeats a plan on ext4, with the same change and the same comparison as a hunt's experiments on the need of a finding.
 * Returns undefined unless the story shows a file's loss on the strict POSIX disk.
 */
export async function tryExt4(
  run: ToldRun,
  plan: Plan,
  story: Story,
  finding: Finding,
): Promise<Ext4Rerun | undefined> {
  const { records } = run.trace;
  const shown = story.steps.flatMap(({ record }) => records[record] ?? []).filter((each) => is(each, ...FILE_LOSSES));
  if (shown[0] === undefined || !hasStrictFileLoss(run.trace)) return undefined;
  // On ext4 too, a power loss can bring back the file that a rename has replaced.
  const posixOnlyLoss = shown
    .flatMap((step) => lossesAt(run, step))
    .some(({ data }) => data.withDurableData === true && data.olderIsBack !== true);
  const onExt4 = softenPlan(plan, "strict-posix");
  // No story may depend on the text of a crash, and a rerun does not find out whether an old build has the finding too.
  const wanted = { ...identityOf(finding), detail: undefined, build: undefined };
  let runs = 0;
  let recurs = false;
  let failsOtherwise = false;
  while (runs < MAX_RUNS && !recurs) {
    // Further runs draw other random numbers only from just before the power loss, so it interrupts the same work.
    const chance = runs === 0 ? {} : { branch: { at: shown[0].time - 1, salt: runs } };
    const again = await run.runChanged({ ...onExt4, ...chance });
    if (again === undefined || again.verdict === "failed") break;
    runs++;
    recurs = findingsAlike(again, finding).some((found) => isSameFinding(identityOf(found), wanted));
    failsOtherwise ||= !recurs && again.verdict === "violated";
  }
  return { runs, recurs, posixOnlyLoss, ...(failsOtherwise && { failsOtherwise }) };
}
