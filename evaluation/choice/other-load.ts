/**
 * Estimates what measurements say about another load than that of their runs. The report page needs that, because it
 * cannot measure.
 */

import { designsIn, type Batch, type LoadEstimate, type Measurements } from "../saved/measurements.ts";
import { outlinedDesign } from "../saved/outline.ts";
import { lighterRunsOf, shippedCopiesOf } from "../saved/shipped.ts";
import { MAIN_DESIGNS } from "../standard-systems.ts";
import { restoreTimeOf } from "../storage.ts";
import type { System } from "../system.ts";
import { isSameLoad, ratesOf, type Load } from "./load-ratios.ts";
import { estimateRateFactor } from "./share-of-reads.ts";

/** Returns the measurements for a system with another load, together with the shipped ones for other numbers of copies. */
export function withLoad(measurements: Measurements, load: Load): Measurements {
  const own = withKeys(withRates(measurements, load), measurements.system.load.keys, load.keys);
  const otherCopies = shippedCopiesOf(measurements.system).map((each) => withRates(each, load));
  return otherCopies.length === 0 ? own : { ...own, otherCopies };
}

/** Corrects the outages that include a restore from a storage service, which takes longer with more keys. */
function withKeys(measurements: Measurements, measuredKeys: number, keys: number): Measurements {
  if (keys === measuredKeys) return measurements;
  const { system, batches, designs = [] } = measurements;
  const [before, after] = [measuredKeys, keys].map((each) => ({ ...system, load: { ...system.load, keys: each } })) as [
    System,
    System,
  ];
  const topologies = [...MAIN_DESIGNS, ...designs.map(outlinedDesign)];
  const correct = (batch: Batch): Batch => {
    const topology = topologies.find(({ id }) => id === batch.design);
    if (batch.experiment !== "disk" || topology === undefined) return batch;
    const longer = restoreTimeOf(topology, after) - restoreTimeOf(topology, before);
    const { down = [], person, assumed } = batch.values;
    const corrected = down.map((time, at) =>
      time !== null && (person?.[at] === 1 || assumed?.[at] === 1) ? time + longer : time,
    );
    return { ...batch, values: { ...batch.values, down: corrected } };
  };
  return { ...measurements, system: after, batches: batches.map(correct) };
}

/**
 * Scales the lost writes with the rate of writes. All other values stay, and `estimates` tells the choice how this load
 * differs from that of the runs.
 */
function withRates(measurements: Measurements, load: Load): Measurements {
  const { system } = measurements;
  if (isSameLoad(load, system.load)) return measurements;
  const lighter = lighterRunsOf(measurements);
  // A run with a failure writes at least once a second.
  const factor = ratesOf(load).writes / Math.max(1, ratesOf(system.load).writes);
  const scaleLosses = (batch: Batch): Batch => {
    const lost = batch.values["lost"]?.map((writes) => writes && Math.ceil(writes * factor));
    return lost === undefined ? batch : { ...batch, values: { ...batch.values, lost } };
  };
  const estimateFor = (design: string): LoadEstimate => {
    const measuredLoad = lighter.batches.some((batch) => batch.design === design) ? lighter.system.load : system.load;
    const shares = [measuredLoad.reads, load.reads] as const;
    return {
      measuredLoad,
      rate: estimateRateFactor(design, "rate", measurements, shares),
      replicaRate: estimateRateFactor(design, "replicaRate", measurements, shares),
    };
  };
  return {
    ...measurements,
    system: { ...system, load },
    batches: [...measurements.batches.map(scaleLosses), ...lighter.batches],
    estimates: new Map([...designsIn(measurements)].map((design) => [design, estimateFor(design)])),
  };
}
