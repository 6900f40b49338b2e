import { NodeDrain } from "../../host/nodejs/drain.ts";
import { CachedProfile } from "../../hunt/cached-profile.ts";
import { profileWithFirstRun, type SurveyRequest, type ProfileWithRun } from "../../hunt/plan-runner.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { findMissingPart, hasDepth, type DesignProfile } from "../../scenarios/profile/design-profile.ts";
import type { Watched } from "./serve-seeds.ts";

/** The profiles that one worker thread has made. Each takes several runs, so all scenarios of a design share it. */
export class ThreadProfiles {
  private readonly made = new Map<string, ProfileWithRun>();
  private hasOnlyProfiled = true;

  /** Call this before the thread runs a plan that belongs to no profile. */
  noteOtherRun(): void {
    this.hasOnlyProfiled = false;
  }

  async get(topology: string, request: SurveyRequest, watched: Watched): Promise<ProfileWithRun> {
    if (request === "begin" || typeof request !== "string") return this.getPart(topology, request, watched);
    let whole = await this.getPart(topology, "begin", watched);
    while (!hasDepth(findTopology(topology), whole.profile, request)) {
      const { profile, hasFailedRun } = await this.getPart(topology, whole.profile, watched);
      whole = { profile, firstRun: whole.firstRun, hasFailedRun: whole.hasFailedRun || hasFailedRun };
    }
    return whole;
  }

  private async getPart(topology: string, request: "begin" | DesignProfile, watched: Watched): Promise<ProfileWithRun> {
    const design = findTopology(topology);
    const part = request === "begin" ? "first" : (findMissingPart(design, request) ?? "whole");
    const key = `${part} ${topology}`;
    const earlier = this.made.get(key);
    if (earlier !== undefined) return earlier;
    const { onEvent, onPrepare, onEnd, coverage } = watched;
    // The watchdog pauses, because it would take the hashing of large host folders for an endless loop.
    onEnd();
    const cached = CachedProfile.find(design, part, coverage);
    const recalled = cached?.recall();
    onEvent(0);
    const profile = (): Promise<ProfileWithRun> =>
      profileWithFirstRun(design, request, { drain: new NodeDrain(), onEvent: onPrepare, onPrepare });
    const profiled = recalled ?? (await (cached?.record(profile, this.hasOnlyProfiled) ?? profile()));
    this.made.set(key, profiled);
    return profiled;
  }
}
