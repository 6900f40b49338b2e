/** The plans of one hunt, in their order. It makes each part of the survey only when the next run needs it. */
import type { FollowUpPace } from "../runs/copies/follow-up.ts";
import { drawPlan } from "../runs/plans/draw-plan.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { isComplete, type DesignSurvey } from "../scenarios/design-survey.ts";
import { isRealCluster } from "../scenarios/node-roles.ts";
import { paceOfFailover, paceOfWrites } from "../scenarios/pace.ts";
import type { Topology } from "../topologies/topology.ts";
import { measureChecklist, type ChecklistProgress } from "./checklist-progress.ts";
import { surveyGuarded } from "./guarded-survey.ts";
import type { PlanRunner } from "./plan-runner.ts";
import type { ScheduledRun } from "./program-runs.ts";
import { huntSchedule, type HuntSchedule } from "./schedule.ts";
import type { Search, SearchSummary } from "./search.ts";

interface PlannedHunt {
  readonly design: Topology;
  readonly seed: number;
  readonly run: PlanRunner;
}

/** A plan of the survey has no `turn`. */
export interface HuntPlan {
  readonly plan: Plan;
  readonly turn?: ScheduledRun;
}

export class HuntPlans {
  survey: DesignSurvey;
  schedule: HuntSchedule;
  private readonly hunt: PlannedHunt;
  /** The plans of the survey that broke an assertion, by their index in the hunt. */
  private readonly breakingPlans = new Map<number, Plan>();

  /** Returns undefined if the hunt was interrupted, or if a run of the survey failed. `search` records that failure. */
  static async begin(hunt: PlannedHunt, search: Search): Promise<HuntPlans | undefined> {
    const survey = await surveyGuarded(hunt.design, "begin", hunt.run);
    if (survey === undefined) return undefined;
    if ("run" in survey) {
      search.count(survey);
      return undefined;
    }
    const plans = new HuntPlans(hunt, survey);
    return plans.knownRuns > 0 || (await plans.complete(search)) ? plans : undefined;
  }

  private constructor(hunt: PlannedHunt, survey: DesignSurvey) {
    this.hunt = hunt;
    this.survey = survey;
    this.schedule = huntSchedule(hunt.design, survey);
    // The survey's long plans follow the first run, which shows an assertion that every run breaks with less shrinking.
    this.addBreakingPlans(1);
  }

  /** The number of runs that can be made before {@link complete} must be called. */
  get knownRuns(): number {
    const { design, seed } = this.hunt;
    if (isComplete(design, this.survey)) return Infinity;
    const opening = this.schedule.countOpeningRuns(seed);
    return opening === 0 ? 0 : opening + this.breakingPlans.size;
  }

  /** Undefined unless the design is a cluster of real servers. A model has invariants that see its copies. */
  get followUpPace(): FollowUpPace | undefined {
    const { survey } = this;
    if (!isRealCluster(this.hunt.design, survey)) return undefined;
    return { failover: paceOfWrites(survey.storage, paceOfFailover(survey)).outage, downtime: survey.storage.downtime };
  }

  /** Makes the rest of the survey. Returns false if that was interrupted, or if a run failed, which `search` records. */
  async complete(search: Search): Promise<boolean> {
    const { design, run } = this.hunt;
    if (isComplete(design, this.survey)) return true;
    const survey = await surveyGuarded(design, this.survey, run);
    if (survey === undefined) return false;
    if ("run" in survey) {
      search.count({ ...survey, number: search.runs });
      return false;
    }
    const firstFree = Math.max(this.knownRuns, 1 + this.breakingPlans.size);
    this.survey = survey;
    this.schedule = huntSchedule(design, survey);
    this.addBreakingPlans(firstFree);
    return true;
  }

  /** Returns the run with an index, counted from 0. */
  at(index: number): HuntPlan {
    const { design, seed } = this.hunt;
    const ofSurvey = this.breakingPlans.get(index);
    if (ofSurvey !== undefined) return { plan: ofSurvey };
    const earlier = [...this.breakingPlans.keys()].filter((place) => place < index).length;
    const turn = this.schedule.runAt(index - earlier, seed);
    return { plan: drawPlan(turn.scenario, design.id, turn.seed), turn };
  }

  /** Compares the runs of a search with the checklist. A model has none. */
  measureProgress(search: Search, summary: SearchSummary): ChecklistProgress {
    const { design, seed } = this.hunt;
    const planned = this.schedule.planChecklist(seed);
    if (planned === undefined) return {};
    const progress = measureChecklist(planned, search, summary, this.breakingPlans.size);
    if (isComplete(design, this.survey) || progress.checklist === undefined) return progress;
    return { checklist: { ...progress.checklist, isPartial: true } };
  }

  private addBreakingPlans(firstIndex: number): void {
    const added = (this.survey.breakingPlans ?? []).slice(this.breakingPlans.size);
    for (const [place, plan] of added.entries()) this.breakingPlans.set(firstIndex + place, plan);
  }
}
