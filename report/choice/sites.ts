/** Words the answer by site, which the terminal, the review and the page share. */

import type { SiteAdvice, SiteRemedy } from "../../evaluation/choice/sites/advise.ts";
import { copiesWitnesses } from "../../evaluation/choice/sites/arrangement.ts";
import { slowestOf } from "../../evaluation/choice/sites/latency.ts";
import { newSiteDistanceOf, type SiteChange } from "../../evaluation/choice/sites/site-changes.ts";
import type { LossFigures, SiteFigures, SiteSource } from "../../evaluation/choice/sites/site-figures.ts";
import type { Candidate } from "../../evaluation/choice/judgements.ts";
import { impactOfLeader } from "../../evaluation/choice/sites/losses.ts";
import { movesLeaders, nodesOf } from "../../evaluation/deployment.ts";
import { figureOf } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { machinesAt } from "../../evaluation/sites/sites.ts";
import type { Latency, Site, System } from "../../evaluation/system.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { roundFigure, roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import { listOf } from "./list-of.ts";
import { remedyText } from "./recommendation.ts";

export interface TextTable {
  readonly title: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** A sentence of the answer. The message `answer-PART` is its label. */
export interface SiteNote {
  readonly part: "leader" | "local-reads" | "members" | "machine-loss" | "site-loss";
  readonly text: string;
}

export interface SitesText {
  /** Says how much of the answer is simulated, and how much is estimated. */
  readonly source: string;
  readonly notes: readonly SiteNote[];
  /** Its rows are those of `bySite.clients`. */
  readonly clients: TextTable;
  /** Its rows are those of `bySite.losses`. */
  readonly losses: TextTable;
  /** The change of the sites with which a design would fit, and then the looser needs. */
  readonly remedies: readonly string[];
}

type NameOf = (id: string) => string;

/** A read that is this quick has not travelled to a distant site. */
const LOCAL_READ = 2 * MILLISECOND;

const NO_FIGURES = { design: "", leader: "", clients: [], losses: [] } as const satisfies SiteFigures;

export function sitesText(advice: SiteAdvice, language: Language, nameOf: NameOf = (id) => id): SitesText {
  const { shown, bySite = NO_FIGURES, siteRemedy, remedies, choice } = advice;
  const design = nameOf(bySite.design);
  const labelled = (part: SiteNote["part"], texts: readonly string[]): SiteNote[] =>
    texts.map((text) => ({ part, text }));
  return {
    source: say(language, `sites-source-${summarizeSources(advice)}`),
    notes: [
      ...labelled("leader", describeLeader(advice, language)),
      ...labelled("local-reads", describeLocalReads(advice, language, nameOf)),
      ...labelled("members", shown === undefined ? [] : describeMembers(shown, design, language)),
      ...labelled("machine-loss", shown === undefined ? [] : describeMachineLoss(shown, advice.measurements, language)),
      ...labelled("site-loss", describeBlockers(bySite.losses, language)),
    ],
    clients: tabulateClients(bySite, choice.system, design, language),
    losses: tabulateLosses(bySite, design, language),
    remedies: [
      ...(siteRemedy === undefined ? [] : [siteRemedyText(siteRemedy, choice.system, language, nameOf)]),
      ...remedies.map((remedy) => remedyText(remedy, language, nameOf)),
    ],
  };
}

/** Returns where the figures of the shown design come from. */
export function summarizeSources({ shown, bySite = NO_FIGURES }: SiteAdvice): SiteSource | "both" {
  const figures = shown?.judgements.flatMap((each) => ("figure" in each ? [each.figure] : [])) ?? [];
  const simulated = [...figures, ...bySite.clients, ...bySite.losses].map(({ source }) => source === "simulation");
  if (!simulated.includes(true)) return "formula";
  return simulated.includes(false) ? "both" : "simulation";
}

function describeLeader({ leaders, bySite }: SiteAdvice, language: Language): string[] {
  const [best] = leaders;
  if (bySite === undefined) return [];
  if (best === undefined) return [say(language, "sites-leader-spread")];
  const other = leaders.find(
    ({ site }) => site !== best.site && (best.site === bySite.leader || site === bySite.leader),
  );
  const params = {
    best: best.site,
    write: roundValue(best.write, "ns", language),
    other: other?.site ?? bySite.leader,
    otherWrite: roundValue(other?.write ?? 0, "ns", language),
  };
  if (best.site !== bySite.leader) return [say(language, other ? "sites-leader-slower" : "sites-leader-worse", params)];
  if (other === undefined) return [say(language, "sites-leader-only", params)];
  return [say(language, other.write === best.write ? "sites-leader-equal" : "sites-leader-best", params)];
}

/** Names another design that fits, if it spares each read a trip between sites. */
function describeLocalReads({ choice }: SiteAdvice, language: Language, nameOf: NameOf): string[] {
  const [chosen, ...others] = choice.fitting;
  if (chosen?.bySite === undefined || choice.system.load.reads === 0) return [];
  const readOf = ({ bySite }: Candidate): Duration => slowestOf(bySite?.clients ?? [], "read").p50;
  const isLocal = (candidate: Candidate): boolean => readOf(candidate) < LOCAL_READ;
  const isAsSafe = ({ judgements }: Candidate): boolean => judgements.every(({ is }) => is !== "waived");
  const other = isLocal(chosen) ? undefined : others.find((each) => isLocal(each) && isAsSafe(each));
  if (other === undefined) return [];
  const timeOf = (candidate: Candidate): string => roundValue(readOf(candidate), "ns", language);
  const isEstimate = other.bySite?.clients.some(({ source }) => source === "formula") === true;
  const time = isEstimate ? say(language, "choice-estimated-formula", { reason: timeOf(other) }) : timeOf(other);
  const params = { design: nameOf(other.topology.id), time, own: timeOf(chosen) };
  return [say(language, other.guarantees.assumesClocks ? "sites-local-reads-clocks" : "sites-local-reads", params)];
}

/** Says where a design uses the machines otherwise than the system offers them. */
function describeMembers({ topology, system }: Candidate, design: string, language: Language): string[] {
  const { sites = [], machines } = system;
  const nodes = nodesOf(topology, system);
  const namesOf = (some: readonly Site[]): string =>
    listOf(
      some.map(({ name }) => name),
      language,
    );
  const copied = copiesWitnesses(topology, system) ? sites.filter(({ witnesses }) => witnesses > 0) : [];
  const unused = sites.filter((each) => nodes.filter(({ site }) => site === each.name).length < machinesAt(each));
  const ignoresBar = system.neverLeader !== undefined && nodes.length > 1 && !movesLeaders(topology, system);
  return [
    ...(ignoresBar ? [say(language, "sites-ignores-bar", { design })] : []),
    ...(copied.length === 0 ? [] : [say(language, "sites-witness-copy", { design, sites: namesOf(copied) })]),
    // Of a large cluster, only a part is simulated.
    ...(unused.length === 0 || machines.copies < machines.count
      ? []
      : [say(language, "sites-unused", { design, sites: namesOf(unused) })]),
  ];
}

/** Says what the loss of the leader's machine alone does. The latencies afterwards come from the formula. */
function describeMachineLoss(
  { topology, system }: Candidate,
  measurements: Measurements,
  language: Language,
): string[] {
  const outage = figureOf("writes-back", topology, measurements);
  if (outage === undefined) return [];
  const time = (value: Duration): string => roundValue(value, "ns", language);
  const { service, loses } = impactOfLeader(topology, system);
  const served = service?.sites.filter(({ share }) => share > 0) ?? [];
  const sentences = [
    say(language, "sites-machine-loss", {
      outage: say(language, `sites-outage-${outage.assumes ?? "automatic"}`, { time: time(outage.value) }),
      source: say(language, `sites-by-${outage.source === "simulation" ? "simulation" : "formula"}`),
      lost: say(language, `sites-machine-loses-${loses}`),
    }),
    service === undefined
      ? []
      : say(language, "sites-machine-afterwards", {
          leader: service.leader,
          write: time(Math.max(...served.map(({ write }) => write))),
          read: time(Math.max(...served.map(({ read }) => read))),
        }),
  ];
  return [sentences.flat().join(language === "zh-CN" ? "" : " ")];
}

/** Explains the losses that are worse than a failover, each kind once. */
function describeBlockers(losses: readonly LossFigures[], language: Language): string[] {
  const kinds = new Set(losses.flatMap(({ blocker }) => blocker ?? []));
  return [...kinds].map((kind) => {
    const names = losses.filter(({ blocker }) => blocker === kind).map(({ sites }) => listOf(sites, language));
    return say(language, `sites-blocker-${kind}`, { sites: names.join(say(language, "sites-or")) });
  });
}

function tabulateClients({ clients }: SiteFigures, { load }: System, design: string, language: Language): TextTable {
  const operations = [...(load.reads < 1 ? (["write"] as const) : []), ...(load.reads > 0 ? (["read"] as const) : [])];
  const latencyText = ({ p50, p99 }: Latency, source: SiteSource): string =>
    // The formula knows no queues and no rare delays of a real network.
    say(language, source === "formula" ? "sites-latency-at-least" : "sites-latency", {
      p50: roundValue(p50, "ns", language),
      p99: roundValue(p99, "ns", language),
    });
  return {
    title: say(language, "sites-title-clients", { design }),
    head: (["clients", "share", ...operations, "source"] as const).map((id) => say(language, `sites-head-${id}`)),
    rows: clients.map((each) => [
      each.site,
      roundFigure(each.share, "share"),
      ...operations.map((operation) => latencyText(each[operation], each.source)),
      say(language, `sites-by-${each.source}`),
    ]),
  };
}

function tabulateLosses({ losses }: SiteFigures, design: string, language: Language): TextTable {
  const columns = ["site", "outage", "lost", "leader", "afterwards", "source"] as const;
  const afterwards = ({ clients }: LossFigures): string =>
    clients
      .map(({ site, write }) => say(language, "sites-from", { site, time: roundValue(write, "ns", language) }))
      .join(say(language, "list-comma"));
  return {
    title: say(language, "sites-title-losses", { design }),
    head: columns.map((id) => say(language, `sites-head-${id}`)),
    rows: losses.map((loss) => [
      listOf(loss.sites, language),
      say(language, `sites-outage-${loss.recovery}`, { time: roundValue(loss.outage, "ns", language) }),
      lostText(loss, language),
      loss.leader ?? "–",
      afterwards(loss) || "–",
      say(language, `sites-by-${loss.source}`),
    ]),
  };
}

function lostText({ lost, lostTime, mayLose }: LossFigures, language: Language): string {
  if (lost === Infinity) return say(language, "measured-everything");
  if (lost === 0) return say(language, mayLose ? "sites-lost-possible" : "sites-lost-none");
  return say(language, "sites-lost", { count: roundValue(lost, "count"), time: roundValue(lostTime, "ns", language) });
}

function siteRemedyText(remedy: SiteRemedy, system: System, language: Language, nameOf: NameOf): string {
  const newSite = say(language, system.machines.zones === 2 ? "sites-third" : "sites-further", {
    trip: roundValue(newSiteDistanceOf(system), "ns", language),
  });
  const changeText = ({ kind, site = newSite, from = "" }: SiteChange): string =>
    say(language, `sites-change-${kind}`, { site, from });
  const params = { changes: listOf(remedy.changes.map(changeText), language), design: nameOf(remedy.design.id) };
  return say(language, copiesWitnesses(remedy.design, remedy.system) ? "sites-remedy-copy" : "sites-remedy", params);
}
