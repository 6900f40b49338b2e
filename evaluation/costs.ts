/** The constants of CPU time, and how they are varied to see whether a figure depends on them. */

import { DEFAULT_OPTIONS, type CpuCosts } from "../engine/base/options.ts";
import { MICROSECOND, type Duration } from "../host/time.ts";
import { DEFAULT_SYSTEM, type System } from "./system.ts";

export const COST_CONSTANTS = ["request", "message", "engine"] as const;

export type CostConstant = (typeof COST_CONSTANTS)[number];

/** One constant, or all at once, halved or doubled. */
export type Variation = `${CostConstant | "all"}-${"halved" | "doubled"}`;

/**
 * More CPU time never makes a design faster, so these two variations bound the effect of varying any single constant.
 */
export const BOUNDS: readonly Variation[] = ["all-halved", "all-doubled"];

export const SINGLE_VARIATIONS: readonly Variation[] = COST_CONSTANTS.flatMap(
  (constant) => [`${constant}-halved`, `${constant}-doubled`] as const,
);

/**
 * What topologies/serving/serve.ts, sim/network/host-stack.ts and the engine's options charge on an unchanged processor.
 * In the stored measurements of releases up to 1.6.0, these are the default costs.
 */
export const NOMINAL_COSTS: System["costs"] = {
  request: 15 * MICROSECOND,
  message: 5 * MICROSECOND,
  engine: MICROSECOND,
};

/** Whether a system leaves a constant, or all, at a default. A constant that the user has set is not varied. */
export function hasDefaultCost({ costs }: System, constant: CostConstant | "all"): boolean {
  return [DEFAULT_SYSTEM.costs, NOMINAL_COSTS].some((defaults) =>
    (constant === "all" ? COST_CONSTANTS : [constant]).every((each) => costs[each] === defaults[each]),
  );
}

export function parseVariation(variation: Variation): {
  readonly constant: CostConstant | "all";
  readonly factor: number;
} {
  const [constant, change] = variation.split("-");
  return { constant: constant as CostConstant | "all", factor: change === "halved" ? 0.5 : 2 };
}

/** Returns the system with other costs; the same one without a variation. */
export function variedSystem(system: System, variation: Variation | undefined): System {
  if (variation === undefined) return system;
  const { constant, factor } = parseVariation(variation);
  return { ...system, costs: scaled(system.costs, (each) => (constant === "all" || constant === each ? factor : 1)) };
}

/** Returns the least CPU time of a request: its handling and its two messages. */
export function requestCostOf({ costs }: Pick<System, "costs">): Duration {
  return costs.request + 2 * costs.message;
}

/** Returns what the engine must charge on an unchanged processor to take the time of `costs.engine`. */
export function engineCostsOf({ costs }: Pick<System, "costs">): CpuCosts {
  const { write, read, byte, tableEntry } = DEFAULT_OPTIONS.cpuCosts;
  const factor = costs.engine / NOMINAL_COSTS.engine;
  return { write: factor * write, read: factor * read, byte: factor * byte, tableEntry: factor * tableEntry };
}

/** Returns the constants in their usual proportion for which {@link requestCostOf} is the given time. */
export function costsFor(requestCost: Duration): System["costs"] {
  return scaled(DEFAULT_SYSTEM.costs, () => requestCost / requestCostOf(DEFAULT_SYSTEM));
}

function scaled(costs: System["costs"], factorOf: (constant: CostConstant) => number): System["costs"] {
  const take = (constant: CostConstant): Duration => Math.max(1, Math.round(costs[constant] * factorOf(constant)));
  return { request: take("request"), message: take("message"), engine: take("engine") };
}
