/** Words the settings of a candidate, its tests, and its risks. The terminal, the page and the review share these texts. */

import { isExact } from "../../evaluation/choice/judge-verdict.ts";
import type { Candidate, Deployed } from "../../evaluation/choice/judgements.ts";
import { DISTURBANCE_KINDS, DISTURBANCE_LENGTHS } from "../../evaluation/disturbances.ts";
import type { OutageParts } from "../../evaluation/figures/worst-runs.ts";
import type { LossCause } from "../../evaluation/figures/yearly-loss.ts";
import { seedsOf, type Measurements } from "../../evaluation/saved/measurements.ts";
import type { Verdict } from "../../evaluation/saved/verdicts.ts";
import type { FailureKind } from "../../evaluation/system.ts";
import { isFollower } from "../../evaluation/variants/change-setting.ts";
import { listDeployed, type DeployedSetting } from "../../evaluation/variants/deployed.ts";
import { titleOfFinding } from "../../explain/describe-problem.ts";
import { MILLISECOND } from "../../host/time.ts";
import { roundFigure, roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import { writeValue } from "../../scenarios/definition/parameters.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { parseVariant } from "../../topologies/definition/variant-name.ts";
import { listOf } from "./list-of.ts";

/** Writes a value as a variant does, unless that would take nanoseconds. */
export function valueText(setting: DeployedSetting): string {
  const written = writeValue(setting, setting.value);
  return /\d{7}ns$/.test(written) ? `${Math.floor(Number(setting.value) / MILLISECOND)}ms` : written;
}

/** Lists the operator's settings with their values, and those that the name of a variant gives. */
export function settingsText({ topology, system }: Deployed, language: Language): string | undefined {
  const { changes } = parseVariant(topology.id);
  const isNamed = (name: string): boolean => changes.some((change) => change.replace(/^no-|=.*/g, "") === name);
  const shown = listDeployed(topology, system).filter(({ level, name }) => level === "operator" || isNamed(name));
  return shown.map((each) => `${each.name}=${valueText(each)}`).join(say(language, "list-comma")) || undefined;
}

/** Says which timers vary together with a setting; undefined if none does. */
export function followersText({ topology, system }: Deployed, name: string, language: Language): string | undefined {
  const all = listDeployed(topology, system);
  const followers = all.filter((each) => all.some((other) => other.name === name && isFollower(each, other)));
  const names = listOf(
    followers.map((each) => each.name),
    language,
  );
  return followers.length === 0 ? undefined : say(language, "sweep-followers", { names });
}

export function findingText(finding: NonNullable<Verdict["finding"]>, language: Language): string {
  return say(language, "evidence-finding", { title: titleOfFinding(finding, language) });
}

/** Says what has been tested, and what has not. */
export function verdictText(candidate: Deployed & Pick<Candidate, "verdict">, language: Language): string {
  const { verdict } = candidate;
  if (verdict === undefined) return say(language, "evidence-not");
  const { is, finding, hazardRuns, huntRuns } = verdict;
  if (finding !== undefined) return say(language, "evidence-broken", { finding: findingText(finding, language) });
  const result = is !== "held" ? "undecided" : isExact(verdict, candidate) ? "held" : "otherwise";
  return say(language, `evidence-${result}`, { hazardRuns, huntRuns });
}

/** Writes a chance so that a small one can be read: "12 %" or "1 in 150,000". */
export function chanceText(chance: number, language: Language): string {
  if (chance === 0 || chance >= 0.01) return roundFigure(chance, "share");
  return say(language, "yearly-one-in", { count: roundValue(Math.round(1 / chance), "count") });
}

export function yearlyLossText({ yearlyLoss, verdict }: Candidate, language: Language): string {
  const [cause] = yearlyLoss.causes;
  if (verdict?.is === "broken") return say(language, "yearly-unknown");
  if (cause === undefined) return say(language, "yearly-none");
  const chance = chanceText(yearlyLoss.chance, language);
  return say(language, "yearly-chance", { chance, cause: lossCauseText(cause, language) });
}

export function lossCauseText(cause: LossCause, language: Language): string {
  if (cause.kind === "single") return say(language, `when-${cause.failure}`);
  if (cause.kind === "alone") return say(language, "yearly-cause-alone");
  return say(language, "yearly-cause-disks", { count: cause.count, time: roundValue(cause.within, "ns", language) });
}

export function outagePartsText(failure: FailureKind, parts: OutageParts, language: Language): string {
  const { detection, election, retries } = parts;
  const time = (value = 0): string => roundValue(value, "ns", language);
  return say(language, detection === undefined ? "outage-two-parts" : "outage-three-parts", {
    failure: say(language, `when-${failure}`),
    total: time((detection ?? 0) + election + retries),
    detection: time(detection),
    election: time(election),
    retries: time(retries),
  });
}

/** Says how many disturbances of each kind caused a failover; undefined if that was not measured. */
export function needlessText({ id }: Topology, measurements: Measurements, language: Language): string | undefined {
  const [run] = seedsOf(measurements, { design: id, experiment: "disturbances" });
  const [pause = 0, disk = 0, link = 0] = DISTURBANCE_KINDS.map((kind) => run?.values[kind] ?? 0);
  const [shortest, longest] = [0, -1].map((at) => roundValue(DISTURBANCE_LENGTHS.at(at) ?? 0, "ns", language));
  const each = DISTURBANCE_LENGTHS.length;
  const counts = { count: pause + disk + link, all: DISTURBANCE_KINDS.length * each, pause, disk, link, each };
  return run && say(language, "needless-failovers", { ...counts, shortest: shortest ?? "", longest: longest ?? "" });
}
