import { NodeDrain } from "../../host/nodejs/drain.ts";
import { CachedSurvey } from "../../hunt/cached-survey.ts";
import { surveyWithFirstRun, type SurveyRequest, type SurveyWithRun } from "../../hunt/plan-runner.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { findMissingPart, hasDepth, type DesignSurvey } from "../../scenarios/survey/design-survey.ts";
import type { Watched } from "./serve-seeds.ts";

/** The surveys that one worker thread has made. Each takes several runs, so all scenarios of a design share it. */
export class ThreadSurveys {
  private readonly made = new Map<string, SurveyWithRun>();
  private hasOnlySurveyed = true;

  /** Call this before the thread runs a plan that belongs to no survey. */
  noteOtherRun(): void {
    this.hasOnlySurveyed = false;
  }

  async get(topology: string, request: SurveyRequest, watched: Watched): Promise<SurveyWithRun> {
    if (request === "begin" || typeof request !== "string") return this.getPart(topology, request, watched);
    let whole = await this.getPart(topology, "begin", watched);
    while (!hasDepth(findTopology(topology), whole.survey, request)) {
      const { survey, hasFailedRun } = await this.getPart(topology, whole.survey, watched);
      whole = { survey, firstRun: whole.firstRun, hasFailedRun: whole.hasFailedRun || hasFailedRun };
    }
    return whole;
  }

  private async getPart(topology: string, request: "begin" | DesignSurvey, watched: Watched): Promise<SurveyWithRun> {
    const design = findTopology(topology);
    const part = request === "begin" ? "first" : (findMissingPart(design, request) ?? "whole");
    const key = `${part} ${topology}`;
    const earlier = this.made.get(key);
    if (earlier !== undefined) return earlier;
    const { onEvent, onPrepare, onEnd, coverage } = watched;
    // The watchdog pauses, because it would take the hashing of large host folders for an endless loop.
    onEnd();
    const cached = CachedSurvey.find(design, part, coverage);
    const recalled = cached?.recall();
    onEvent(0);
    const survey = (): Promise<SurveyWithRun> =>
      surveyWithFirstRun(design, request, { drain: new NodeDrain(), onEvent: onPrepare, onPrepare });
    const surveyed = recalled ?? (await (cached?.record(survey, this.hasOnlySurveyed) ?? survey()));
    this.made.set(key, surveyed);
    return surveyed;
  }
}
