/**
 * The experiment that loses each site in turn, in each of three ways. The clients of a lost site live on. Each run has
 * the values of a failure, and for each site `writeAfter/INDEX`: the median write from there once writes work again.
 * {@link lossKeyOf} gives the prefix of their names.
 */

import { SECOND, type Duration } from "../host/time.ts";
import { ALL_NODES, type Fault, type FaultSubject, type PlannedFault } from "../runs/faults/fault.ts";
import type { Load } from "../runs/load/load.ts";
import type { RunMetrics } from "../runs/metrics/measure-run.ts";
import type { Plan } from "../runs/plans/plan.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { hasOwnDisk, nodesOf, placementOf } from "./deployment.ts";
import { quantileOf, retryOf, type Conditions, type Experiment, type SeedValues } from "./experiment.ts";
import { failureValuesOf, planFailure, planLag, repairOf, SHARED_DISK, type Outage } from "./failures.ts";
import { leaderSitesOf, machinesAt, sitesOf } from "./sites/sites.ts";
import type { FailureKind, System } from "./system.ts";
import { failoverTimeoutOf } from "./timeouts.ts";

/** The machines of a site lose power, reach nobody outside it, or lose their disks too. */
const LOSS_WAYS = ["power", "cut", "destroyed"] as const;

export interface SiteLoss {
  /** The names of the sites that are lost at once. */
  readonly sites: readonly string[];
  readonly way: (typeof LOSS_WAYS)[number];
}

interface Way {
  /** The failure that takes as long to repair. */
  readonly like: FailureKind;
  readonly ofNodes: readonly Fault[];
  /** What happens to the server of a shared disk, which stands at the leader's site. */
  readonly ofServer: Fault;
}

const WAYS: Readonly<Record<SiteLoss["way"], Way>> = {
  power: { like: "zone", ofNodes: [{ kind: "power-loss" }], ofServer: { kind: "disk-server-crash" } },
  cut: {
    like: "link",
    ofNodes: [
      { kind: "partition", shape: "from-nodes" },
      { kind: "partition", shape: "from-clients" },
    ],
    ofServer: { kind: "partition", shape: "isolate" },
  },
  destroyed: { like: "zone", ofNodes: [{ kind: "power-loss" }], ofServer: { kind: "wipe" } },
};

/**
 * How long clients write after a failover: a number of its timeouts, and a least time. Within the first half of that,
 * the new leader must have moved on to the site that is preferred now.
 */
const AFTERWARDS = { timeouts: 7, least: 14 * SECOND } as const;

/** Lists the losses of a system: each of its sites with machines, and the sets that it names. */
export function listSiteLosses({ sites = [], needs }: System): SiteLoss[] {
  const used = sites.filter((site) => machinesAt(site) > 0);
  const sets = [...used.map(({ name }) => [name]), ...(needs.siteLoss?.of ?? [])];
  const distinct = new Map(sets.map((names) => [JSON.stringify([...names].sort()), names]));
  return [...distinct.values()].flatMap((names) => LOSS_WAYS.map((way) => ({ sites: names, way })));
}

/** Whether a design has a node at one of the lost sites. Otherwise there is nothing to run. */
export function isAffectedBy({ sites }: SiteLoss, topology: Topology, system: System): boolean {
  return nodesOf(topology, system).some(({ site }) => sites.includes(site));
}

/** Returns the prefix of the names of a loss's values, such as "0+2/power/". */
export function lossKeyOf(loss: SiteLoss, system: System): string {
  return `${indexesOf(loss, system).join("+")}/${loss.way}/`;
}

function indexesOf({ sites }: SiteLoss, system: System): number[] {
  return sitesOf(system).flatMap(({ name }, index) => (sites.includes(name) ? [index] : []));
}

function outageOf({ sites, way }: SiteLoss): Outage {
  return { kind: WAYS[way].like, sites, erases: way === "destroyed" };
}

function listRuns({ topology, system }: Pick<Conditions, "topology" | "system">): SiteLoss[] {
  return listSiteLosses(system).filter((loss) => isAffectedBy(loss, topology, system));
}

