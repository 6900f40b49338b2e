/** Keeps the profile of a slow program for later commands, together with the functions that its runs have called. */
import { CachedRuns } from "../loading/cached-runs.ts";
import type { CoveredFunction, FunctionCoverage } from "../loading/function-coverage.ts";
import { isSlowProgram } from "../runs/program-run.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import type { ProfileWithRun } from "./plan-runner.ts";

interface SavedProfile {
  readonly profiled: ProfileWithRun;
  /** Undefined if the command that made the profile did not measure which functions the profile alone called. */
  readonly functions: readonly CoveredFunction[] | undefined;
}

/** The place of one part of a design's profile in the cache. */
export class CachedProfile {
  private readonly runs: CachedRuns<SavedProfile>;
  private readonly coverage: FunctionCoverage | undefined;

  /**
   * Returns undefined if the profile is quick; see also `CachedRuns.find`.
   *
   * @param coverage what the thread measures, if it does
   */
  static find(design: Topology, part: string, coverage?: FunctionCoverage): CachedProfile | undefined {
    const runs = isSlowProgram(design) ? CachedRuns.find<SavedProfile>(design, "survey", part) : undefined;
    return runs && new CachedProfile(runs, coverage);
  }

  private constructor(runs: CachedRuns<SavedProfile>, coverage: FunctionCoverage | undefined) {
    this.runs = runs;
    this.coverage = coverage;
  }

  /** Returns the saved profile if it is still valid. It then has the effects that its runs would have had. */
  recall(): ProfileWithRun | undefined {
    const saved = this.runs.recall(({ functions }) => this.coverage === undefined || functions !== undefined);
    if (saved !== undefined) this.coverage?.adopt(saved.functions ?? []);
    return saved?.profiled;
  }

  /**
   * Makes the profile, and saves it.
   *
   * @param isFirstWork whether the thread has run nothing but profiles. Otherwise its coverage is not that of the profile
   */
  async record(profile: () => Promise<ProfileWithRun>, isFirstWork: boolean): Promise<ProfileWithRun> {
    const makeRuns = async (): Promise<SavedProfile> => ({
      profiled: await profile(),
      functions: isFirstWork ? this.coverage?.read().functions : undefined,
    });
    return (await this.runs.record(makeRuns, ({ profiled }) => profiled.hasFailedRun)).profiled;
  }
}
