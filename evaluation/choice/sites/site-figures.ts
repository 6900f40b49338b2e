/** The answer by site. Each figure comes from a simulation if there is one, and otherwise from the formula. */

import type { Duration } from "../../../host/time.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { latencyBySite, measuredSiteLosses, type MeasuredSiteLoss } from "../../figures/by-site.ts";
import { figureOf, type Source } from "../../figures/figures.ts";
import type { Measurements } from "../../saved/measurements.ts";
import { listSiteLosses } from "../../site-loss.ts";
import { leaderSitesOf, lossesOf } from "../../sites/sites.ts";
import type { Latency, System } from "../../system.ts";
import { readPromiseOf, type Reader } from "../guarantees.ts";
import { arrangementOf } from "./arrangement.ts";
import { countWritesIn, estimateLostTime, estimateOutage, timeoutOf } from "./harm.ts";
import { estimateLatencies, type ClientLatency } from "./latency.ts";
import { impactOf, type Impact } from "./losses.ts";

export type SiteSource = Extract<Source, "formula" | "simulation">;

export interface ClientFigures extends ClientLatency {
  readonly source: SiteSource;
}

/** What the loss of some sites costs, in the worst of its three ways: without power, cut off, or destroyed. */
export interface LossFigures extends Pick<Impact, "recovery" | "blocker"> {
  readonly sites: readonly string[];
  /** Whether the needs hold for this loss. They need not if `needs.siteLoss.of` leaves it out. */
  readonly isRequired: boolean;
  readonly outage: Duration;
  /** The acknowledged writes that are gone, and their time span. Infinity for all data. */
  readonly lost: number;
  readonly lostTime: Duration;
  /** Whether the design can lose writes with these sites, even if no run has shown that. */
  readonly mayLose: boolean;
  /** The site of the leader afterwards; undefined if writes wait for the repair. */
  readonly leader: string | undefined;
  /** The median write afterwards from each site with clients, and from that of the leader, to which they may move. */
  readonly clients: readonly { readonly site: string; readonly write: Duration }[];
  readonly source: SiteSource;
}

export interface SiteFigures {
  readonly design: string;
  readonly leader: string;
  /** The p99 of the age of the data that reads return, if the nearest copy answers them by itself. */
  readonly readAge?: Duration | undefined;
  readonly clients: readonly ClientFigures[];
  readonly losses: readonly LossFigures[];
}

/** Returns the figures of a design while all sites work. */
export function describeService(
  topology: Topology,
  measurements: Measurements,
  reader: Reader,
): Omit<SiteFigures, "losses"> {
  const mayBeOld = reader === "replica" && readPromiseOf(topology, reader) !== "linearizable";
  return {
    design: topology.id,
    leader: leaderSitesOf(measurements.system)[0] ?? "",
    readAge: mayBeOld ? figureOf("replica-age", topology, measurements)?.value : undefined,
    clients: listClients(topology, measurements, reader),
  };
}

function listClients(topology: Topology, measurements: Measurements, reader: Reader): ClientFigures[] {
  const { system } = measurements;
  const measured = latencyBySite(topology, measurements, reader);
  return estimateLatencies(topology, system, reader).map((estimate) => {
    const { writeP50, writeP99, readP50, readP99 } = measured?.find(({ site }) => site === estimate.site) ?? {};
    const write = system.load.reads === 1 ? estimate.write : latencyOf(writeP50, writeP99);
    const read = system.load.reads === 0 ? estimate.read : latencyOf(readP50, readP99);
    // A site with few clients may have too few operations for a p99.
    if (write === undefined || read === undefined) return { ...estimate, source: "formula" };
    return { ...estimate, write, read, source: "simulation" };
  });
}

function latencyOf(p50: Duration | undefined, p99: Duration | undefined): Latency | undefined {
  return p50 === undefined || p99 === undefined ? undefined : { p50, p99 };
}

/** Returns the figures of the loss of each site, and of the further losses that the needs name; none without sites. */
export function listLosses(topology: Topology, measurements: Measurements): LossFigures[] {
  const { system } = measurements;
  if (system.sites === undefined) return [];
  const measured = measuredSiteLosses(topology, measurements) ?? [];
  // The leader's site is replaced as quickly as its machine.
  const ofMachine = figureOf("writes-back", topology, measurements);
  const failover =
    ofMachine !== undefined && ofMachine.assumes === undefined ? ofMachine.value : timeoutOf(topology, system);
  return listSiteLosses(system)
    .filter(({ way }) => way === "destroyed")
    .map(({ sites }) => {
      const ways = measured.filter((each) => areSameSites(each.sites, sites));
      const estimate = estimateLoss(topology, system, sites, failover);
      // A simulated node only prefers other leaders, so it would lead rather than wait.
      const isSimulated = estimate.blocker !== "barred" && ways.some(({ seed }) => seed !== undefined);
      return isSimulated ? withRuns(estimate, ways) : estimate;
    });
}

function areSameSites(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((site) => other.includes(site));
}

function estimateLoss(topology: Topology, system: System, sites: readonly string[], failover: Duration): LossFigures {
  const impact = impactOf(topology, system, arrangementOf(topology, system), sites);
  const { recovery, outage } = estimateOutage(topology, system, impact, { failover, repair: system.repair.zone });
  const service = recovery === "repair" ? undefined : impact.service;
  const lostTime = estimateLostTime(topology, system, impact);
  const served = service?.sites.filter(({ site, share }) => share > 0 || site === service.leader) ?? [];
  return {
    sites,
    isRequired: lossesOf(system).some((each) => areSameSites(each, sites)),
    recovery,
    blocker: impact.blocker,
    outage,
    lost: countWritesIn(lostTime, system),
    lostTime,
    mayLose: impact.loses !== "nothing",
    leader: service?.leader,
    clients: served.map(({ site, write }) => ({ site, write })),
    source: "formula",
  };
}

function withRuns(estimate: LossFigures, ways: readonly MeasuredSiteLoss[]): LossFigures {
  const { down, assumes, writeAfter } = ways.reduce((longest, way) => (way.down > longest.down ? way : longest));
  // If nothing could be read afterwards, a run cannot tell what is lost.
  const worst = (name: "lost" | "lostTime"): number => Math.max(...ways.map((way) => way[name] ?? estimate[name]));
  const recovery = assumes ?? (down === 0 ? "unaffected" : "automatic");
  const clients = estimate.clients.flatMap(({ site }) => {
    const write = writeAfter.get(site);
    return write === undefined ? [] : [{ site, write }];
  });
  return {
    ...estimate,
    recovery,
    outage: down,
    lost: worst("lost"),
    lostTime: worst("lostTime"),
    mayLose: estimate.mayLose || worst("lost") > 0,
    leader: recovery === "repair" ? undefined : estimate.leader,
    clients,
    source: "simulation",
  };
}
