/** The figures of a system with sites: the latency of each site's clients, and what the loss of each site costs. */

import type { Duration } from "../../host/time.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { seedsOf, type MeasuredSeed, type Measurements } from "../saved/measurements.ts";
import { isAffectedBy, listSiteLosses, lossKeyOf, type SiteLoss } from "../site-loss.ts";
import { sitesOf } from "../sites/sites.ts";
import { carriedShareOf } from "./definitions.ts";
import type { Figure } from "./figures.ts";

/** The means of all seeds. A latency is undefined if the runs had too few such operations. */
export interface MeasuredLatency {
  readonly site: string;
  readonly writeP50: Duration | undefined;
  readonly writeP99: Duration | undefined;
  readonly readP50: Duration | undefined;
  readonly readP99: Duration | undefined;
}

export interface MeasuredSiteLoss extends SiteLoss {
  /** The longest outage of all seeds. */
  readonly down: Duration;
  readonly assumes: Figure["assumes"];
  /** The most of all seeds. Infinity if all data is gone, and undefined if nothing could be read afterwards. */
  readonly lost: number | undefined;
  readonly lostTime: Duration | undefined;
  /** The median write from each site, by its name. Empty if writes did not work again. */
  readonly writeAfter: ReadonlyMap<string, Duration>;
  /** The seed that lost most, or else was down longest; undefined if the design has no node at these sites. */
  readonly seed: number | undefined;
}

/**
 * Returns the latency under load at each site with clients; undefined if it has not been measured.
 *
 * @param readFrom "replica" for reads at the nearest copy
 */
export function latencyBySite(
  { id }: Topology,
  measurements: Measurements,
  readFrom: "primary" | "replica",
): MeasuredLatency[] | undefined {
  const runs = seedsOf(measurements, { design: id, experiment: readFrom === "primary" ? "load" : "replicaLoad" });
  if (measurements.system.sites === undefined || runs.length === 0) return undefined;
  return sitesOf(measurements.system).flatMap(({ name, clients }, index) => {
    const take = (value: string): Duration | undefined => meanOf(runs, `${value}/${index}`);
    const writes = { writeP50: take("writeP50"), writeP99: take("writeP99") };
    return clients === 0 ? [] : [{ site: name, ...writes, readP50: take("readP50"), readP99: take("readP99") }];
  });
}

/** Returns what each loss of sites costs in each way; undefined if that has not been measured. */
export function measuredSiteLosses(topology: Topology, measurements: Measurements): MeasuredSiteLoss[] | undefined {
  const { system } = measurements;
  const runs = seedsOf(measurements, { design: topology.id, experiment: "siteLoss" });
  const losses = listSiteLosses(system);
  if (runs.length === 0 && losses.some((loss) => isAffectedBy(loss, topology, system))) return undefined;
  return losses.map((loss) =>
    isAffectedBy(loss, topology, system)
      ? summarizeLoss(loss, runs, topology, measurements)
      : describeHarmlessLoss(loss, topology, measurements),
  );
}

function summarizeLoss(
  loss: SiteLoss,
  runs: readonly MeasuredSeed[],
  topology: Topology,
  measurements: Measurements,
): MeasuredSiteLoss {
  const prefix = lossKeyOf(loss, measurements.system);
  const worst = (name: string): number | undefined => {
    const known = knownValues(runs, prefix + name);
    return known.length === 0 ? undefined : Math.max(...known);
  };
  const lost = worst("lost");
  const losesAll = worst("everything") === 1;
  const decisive = prefix + (losesAll ? "everything" : (lost ?? 0) > 0 ? "lost" : "down");
  const [shown] = [...runs].sort((a, b) => (b.values[decisive] ?? 0) - (a.values[decisive] ?? 0));
  const isRepaired = worst("assumed") === 1;
  const writes = sitesOf(measurements.system).flatMap(({ name }, index) => {
    const write = meanOf(runs, `${prefix}writeAfter/${index}`);
    return write === undefined || isRepaired ? [] : [[name, write] as const];
  });
  return {
    ...loss,
    down: worst("down") ?? 0,
    assumes: isRepaired ? "repair" : worst("person") === 1 ? "person" : undefined,
    lost: losesAll ? Infinity : lost && Math.ceil(lost * carriedShareOf(topology, measurements)),
    lostTime: losesAll ? Infinity : worst("lostTime"),
    writeAfter: new Map(writes),
    seed: shown?.seed,
  };
}

/** The loss of a site where a design has no node changes nothing. */
function describeHarmlessLoss(loss: SiteLoss, topology: Topology, measurements: Measurements): MeasuredSiteLoss {
  const writes = (latencyBySite(topology, measurements, "primary") ?? []).flatMap(({ site, writeP50 }) =>
    writeP50 === undefined ? [] : [[site, writeP50] as const],
  );
  return { ...loss, down: 0, assumes: undefined, lost: 0, lostTime: 0, writeAfter: new Map(writes), seed: undefined };
}

function knownValues(runs: readonly MeasuredSeed[], name: string): number[] {
  return runs.flatMap(({ values }) => values[name] ?? []);
}

function meanOf(runs: readonly MeasuredSeed[], name: string): number | undefined {
  const known = knownValues(runs, name);
  return known.length === 0 ? undefined : known.reduce((sum, value) => sum + value, 0) / known.length;
}
