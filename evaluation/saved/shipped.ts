import { chooseDesign } from "../choice/choose.ts";
import { isSharded } from "../deployment.ts";
import { MAIN_DESIGNS, type StandardSystem } from "../standard-systems.ts";
import { isSameTrial } from "../system.ts";
import { parseMeasurements, seedsOf, type Batch, type Measurements } from "./measurements.ts";
import oneRack from "./one-rack.json" with { type: "json" };
import threeRegions from "./three-regions.json" with { type: "json" };
import threeZones from "./three-zones.json" with { type: "json" };
import twelveMachines from "./twelve-machines.json" with { type: "json" };

const zones = parseMeasurements(threeZones);
const twelve = parseMeasurements(twelveMachines);
const unsharded: ReadonlySet<string> = new Set(
  MAIN_DESIGNS.filter((topology) => !isSharded(topology)).map(({ id }) => id),
);

/** The measurements that the product contains. `npm run renew` writes them, and the gate repeats a sample. */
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
 * Returns a user's measurements with the shipped ones of the designs that they lack. Those of another system or method stand
 * alone if they can answer which design to choose, and are left aside otherwise.
 */
export function withShipped(own: Measurements | undefined): Measurements {
  if (own === undefined || own.size === "burst") return SHIPPED["one-rack"];
  const shipped = Object.values(SHIPPED).find(
    ({ system, size }) => size === own.size && isSameTrial(system, own.system),
  );
  if (shipped === undefined) return chooseDesign(MAIN_DESIGNS, own).unmeasured.length === 0 ? own : SHIPPED["one-rack"];
  const isOwn = ({ design, experiment }: Batch): boolean => seedsOf(own, { design, experiment }).length > 0;
  return { ...own, batches: [...shipped.batches.filter((batch) => !isOwn(batch)), ...own.batches] };
}

/** Returns the measurements by which a report compares designs. */
export function comparedBy({ measurements }: { readonly measurements?: Measurements | undefined }): Measurements {
  return withShipped(measurements);
}
