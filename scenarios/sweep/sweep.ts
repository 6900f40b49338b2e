import type { RandomStream } from "../../host/random.ts";
import type { DrawnPlan, Expectation, Scenario } from "../../runs/scenario.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { WARM_UP } from "./probes.ts";
import { sweepPlan } from "./sweep-plan.ts";
import { SURVEY_BASE, surveyPairs, type Pair, type SurveyOptions } from "./survey.ts";

/** The name of the scenario, and of the suite that runs it on every careful mode. */
export const SWEEP = "sweep";

/**
 * A scenario for one design. Its seeds count through the pairs of an occasion and a kind of message, which a survey
 * must find first.
 *
 * In the first pass, each run is identical to a run of the survey until the first message of its kind, so that its hold
 * cannot miss. Later seeds draw other clusters, and may begin the hold at a later message.
 */
export class Sweep implements Scenario {
  readonly name = SWEEP;
  readonly summary = "during each action of an operator, each kind of message is held for longer than every timeout";
  readonly claims = [];
  readonly expectations: ReadonlyMap<string, Expectation>;
  private readonly topology: Topology;
  private pairs: readonly Pair[] | undefined;

  constructor(topology: Topology) {
    this.topology = topology;
    this.expectations = new Map([[topology.id, { kind: "holds" }]]);
  }

  /** The number of seeds in one pass; undefined before the survey. */
  get pass(): number | undefined {
    return this.pairs?.length;
  }

  /** Finds the pairs, unless that is done. It takes a few runs for each action of the design. */
  async survey(options: SurveyOptions): Promise<this> {
    this.pairs ??= await surveyPairs(this.topology, options);
    return this;
  }

  plan(streams: (purpose: string) => RandomStream, seed = 1): DrawnPlan {
    const { pairs, topology } = this;
    if (pairs === undefined) throw new Error(`the sweep of ${topology.id} has no plans before its survey`);
    const { occasion, held } = pairs.at((seed - 1) % pairs.length) as Pair;
    const isFirstPass = seed >= 1 && seed <= pairs.length;
    const base = isFirstPass ? SURVEY_BASE : seed;
    if (held === undefined) return sweepPlan(topology, base, occasion);
    const random = streams("hold");
    const { times, ...kind } = held;
    const [first = 0] = times;
    // Another cluster may be faster than the surveyed one.
    const from = isFirstPass ? first : random.pick([Math.min(first, WARM_UP), random.pick(times)]);
    return sweepPlan(topology, base, occasion, { ...kind, from, random });
  }
}