export const siteLoss: Experiment = {
  seeds: () => "few",
  appliesTo: (topology, system) => listRuns({ topology, system }).length > 0,
  plan: (conditions) => siteLossPlan(conditions, listRuns(conditions)[0] as SiteLoss),
  values: (metrics, conditions) => valuesOf(metrics, conditions, listRuns(conditions)[0] as SiteLoss),
  *proceed(first, conditions) {
    const values = { ...first };
    for (const loss of listRuns(conditions).slice(1))
      Object.assign(values, valuesOf(yield siteLossPlan(conditions, loss), conditions, loss));
    return values;
  },
};

export function siteLossPlan(conditions: Conditions, loss: SiteLoss): Plan {
  const { topology, system } = conditions;
  const timeout = failoverTimeoutOf(topology, system)?.value ?? 0;
  const losesLeader = loss.sites.includes(leaderSitesOf(system)[0] ?? "");
  const moving = losesLeader ? Math.max(AFTERWARDS.timeouts * timeout, AFTERWARDS.least) : 0;
  const afterwards = Math.max(moving, 2 * retryOf(topology, system));
  const plan = planFailure(conditions, { ...outageOf(loss), afterwards }, (at, end) =>
    faultsOf(conditions, loss, at, end),
  );
  const { sites = [], ...load } = plan.load as Load;
  // Every site gets clients, because applications often move to the site that has taken over.
  return {
    ...plan,
    scenario: `loss-of-site-${loss.way}`,
    load: { ...load, sites: sites.map((site) => ({ ...site, clients: 1 })) },
  };
}

/** The loss lasts for the whole run, so that the latency afterwards is never that of a repaired site. */
function faultsOf(conditions: Conditions, loss: SiteLoss, at: Duration, end: Duration): PlannedFault[] {
  const { topology, system } = conditions;
  const { ofNodes, ofServer } = WAYS[loss.way];
  const inject = (on: FaultSubject, fault: Fault): PlannedFault => ({ at, lasts: end, duringWrite: false, on, fault });
  const lost: FaultSubject = { ...ALL_NODES, sites: indexesOf(loss, system) };
  // The whole site lags, so a write that only its own nodes have acknowledged can be lost with it.
  const faults = planLag(conditions, outageOf(loss), at, lost);
  const { nodes, sharedDisk } = placementOf(topology, system);
  const members = nodesOf(topology, system);
  const isAtLostSite = (place: number): boolean => loss.sites.includes(members[place]?.site ?? "");
  if (loss.way === "destroyed" && nodes.some((node, place) => isAtLostSite(place) && hasOwnDisk(node)))
    faults.push(inject({ ...lost, mount: "local" }, { kind: "wipe" }));
  faults.push(...ofNodes.map((fault) => inject(lost, fault)));
  if (sharedDisk === undefined || !isAtLostSite(0)) return faults;
  // Machines have to start again before they can use a new disk.
  const restart = loss.way === "destroyed" ? [inject(ALL_NODES, { kind: "power-loss" })] : [];
  return [...faults, inject(SHARED_DISK, ofServer), ...restart];
}

function valuesOf(metrics: RunMetrics, conditions: Conditions, loss: SiteLoss): SeedValues {
  const { system } = conditions;
  const found = failureValuesOf(metrics, conditions, outageOf(loss));
  const repair = repairOf(WAYS[loss.way].like, system);
  // The run has kept the site down, although a short repair would have ended the outage.
  const isRepairedFirst = found["assumed"] === 0 && found["person"] === 0 && (found["down"] ?? 0) > repair;
  const values = {
    ...found,
    ...(isRepairedFirst ? { down: repair, assumed: 1 } : {}),
    ...Object.fromEntries(
      sitesOf(system).map((_, site) => [
        `writeAfter/${site}`,
        quantileOf(metrics, `write-latency-afterwards/${site}`, 0.5) ?? null,
      ]),
    ),
  };
  const prefix = lossKeyOf(loss, system);
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [prefix + name, value]));
}
