import type { Topology } from "../../topologies/definition/topology.ts";
import { chooseDesign } from "../choice/choose.ts";
import { isSharded, machinesOf } from "../deployment.ts";
import { MAIN_DESIGNS, STANDARD_SYSTEMS, type StandardSystem } from "../standard-systems.ts";
import { isMeasuredAlike, withCopies, type System, hasServicesFor } from "../system.ts";
import { hasSystemLoad, seriesOf } from "../wanted-runs.ts";
import twoMachines from "./many-reads-2-machines.json" with { type: "json" };
import fiveMachines from "./many-reads-5-machines.json" with { type: "json" };
import manyReads from "./many-reads.json" with { type: "json" };
import { findExhausted, isSameSeries, seedsOf, type Batch, type Measurements, type Series } from "./measurements.ts";
import moreCopies from "./more-copies.json" with { type: "json" };
import groupOfTwelve from "./one-group-12-machines.json" with { type: "json" };
import groupOfSix from "./one-group-6-machines.json" with { type: "json" };
import oneRack from "./one-rack.json" with { type: "json" };
import { unpack, unpackBatches } from "./packed.ts";
import reads0 from "./reads-0.json" with { type: "json" };
import reads25 from "./reads-25.json" with { type: "json" };
import reads75 from "./reads-75.json" with { type: "json" };
import reads99 from "./reads-99.json" with { type: "json" };
import sixMachines from "./six-machines.json" with { type: "json" };
import threeRegions from "./three-regions.json" with { type: "json" };
import threeZones from "./three-zones.json" with { type: "json" };
import twelveMachines from "./twelve-machines.json" with { type: "json" };
import twoSites from "./two-sites.json" with { type: "json" };

const rack = unpack(oneRack);
const zones = unpack(threeZones);
const twoSitesOwn = unpack(twoSites);
const twelveSharded = unpack(twelveMachines);

/** The measurements that the product contains. `npm run renew` writes them, and the gate repeats a sample. */
export const SHIPPED: Readonly<Record<StandardSystem, Measurements>> = {
  "one-rack": rack,
  "three-zones": zones,
  "three-regions": unpack(threeRegions),
  "two-sites": withSmallDesigns(twoSitesOwn),
  "twelve-machines": withUnsharded(twelveSharded),
  "one-machine": onOneMachine(),
};

/** The batches that other systems take from "three-zones". */
const BORROWED: ReadonlySet<Batch> = new Set([
  ...SHIPPED["two-sites"].batches.filter((batch) => !twoSitesOwn.batches.includes(batch)),
  ...SHIPPED["twelve-machines"].batches.filter((batch) => !twelveSharded.batches.includes(batch)),
]);

/**
 * Clusters in three zones that are larger than "three-zones", smallest first. The measured design uses every machine:
 * the sharded cluster has a shard for each, and in Raft each is a member of the one group.
 */
export const LARGER_CLUSTERS: readonly Measurements[] = [
  unpack(sixMachines),
  unpack(groupOfSix),
  twelveSharded,
  unpack(groupOfTwelve),
];

/**
 * For claims: the throughput of some designs in one rack with 95 % reads, also with each cost constant halved and
 * doubled.
 */
export const MANY_READS: Readonly<Record<`many-reads${"" | "-2-machines" | "-5-machines"}`, Measurements>> = {
  "many-reads": unpack(manyReads),
  "many-reads-2-machines": unpack(twoMachines),
  "many-reads-5-machines": unpack(fiveMachines),
};

/** Throughput in one rack, by ascending share of reads. With 95 % reads, only some of the main designs were measured. */
export const BY_SHARE_OF_READS: readonly Measurements[] = [
  unpack(reads0),
  unpack(reads25),
  rack,
  unpack(reads75),
  MANY_READS["many-reads"],
  unpack(reads99),
];

/**
 * Runs on "twelve-machines" with more than three copies, by ascending copies and share of reads. They have the light load
 * of "three-zones". With another share of reads than the usual one, they have only throughputs.
 */
export const MORE_COPIES: readonly Measurements[] = Object.entries(moreCopies).map(([name, designs]) => {
  const [, copies, , percent] = name.split("-");
  const load = { ...zones.system.load, reads: Number(percent) / 100 };
  const system = { ...withCopies(twelveSharded.system, Number(copies)), load };
  return { ...twelveSharded, system, batches: unpackBatches(designs) };
});

