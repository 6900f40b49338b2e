/**
 * The answers to "Which replication should you build?". Each is the choice of `faultline compare` for other needs. The
 * terminal, the first screen of the page and the answers to the evaluated document all show these picks.
 */

import { chooseDesign, type Choice } from "../../evaluation/choice/choose.ts";
import { judgementOf, type Candidate } from "../../evaluation/choice/judgements.ts";
import { KnownFigures } from "../../evaluation/choice/known-figures.ts";
import { lossBoundOf, machinesOf, replicasOf } from "../../evaluation/deployment.ts";
import { rtoOf } from "../../evaluation/figures/definitions.ts";
import { figureOf } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { SHIPPED } from "../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS, type StandardSystem } from "../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM, MINUTES_A_YEAR, type System } from "../../evaluation/system.ts";
import { MINUTE } from "../../host/time.ts";
import { designName, modeName } from "../../messages/design-names.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { RECORDED_ENTRIES } from "../hazard-table.ts";
import type { SuiteReport } from "../suite-report.ts";

type PickNeeds = Pick<System["needs"], "lostTime" | "writesBackWithin" | "minutesAYear">;

interface Condition {
  readonly id: "backup" | "manual" | "automatic" | "scale";
  /** Undefined for the system of the measurements that the caller passes. */
  readonly system: StandardSystem | undefined;
  /** These needs replace those of the system. Its other needs stay. */
  readonly needs: PickNeeds;
}

const { writesBackWithin, minutesAYear } = DEFAULT_SYSTEM.needs;
const BY_ITSELF: PickNeeds = { lostTime: 0, writesBackWithin, minutesAYear };
/** Whoever accepts long outages must not be held to the default limit on the downtime of a year. */
const ANY_DOWNTIME = { minutesAYear: MINUTES_A_YEAR };

/** Each condition asks for more than the one before it. */
const CONDITIONS: readonly Condition[] = [
  { id: "backup", system: undefined, needs: { lostTime: MINUTE, writesBackWithin: 480 * MINUTE, ...ANY_DOWNTIME } },
  { id: "manual", system: undefined, needs: { lostTime: 0, writesBackWithin: 30 * MINUTE, ...ANY_DOWNTIME } },
  { id: "automatic", system: undefined, needs: BY_ITSELF },
  { id: "scale", system: "twelve-machines", needs: BY_ITSELF },
];

/** The design with which the throughput of a sharded cluster is compared. */
const ONE_GROUP = "raft:read-index";

export interface ConditionalPick extends Condition {
  /** Their system has the needs of the condition. */
  readonly measurements: Measurements;
  readonly choice: Choice;
  readonly chosen: Candidate;
}

/** Returns the pick for each condition, unless no design meets it, or a stricter condition leads to the same design. */
export function conditionalPicks(usual: Measurements, designs: readonly Topology[] = MAIN_DESIGNS): ConditionalPick[] {
  const known = new KnownFigures();
  const picks = CONDITIONS.flatMap((condition): ConditionalPick[] => {
    const { system, needs } = condition;
    const measurements = withNeeds(system === undefined ? usual : SHIPPED[system], { lost: 0, ...needs });
    const choice = chooseDesign(designs, measurements, system === undefined ? { known } : {});
    const [chosen] = choice.fitting;
    return chosen === undefined ? [] : [{ ...condition, measurements, choice, chosen }];
  });
  return picks.filter(({ chosen }, at) =>
    picks.slice(at + 1).every((later) => later.chosen.topology !== chosen.topology),
  );
}

/**
 * Returns the pick for a reader who is unsure: the one for the default needs. Returns undefined if there is no such
 * pick, or if its design broke a promise in the report.
 */
export function findDefaultPick(
  picks: readonly ConditionalPick[],
  report: SuiteReport | undefined,
): ConditionalPick | undefined {
  return picks.find((pick) => pick.id === "automatic" && !isRefuted(pick, report));
}

/** Whether the design of a pick broke a promise in a report. */
export function isRefuted({ chosen }: ConditionalPick, report: SuiteReport | undefined): boolean {
  const entries = report?.entries ?? [];
  return entries.some(({ topology, counts }) => topology === chosen.topology.id && counts.verdicts.violated > 0);
}

export function withNeeds(measurements: Measurements, needs: Partial<System["needs"]>): Measurements {
  const { system } = measurements;
  return { ...measurements, system: { ...system, needs: { ...system.needs, ...needs } } };
}

