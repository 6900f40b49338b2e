/** Keeps the survey of a slow program for later commands, together with the functions that its runs have called. */
import { CachedRuns } from "../loading/cached-runs.ts";
import type { CoveredFunction, FunctionCoverage } from "../loading/function-coverage.ts";
import { isSlowProgram } from "../runs/program-run.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import type { SurveyWithRun } from "./plan-runner.ts";

interface SavedSurvey {
  readonly surveyed: SurveyWithRun;
  /** Undefined if the command that made the survey did not measure which functions the survey alone called. */
  readonly functions: readonly CoveredFunction[] | undefined;
}

/** The place of one part of a design's survey in the cache. */
export class CachedSurvey {
  private readonly runs: CachedRuns<SavedSurvey>;
  private readonly coverage: FunctionCoverage | undefined;

  /**
   * Returns undefined if the survey is quick; see also `CachedRuns.find`.
   *
   * @param coverage what the thread measures, if it does
   */
  static find(design: Topology, part: string, coverage?: FunctionCoverage): CachedSurvey | undefined {
    const runs = isSlowProgram(design) ? CachedRuns.find<SavedSurvey>(design, "survey", part) : undefined;
    return runs && new CachedSurvey(runs, coverage);
  }

  private constructor(runs: CachedRuns<SavedSurvey>, coverage: FunctionCoverage | undefined) {
    this.runs = runs;
    this.coverage = coverage;
  }

  /** Returns the saved survey if it is still valid. It then has the effects that its runs would have had. */
  recall(): SurveyWithRun | undefined {
    const saved = this.runs.recall(({ functions }) => this.coverage === undefined || functions !== undefined);
    if (saved !== undefined) this.coverage?.adopt(saved.functions ?? []);
    return saved?.surveyed;
  }

  /**
   * Makes the survey, and saves it.
   *
   * @param isFirstWork whether the thread has run nothing but surveys. Otherwise its coverage is not that of the survey
   */
  async record(survey: () => Promise<SurveyWithRun>, isFirstWork: boolean): Promise<SurveyWithRun> {
    const makeRuns = async (): Promise<SavedSurvey> => ({
      surveyed: await survey(),
      functions: isFirstWork ? this.coverage?.read().functions : undefined,
    });
    return (await this.runs.record(makeRuns, ({ surveyed }) => surveyed.hasFailedRun)).surveyed;
  }
}
