/** The advice for a system with sites. It needs no runs, and uses those that there are. */

import type { Duration } from "../../../host/time.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { noMeasurements, seedsOf, type Measurements, type Series } from "../../saved/measurements.ts";
import { leaderSitesOf } from "../../sites/sites.ts";
import { CONSISTENCIES, DEFAULT_SYSTEM, type System } from "../../system.ts";
import { isOverloaded, seriesOf } from "../../wanted-runs.ts";
import { chooseDesign, isRuledOut, type Choice, type Standing } from "../choose.ts";
import { findClosest, listMissed } from "../closest.ts";
import { missedBy, type Candidate, type Need } from "../judgements.ts";
import { obstaclesOf } from "../obstacles.ts";
import { looserNeeds, withChanges, type Remedy } from "../remedies.ts";
import { fieldAt } from "../system-fields.ts";
import { spreadsLeaders } from "./arrangement.ts";
import { withEstimates } from "./estimates.ts";
import { estimateLatencies } from "./latency.ts";
import { listSiteChanges, withSiteChanges, type SiteChange } from "./site-changes.ts";
import type { SiteFigures } from "./site-figures.ts";

/** Changes of the sites with which a design fits, according to the formula. */
export interface SiteRemedy {
  readonly changes: readonly SiteChange[];
  readonly design: Topology;
  /** The system with these changes. */
  readonly system: System;
}

/** A site for the leader, with the median time of a write that the formula gives, averaged over all clients. */
export interface LeaderSite {
  readonly site: string;
  readonly write: Duration;
}

export interface SiteAdvice {
  readonly choice: Choice;
  /** The given measurements, completed by estimates. */
  readonly measurements: Measurements;
  /** The chosen design, or the closest one if none fits. */
  readonly shown: Candidate | undefined;
  /** The figures of that design. */
  readonly bySite: SiteFigures | undefined;
  /** The sites for the leader with which that design fits, or all if there are none. The best comes first. Empty if its leaders are spread. */
  readonly leaders: readonly LeaderSite[];
  /** The smallest change of the sites, if no design meets both the stated and the default guarantees. */
  readonly siteRemedy: SiteRemedy | undefined;
  /** The looser needs with which a design would fit. */
  readonly remedies: readonly Remedy[];
}

/** Chooses a design for a system with sites. What `given` lacks is estimated, so it may have no runs at all. */
export function adviseSites(
  designs: readonly Topology[],
  given: Measurements,
  { unstated = [] }: { readonly unstated?: readonly Need[] } = {},
): SiteAdvice {
  const measurements = withEstimates(designs, given);
  const choice = chooseDesign(designs, measurements, { unstated });
  const shown = choice.fitting[0] ?? findClosest(choice)?.candidate;
  return {
    choice,
    measurements,
    shown,
    bySite: shown?.bySite,
    leaders: shown === undefined || spreadsLeaders(shown.topology, shown.system) ? [] : rateLeaders(shown, unstated),
    siteRemedy: choice.standings.some(isSound) ? undefined : findSiteRemedy(choice),
    remedies: [...looserNeeds(choice, measurements), ...allowOldReads(choice, measurements)],
  };
}

/** Lists the runs that would replace the estimates in the answer by site. */
export function listConfirmingSeries({ shown, measurements }: SiteAdvice): Series[] {
  if (shown === undefined) return [];
  const wanted = [shown.readsFrom === "replica" ? "replicaLoad" : "load", "siteLoss"];
  return seriesOf(shown.topology, shown.system)
    .filter((series) => wanted.includes(series.experiment) && seedsOf(measurements, series).length === 0)
    .filter((series) => !isOverloaded(series, shown.topology, measurements));
}

/** Reads may be too slow only because a replica must ask the leader, which no looser limit on their latency reveals. */
function allowOldReads({ fitting, others, system, unstated }: Choice, measurements: Measurements): Remedy[] {
  const slow = others.filter((each) => missedBy(each).every(({ need }) => need === "readP99"));
  if (fitting.length > 0 || slow.length === 0) return [];
  const changes = [{ field: fieldAt("needs.consistency"), value: CONSISTENCIES.indexOf("any") }];
  const ofAge =
    system.needs.readAge > 0 ? [] : [{ field: fieldAt("needs.readAge"), value: DEFAULT_SYSTEM.needs.readAge }];
  const changed = { ...measurements, system: withChanges(system, [...changes, ...ofAge]) };
  const designs = slow.map(({ topology }) => topology);
  const [first] = chooseDesign(designs, changed, { unstated }).fitting;
  return first === undefined ? [] : [{ kind: "old-reads", changes: [...changes, ...ofAge], design: first.topology }];
}

function estimateStanding(topology: Topology, system: System, unstated: readonly Need[]): Standing | undefined {
  return chooseDesign([topology], withEstimates([topology], noMeasurements(system, "quick")), { unstated })
    .standings[0];
}

function isSound({ candidate, flaws }: Standing): boolean {
  return candidate !== undefined && flaws.every(({ is }) => is === "unsure");
}

function rateLeaders({ topology, system, readsFrom }: Candidate, unstated: readonly Need[]): LeaderSite[] {
  const rated = leaderSitesOf(system).map((site) => {
    const changed = withSiteChanges(system, [{ kind: "leader", site }]);
    const clients = estimateLatencies(topology, changed, readsFrom);
    const flaws = estimateStanding(topology, changed, unstated)?.flaws ?? [];
    const harm = isRuledOut({ flaws }) ? Infinity : flaws.filter(({ is }) => is === "waived").length;
    const write = clients.reduce((sum, { share, write: { p50 } }) => sum + share * p50, 0);
    // The formula cannot tell smaller differences, and of equal sites, the preferred one stays first.
    return { site, write: Number(write.toPrecision(2)), harm };
  });
  const least = Math.min(...rated.map(({ harm }) => harm));
  const best = rated.filter(({ harm }) => harm === least).sort((a, b) => a.write - b.write);
  return best.map(({ site, write }) => ({ site, write }));
}

/** No other placement of the machines helps a design that misses one of these needs. */
const UNPLACED: ReadonlySet<Need> = new Set(["consistency", "budget"]);

function findSiteRemedy({ standings, tooLarge, system, unstated }: Choice): SiteRemedy | undefined {
  const hopeful = standings.filter((each) => !listMissed(each).some((need) => UNPLACED.has(need)));
  const designs = [...hopeful.map(({ topology }) => topology), ...tooLarge];
  for (const changes of listSiteChanges(system)) {
    const changed = withSiteChanges(system, changes);
    if (changed.machines.copies > fieldAt("machines.copies").max) continue;
    // Counting is much quicker than a whole estimate, and rules out most designs.
    const possible = designs.filter((each) => obstaclesOf(each, changed, unstated).every(({ is }) => is !== "missed"));
    const estimates = withEstimates(possible, noMeasurements(changed, "quick"));
    const [first] = chooseDesign(possible, estimates, { unstated }).standings;
    if (first !== undefined && isSound(first)) return { changes, design: first.topology, system: changed };
  }
  return undefined;
}
