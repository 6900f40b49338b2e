import { chooseDesign } from "../choice/choose.ts";
import { isSharded } from "../deployment.ts";
import { MAIN_DESIGNS, type StandardSystem } from "../standard-systems.ts";
import { parseMeasurements, type Measurements } from "./measurements.ts";
import oneRack from "./one-rack.json" with { type: "json" };
import threeRegions from "./three-regions.json" with { type: "json" };
import threeZones from "./three-zones.json" with { type: "json" };
import twelveMachines from "./twelve-machines.json" with { type: "json" };

const zones = parseMeasurements(threeZones);
const twelve = parseMeasurements(twelveMachines);
const unsharded: ReadonlySet<string> = new Set(
  MAIN_DESIGNS.filter((topology) => !isSharded(topology)).map(({ id }) => id),
);

/** The measurements that the product contains. `npm run measure` writes them, and `npm run test:figures` repeats a sample. */
export const SHIPPED: Readonly<Record<StandardSystem, Measurements>> = {
  "one-rack": parseMeasurements(oneRack),
  "three-zones": zones,
  "three-regions": parseMeasurements(threeRegions),
  // Designs without shards use three of the twelve machines, so their runs are those of three zones.
  "twelve-machines": {
    ...twelve,
    batches: [...zones.batches.filter(({ design }) => unsharded.has(design)), ...twelve.batches],
  },
};

/**
 * Returns the measurements by which a report compares designs: its own if they cover all main designs in today's way,
 * or else those of one rack.
 */
export function comparedBy({ measurements }: { readonly measurements?: Measurements | undefined }): Measurements {
  const isComplete =
    measurements !== undefined &&
    measurements.size !== "burst" &&
    chooseDesign(MAIN_DESIGNS, measurements).unmeasured.length === 0;
  return isComplete ? measurements : SHIPPED["one-rack"];
}
