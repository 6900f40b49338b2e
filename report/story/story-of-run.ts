import { conclusionOf } from "../../runs/gaps.ts";
import { clientsOf, disksOf, lanesOf } from "../../runs/machine-names.ts";
import type { Plan } from "../../runs/plan.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";
import { scenarios, topologyNamed } from "../../scenarios/catalogue.ts";
import { remedyFor } from "../../scenarios/remedies.ts";
import type { RetainedTrace } from "../../sim/trace.ts";
import type { Topology } from "../../topologies/topology.ts";
import { FieldHistory, type FieldChange } from "./field-history.ts";
import type { Remedy, Story } from "./story.ts";
import { tellFinding, tellIllustration } from "./tell.ts";
import type { ToldRun } from "./told-run.ts";

/** A run whose whole trace was kept. */
export interface TracedRun {
  readonly topology: Topology;
  readonly plan: Plan;
  readonly report: RunReport;
  readonly trace: RetainedTrace;
}

/** What further runs of the plan need. */
export type Runner = Pick<RunPlanOptions, "drain" | "databases">;

/**
 * Tells the story of one of a run's findings. This may run the plan again: to see how the states of nodes changed, and to
 * try the remedy.
 *
 * @param finding undefined for a run that holds, which has a story only if its scenario illustrates something
 */
export async function storyOfRun(
  traced: TracedRun,
  finding: Finding | undefined,
  runner: Runner,
): Promise<Story | undefined> {
  const { topology, plan, report, trace } = traced;
  const disks = disksOf(topology, plan);
  const run: ToldRun = {
    trace,
    operations: report.operations,
    machines: {
      nodes: lanesOf(topology, plan).filter((name) => !disks.includes(name)),
      disks,
      clients: clientsOf(plan),
    },
    fieldsUntil: (event) => fieldsUntil(traced, event, runner),
  };
  if (finding !== undefined)
    return { ...(await tellFinding(run, finding)), remedy: await tried(plan, finding, runner) };
  const shown = scenarios.get(plan.scenario)?.illustrate?.(trace);
  return shown && tellIllustration(run, shown);
}

async function fieldsUntil({ topology, plan }: TracedRun, last: number, runner: Runner): Promise<FieldChange[]> {
  const history = new FieldHistory();
  let event = 0;
  await runPlanOn(topology, plan, {
    ...runner,
    answersOnly: true,
    maxEvents: last + 1,
    onEvent: (count) => void (event = count),
    onStep: (inspect, _, ran) => {
      if (event <= last) history.sample(event, ran, inspect());
    },
  });
  return history.changes;
}

async function tried(plan: Plan, { kind }: Finding, runner: Runner): Promise<Remedy | undefined> {
  const remedy = remedyFor(plan.topology, kind);
  const repaired = remedy && topologyNamed(remedy.topology);
  if (remedy === undefined || repaired === undefined) return undefined;
  const report = await runPlanOn(repaired, { ...plan, topology: repaired.id }, { ...runner, unmeasured: true });
  const { verdict } = conclusionOf(report);
  // A plan that tests nothing there proves nothing either way.
  return verdict === "holds" || verdict === "violated" ? { ...remedy, holds: verdict === "holds" } : remedy;
}
