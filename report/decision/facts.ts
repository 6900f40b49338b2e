import type { Message } from "../../checkers/message.ts";
import { figureOf, type Figure, type Take } from "../../runs/metrics/measure.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import type { Topology } from "../../topologies/topology.ts";
import type { ComparedMode, Comparison } from "../comparison/compare.ts";

/** The most frequent violation of a mode in any scenario of the report, and its smallest seed. */
export interface Broken {
  readonly mode: ComparedMode;
  readonly scenario: string;
  readonly seed: number;
  /** What was violated. */
  readonly title: Message;
  /** The share of the scenario's runs with this violation. */
  readonly share: number;
}

/** What a decision needs to know about a mode. Figures come with a seed that shows them. */
export interface Facts {
  readonly mode: ComparedMode;
  readonly broken: Broken | undefined;
  /** Whether the mode promises that every read returns current data. */
  readonly current: boolean;
  readonly staleReads: Figure | undefined;
  readonly reads: Figure | undefined;
  /** Which acknowledged writes can be lost with a machine: none, the last ones, or all on its disk. */
  readonly loses: "none" | "tail" | "disk";
  readonly lostWrites: Figure | undefined;
  /** Whether the design relies on a person who replaces a lost primary. */
  readonly attended: boolean;
  readonly steps: Figure | undefined;
  /** The fewest that any run had. */
  readonly machines: number | undefined;
}

/** @param comparisons all comparisons of a report; figures come from the first one */
export function factsOf([first, ...others]: readonly Comparison[]): Facts[] {
  if (first === undefined) return [];
  return first.modes.map((mode) => {
    const { entry, topology } = mode;
    const figure = (metric: string, take: Take): Figure | undefined => figureOf({ of: "metric", metric, take }, entry);
    const total = (metric: string): Figure | undefined => {
      const [sum, max] = [figure(metric, "total"), figure(metric, "greatest")];
      return sum && max && { value: sum.value, seed: max.seed };
    };
    const design = known(topology);
    return {
      mode,
      broken: brokenOf(topology, [first, ...others]),
      current: design !== undefined && promisesCurrentReads(design),
      staleReads: total("stale-reads"),
      reads: total("reads-ok"),
      loses: design === undefined ? "disk" : lossOf(design),
      lostWrites: total("lost-writes"),
      attended: design?.onCall !== undefined,
      steps: figure("operator-steps", "greatest"),
      machines: figure("machines", "least")?.value,
    };
  });
}

/** Returns undefined for a design of another build. */
function known(topology: string): Topology | undefined {
  try {
    return topologyNamed(topology);
  } catch {
    return undefined;
  }
}

function promisesCurrentReads({ promises }: Topology): boolean {
  return promises.some(
    (promise) => promise.property === "linearizable" && promise.of !== "primary" && promise.between === undefined,
  );
}

function lossOf({ promises, faultModel }: Topology): Facts["loses"] {
  // Only a design that tolerates a wiped disk has a second copy of everything.
  if (faultModel.within.get("wipe") === undefined) return "disk";
  return promises.some((promise) => promise.property === "durable" && promise.except === undefined) ? "none" : "tail";
}

function brokenOf(topology: string, comparisons: readonly Comparison[]): Broken | undefined {
  const found = comparisons.flatMap(({ scenario, modes }) => {
    const mode = modes.find((each) => each.topology === topology);
    return mode?.consistency.broken === undefined ? [] : [{ mode, scenario, ...mode.consistency.broken }];
  });
  return found.sort((one, other) => other.share - one.share)[0];
}
