import type { Topology } from "../../topologies/definition/topology.ts";
import type { Measurements } from "../saved/measurements.ts";
import { LARGER_CLUSTERS, SHIPPED } from "../saved/shipped.ts";
import { figureOf, type Figure } from "./figures.ts";

/** The throughput of a design on a number of machines in three zones, all of which it uses. */
export interface GrowthPoint {
  readonly machines: number;
  readonly figure: Figure;
  readonly measurements: Measurements;
}

/** Returns how a design's throughput changes with more machines; nothing if it was measured on only one size. */
export function growthOf(topology: Topology): GrowthPoint[] {
  const points = [SHIPPED["three-zones"], ...LARGER_CLUSTERS].flatMap((measurements) => {
    const figure = figureOf("highest-rate", topology, measurements);
    return figure === undefined ? [] : [{ machines: measurements.system.machines.count, figure, measurements }];
  });
  return points.length > 1 ? points : [];
}
