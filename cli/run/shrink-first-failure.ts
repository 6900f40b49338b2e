/** The story of a seed's whole plan mostly repeats the symptom, so `run` tells its first failure from a smaller plan. */
import type { Story } from "../../explain/story/story.ts";
import { shrinkFailure, tellFailure, toCase } from "../../hunt/make-case.ts";
import { runQuickly } from "../../hunt/plan-runner.ts";
import type { SuiteReport, SuiteReportEntry } from "../../report/suite-report.ts";
import type { Case } from "../../runs/plans/case.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { selectFinding } from "../../runs/scenario.ts";
import { planSize } from "../../runs/shrink/items.ts";
import { topologyOf } from "../../scenarios/definition/run-plan.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import { subjectOfEntry } from "../replay/entry-subject.ts";
import type { CommandContext } from "../shell/command.ts";
import { withWatchedRunner } from "../workers/watched-runner.ts";

/** A run of a real program takes about a hundred times as long as one of a model. */
const MAX_TRIES = { ofModel: 300, ofProgram: 20 };
/** This only bounds designs whose runs are unusually slow. */
const MAX_SECONDS = 20;

export interface ShrunkSeed {
  readonly entry: SuiteReportEntry;
  readonly seed: number;
  readonly plan: Plan;
  /** The plan with its finding, as a file would hold it. */
  readonly case: Case;
  /** Its `shrunkFrom` says that the seed's own replay shows a longer run. */
  readonly story: Story;
}

/** Returns undefined for a saved case, which is told as it was saved, and if no smaller plan has the same finding. */
export async function shrinkSeed(
  report: SuiteReport,
  { entry, seed }: Pick<ShrunkSeed, "entry" | "seed">,
  { interrupted }: CommandContext,
): Promise<ShrunkSeed | undefined> {
  if (entry.case !== null || interrupted.aborted) return undefined;
  const { plan, expectation } = await subjectOfEntry(report, entry, seed);
  const design = topologyOf(plan);
  const whole = await runQuickly(design, plan);
  const finding = selectFinding(whole.findings, expectation);
  if (finding === undefined) return undefined;
  const budget = realProgramOf(design) === undefined ? MAX_TRIES.ofModel : MAX_TRIES.ofProgram;
  const limits = { budget, seconds: MAX_SECONDS, stopped: (): boolean => interrupted.aborted };
  const failing = { design, designWord: plan.topology, plan, report: whole, finding };
  const shrunk = await withWatchedRunner(interrupted, (run) => shrinkFailure(failing, { ...limits, run }));
  if ("otherFingerprint" in shrunk || planSize(shrunk.plan) >= planSize(plan)) return undefined;
  const story = await tellFailure(shrunk);
  const shrunkFrom = { seed, before: planSize(plan), after: planSize(shrunk.plan) };
  return story && { entry, seed, plan: shrunk.plan, case: toCase(shrunk), story: { ...story, shrunkFrom } };
}
