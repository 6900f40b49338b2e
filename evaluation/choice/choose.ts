/** Recommends a design. The terminal, the page and the findings all ask {@link chooseDesign}. */

import type { Topology } from "../../topologies/topology.ts";
import { FACTOR_THAT_MATTERS } from "../figures/figures.ts";
import type { Measurements } from "../saved/measurements.ts";
import { missedBy, NEEDS, NeedsJudge, type Candidate, type Need } from "./judge-needs.ts";
import { KnownFigures } from "./known-figures.ts";

/** Designs that were measured, in the order in which to consider them. */
export interface Choice {
  /** Designs that miss no need: the cheapest first, and of those that cost the same, the fastest. */
  readonly fitting: readonly Candidate[];
  /** Those that miss the fewest needs come first. */
  readonly others: readonly Candidate[];
  /** Designs that could not be measured, or not yet. */
  readonly unmeasured: readonly Topology[];
  /** Needs that were ignored, because the reader did not state them and no design meets their defaults. */
  readonly waived: readonly Need[];
}

export interface ChoiceOptions {
  /** The needs that the reader left to their defaults. */
  readonly unstated?: readonly Need[];
  /** Makes further choices from the same measured values faster. */
  readonly known?: KnownFigures;
}

/**
 * Chooses among designs by the needs of the system that they were measured on.
 *
 * @param designs in the order in which to prefer them if nothing else decides
 */
export function chooseDesign(
  designs: readonly Topology[],
  measurements: Measurements,
  { unstated = [], known = new KnownFigures() }: ChoiceOptions = {},
): Choice {
  const all = designs.flatMap((topology) => new NeedsJudge(topology, measurements, known).candidate() ?? []);
  const [waived = []] = all
    .map((candidate) => missedBy(candidate).map(({ need }) => need))
    .filter((missed) => missed.every((need) => unstated.includes(need)))
    .sort((one, other) => one.length - other.length || weightOf(one) - weightOf(other));
  const candidates = all.map((candidate) => ({
    ...candidate,
    judgements: candidate.judgements.map((each) =>
      waived.includes(each.need) ? { ...each, is: "met" as const } : each,
    ),
  }));
  const misses = (candidate: Candidate): number => missedBy(candidate).length;
  return {
    fitting: ranked(candidates.filter((candidate) => misses(candidate) === 0)),
    others: candidates.filter((candidate) => misses(candidate) > 0).sort((a, b) => misses(a) - misses(b)),
    unmeasured: designs.filter((topology) => !all.some((candidate) => candidate.topology === topology)),
    waived,
  };
}

/** Giving up a default for latency is less bold than giving up one for lost writes. */
function weightOf(needs: readonly Need[]): number {
  return Math.max(0, ...needs.map((need) => NEEDS.length - NEEDS.indexOf(need)));
}

/** Whether there is less to build and to operate. False if one of the two was never counted. */
function isSimpler({ topology: one }: Candidate, { topology: other }: Candidate): boolean {
  const partsOf = ({ complexity: parts }: Topology): number =>
    parts === undefined ? NaN : parts.messages + parts.states + parts.settings + parts.steps;
  return partsOf(one) < partsOf(other);
}

/** Differences too small to matter leave the simpler design first, and else the given order, so that chance does not decide. */
function ranked(candidates: readonly Candidate[]): Candidate[] {
  const nearBest = (some: readonly Candidate[], valueOf: (candidate: Candidate) => number): Candidate[] => {
    const best = Math.min(...some.map(valueOf));
    return some.filter((candidate) => valueOf(candidate) <= best * FACTOR_THAT_MATTERS);
  };
  const cheapest = nearBest(candidates, ({ cost }) => cost.value);
  const fastest = nearBest(cheapest, ({ latency }) => latency);
  const first = fastest.find((candidate) => !fastest.some((other) => isSimpler(other, candidate)));
  return first === undefined ? [] : [first, ...ranked(candidates.filter((candidate) => candidate !== first))];
}