/** The words of a pick, each short enough for a part of a line. */
export interface PickText {
  /** "If an operator may fail over". */
  readonly condition: string;
  readonly design: string;
  /** Undefined if the design has no named mode. */
  readonly mode: string | undefined;
  readonly machines: string;
  /** What the design promises. */
  readonly loss: string;
  /** The largest loss of the runs, which may be less than the promise allows. Undefined if they lost nothing. */
  readonly measuredLoss: string | undefined;
  /** The outage after the primary's machine is lost, as in the table of hazards. */
  readonly outage: string;
  /** Undefined unless the loss of a replica also stops the writes until an operator acts or the replica is repaired. */
  readonly replicaOutage: string | undefined;
  /** The throughput as a multiple of that of one Raft group, such as "7.3". Only the pick "scale" has it. */
  readonly throughputRatio: string | undefined;
}

export function pickText(pick: ConditionalPick, language: Language): PickText {
  const { id, chosen, measurements } = pick;
  const { topology } = chosen;
  const count = machinesOf(topology, measurements.system);
  return {
    condition: say(language, `pick-if-${id}`),
    design: designName(topology.id, language),
    mode: modeName(topology.id, language),
    machines: say(language, count === 1 ? "pick-one-machine" : "pick-machines", { count }),
    loss: lossText(chosen, language),
    measuredLoss: measuredLossText(pick, language),
    outage: crashOutageText(pick, language),
    replicaOutage: replicaOutageText(pick, language),
    throughputRatio: id === "scale" ? throughputRatioText(pick) : undefined,
  };
}

export function lossText(candidate: Candidate, language: Language): string {
  const [loss, bound] = [judgementOf(candidate, "lost"), lossBoundOf(candidate.topology)];
  if (loss?.is === "met" && candidate.guarantees.durability === "keeps-writes")
    return say(language, losesInSecondFailure(candidate) ? "hazard-no-loss-in-one-failure" : "pick-no-loss");
  if (loss?.is !== "met" || bound === undefined) return say(language, "pick-open-loss");
  const mayBeDelayed = candidate.topology.promises.some(
    (each) => each.property === "loss-bounded" && each.unless === "delayed",
  );
  const time = roundValue(bound, "ns", language);
  return say(language, mayBeDelayed ? "pick-bounded-loss-unless-delayed" : "pick-bounded-loss", { time });
}

/** The measurements hit one machine at a time, so only the runs of the hazards can show this. */
function losesInSecondFailure({ topology: { id } }: Candidate): boolean {
  return RECORDED_ENTRIES.some(({ topology, lastWrites }) => topology === id && lastWrites?.needsSecondFailure);
}

export function outageText(candidate: Candidate, measurements: Measurements, language: Language): string {
  return say(language, "pick-outage", { time: outageTime(candidate, measurements, language) });
}

/** Names the failure, because the answer for the same needs gives the outage after the slowest kind of failure. */
function crashOutageText({ chosen, measurements }: ConditionalPick, language: Language): string {
  return say(language, "pick-outage-after-crash", { time: outageTime(chosen, measurements, language) });
}

export function outageTime({ topology }: Candidate, measurements: Measurements, language: Language): string {
  const outage = figureOf("writes-back", topology, measurements);
  return outage === undefined ? say(language, "measured-untested") : roundValue(outage.value, "ns", language);
}

function measuredLossText({ chosen }: ConditionalPick, language: Language): string | undefined {
  const figure = judgementOf(chosen, "lost")?.figure;
  if (figure?.unit !== "ns" || figure.value === 0) return undefined;
  return say(language, "pick-measured-loss", { time: roundValue(figure.value, "ns", language) });
}

function replicaOutageText(
  { chosen: { topology }, measurements }: ConditionalPick,
  language: Language,
): string | undefined {
  // An outage rests on an assumed time only if the runs had to wait for an operator or for a repair.
  if (figureOf(rtoOf("replica"), topology, measurements)?.assumes === undefined) return undefined;
  return say(language, replicasOf(topology, measurements.system) === 1 ? "pick-needs-standby" : "pick-needs-replica");
}

/** Gives a ratio, because both rates depend on the same assumed costs, and real costs may be several times higher. */
function throughputRatioText({ chosen, choice, measurements }: ConditionalPick): string | undefined {
  const group = [...choice.fitting, ...choice.others].find(({ topology }) => topology.id === ONE_GROUP);
  // The choice may have judged the two designs with different routings of reads.
  const [own, other] = [chosen, group].map(
    (each) => each && figureOf("highest-rate", each.topology, measurements)?.value,
  );
  return own === undefined || other === undefined ? undefined : (own / other).toFixed(1);
}