/** Returns the shipped runs on the machines of a system with other numbers of copies. */
export function shippedCopiesOf(system: System): Measurements[] {
  if (!isMeasuredAlike(system, twelveSharded.system)) return [];
  return MORE_COPIES.filter((each) => each.system.load.reads === system.load.reads);
}

/** Returns the system on which the runs of a series were made. Only a plan for that system repeats one of them. */
export function systemOfRuns({ system, batches }: Measurements, series: Series): System {
  const isBorrowed = batches.some((batch) => BORROWED.has(batch) && isSameSeries(batch, series));
  return isBorrowed && !isMeasuredAlike(system, zones.system) ? zones.system : system;
}

/** Returns the runs of the designs that use only one of the machines of "one-rack". */
function onOneMachine(): Measurements {
  const system = STANDARD_SYSTEMS["one-machine"];
  const alone = new Set(MAIN_DESIGNS.flatMap((each) => seriesOf(each, system)).map(({ design }) => design));
  return { ...rack, system, batches: rack.batches.filter(({ design }) => alone.has(design)) };
}

/** Adds the designs that never use more than two machines. Their runs in two zones are those of "three-zones". */
function withSmallDesigns(two: Measurements): Measurements {
  const small = new Set(MAIN_DESIGNS.filter((each) => machinesOf(each, zones.system) <= 2).map(({ id }) => id));
  return { ...two, batches: [...zones.batches.filter(({ design }) => small.has(design)), ...two.batches] };
}

/**
 * Adds the unsharded designs to the measurements of twelve machines. They use only three machines, so their runs from
 * "three-zones" are reused. Runs at the system's load are dropped, because their primaries cannot sustain it, and lost
 * writes are scaled to the higher rate, as runs on this system would state them.
 */
function withUnsharded(twelve: Measurements): Measurements {
  const unsharded = new Set(MAIN_DESIGNS.filter((topology) => !isSharded(topology)).map(({ id }) => id));
  const factor = twelve.system.load.rate / zones.system.load.rate;
  const batches = zones.batches
    .filter(({ design, experiment }) => unsharded.has(design) && !hasSystemLoad(experiment))
    .map((batch) => {
      const lost = batch.values["lost"]?.map((writes) => writes && Math.round(writes * factor));
      return lost === undefined ? batch : { ...batch, values: { ...batch.values, lost } };
    });
  return { ...twelve, batches: [...batches, ...twelve.batches] };
}

/**
 * Returns the runs under load that {@link withUnsharded} has dropped, with the system on which they were made. They
 * tell the latency of those designs if a user asks about a load that they can carry.
 */
export function lighterRunsOf({ system, batches }: Measurements): Pick<Measurements, "system" | "batches"> {
  const borrowing = new Set(batches.filter((batch) => BORROWED.has(batch)).map(({ design }) => design));
  const isDropped = (batch: Batch): boolean =>
    system.load.rate > zones.system.load.rate && borrowing.has(batch.design) && hasSystemLoad(batch.experiment);
  return { system: zones.system, batches: zones.batches.filter(isDropped) };
}

/**
 * Completes a user's measurements with the shipped measurements of the same system and size. If none match, it returns
 * the user's measurements if they cover the main designs, and otherwise those of "one-rack". They need not cover the
 * designs that older files lack.
 */
export function withShipped(own: Measurements | undefined): Measurements {
  if (own === undefined || own.size === "burst") return SHIPPED["one-rack"];
  const shipped = Object.values(SHIPPED).find(
    ({ system, size }) => size === own.size && isMeasuredAlike(system, own.system),
  );
  if (shipped === undefined)
    return chooseDesign(MAIN_DESIGNS, own).unmeasured.every(mayBeMissing) ? own : SHIPPED["one-rack"];
  const isOwn = ({ design, experiment }: Batch): boolean =>
    seedsOf(own, { design, experiment }).length > 0 || findExhausted(own, { design, experiment }) !== undefined;
  const lacking = MAIN_DESIGNS.filter((design) => !hasServicesFor(own.system, design)).map(({ id }) => id);
  const added = shipped.batches.filter((batch) => !isOwn(batch) && !lacking.includes(batch.design));
  return { ...own, batches: [...added, ...own.batches] };
}

/** Older files lack the designs that need a service, and one that was added later. */
function mayBeMissing({ id, services = [] }: Topology): boolean {
  return services.length > 0 || id === "wal-stream:async:supervised";
}

/** Returns the measurements by which a report compares designs. */
export function comparedBy({ measurements }: { readonly measurements?: Measurements | undefined }): Measurements {
  return withShipped(measurements);
}
