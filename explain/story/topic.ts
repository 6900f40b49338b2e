import { HARMS, type FoundHarm } from "../../runs/judge/data-outcome.ts";
import { metricOf, ratios } from "../../runs/metrics/catalogue.ts";
import { isNamedAnomaly } from "../../runs/judge/naming/anomaly-name.ts";
import { harmOf } from "../../runs/judge/harms.ts";
import type { RunReport } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";
import { writtenBy } from "../facts/observations.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { HAZARDS, type Hazard } from "../../scenarios/hazards/all.ts";
import { listStaleAfterFaults } from "../facts/stale-reads.ts";
import { Distribution } from "../../runs/metrics/distribution.ts";
import type { RunMetrics } from "../../runs/metrics/measure-run.ts";

/**
 * Finds what a story is to be about, from a name such as "stale-reads" after `--finding`: a finding, a harm, a hazard or a metric. The
 * evidence of a harm has the type `Finding` even if the design allows that harm, so the same code can explain both.
 */

type Judged = Pick<RunReport, "findings" | "data">;

/** Returns what a link or `--finding` names: a kind of finding, a harm, or a rule or an invariant. */
export function findingNamed({ findings, data }: Judged, name: string | undefined): Finding | undefined {
  const evidenceOf = (named: string | undefined): Finding | undefined =>
    data.harms.find(({ harm }) => harm === named)?.evidence.finding;
  // A stale read that proves a write to be lost counts only for that worse harm.
  const lost = name === "stale-reads" ? evidenceOf("lost-writes") : undefined;
  return (
    findings.find(({ kind }) => kind === name) ??
    evidenceOf(name) ??
    lost ??
    findings.find((each) => nameOfFinding(each) === name)
  );
}

/** Returns the word by which `--finding` tells a finding from others: its kind, or the name of its invariant or rule. */
export function nameOfFinding({ kind, message, rule }: Finding): string {
  if (rule !== undefined) return rule.name;
  return kind === "invariant-broken" ? String(message.params["invariant"] ?? kind) : kind;
}

/**
 * Returns the earliest lost value in place of another lost change. Only a value can be followed through messages and
 * files, and a later loss may merely follow from the first.
 */
export function findFirstDamage(
  { findings, operations }: Pick<RunReport, "findings" | "operations">,
  named: Finding,
): Finding {
  const acknowledgedAt = ({ kind, claim, build, related = [] }: Finding): number => {
    const write =
      kind === "lost-write" && claim === named.claim && build === named.build
        ? operations[related[0] ?? -1]
        : undefined;
    return write !== undefined && typeof writtenBy(write) === "string" ? write.completed : Infinity;
  };
  if (named.kind !== "lost-write") return named;
  return findings.reduce((first, each) => (acknowledgedAt(each) < acknowledgedAt(first) ? each : first), named);
}

/** Whether a finding is a broken promise, and not just the evidence of an allowed harm. */
export function breaksPromise({ findings }: Judged, finding: Finding): boolean {
  return findings.some((each) => isSame(each, finding));
}

/** Returns the harm that a finding shows; undefined if it is not about data. */
export function harmShownBy({ data: { harms } }: Judged, finding: Finding): FoundHarm | undefined {
  return harms.find(({ evidence }) => isSame(evidence.finding, finding)) ?? harmOf(finding, harms);
}

/** Returns a finding whose first operations are the read and the write that prove its harm, so that a story follows those. */
export function withEvidence(finding: Finding, harm: FoundHarm | undefined): Finding {
  // The dependencies of an anomaly lie between the operations that its checker has named.
  if (isNamedAnomaly(finding)) return finding;
  const { read, write } = harm !== undefined && isSame(harm.evidence.finding, finding) ? harm.evidence : {};
  return read === undefined || write === undefined || read === finding.operation
    ? finding
    : { ...finding, operation: read, related: [write] };
}

function isSame(one: Finding, other: Finding): boolean {
  return one.kind === other.kind && one.operation === other.operation && one.time === other.time;
}

/** In a link or after `--finding`, this word asks for what the hazard of the run's scenario did. */
export const HAZARD_TOPIC = "hazard";

/** The metric from which an RTO is calculated. */
export const RETURN_OF_WRITES = "write-return-time";

/** Asks for the story of a metric or a ratio, such as an outage or a latency. */
export interface MeasureTopic {
  readonly measure: string;
}

/** Returns the metric or the ratio that a link or `--finding` names. A harm, or a user's rule or invariant, of that name goes first. */
export function measureNamed({ findings }: Judged, name: string | undefined): MeasureTopic | undefined {
  if (name === undefined || [...HARMS, ...findings.map(nameOfFinding)].includes(name)) return undefined;
  return metricOf(name) !== undefined || ratios.has(name) ? { measure: name } : undefined;
}

export function valuesOf(metrics: RunMetrics, name: string): Distribution | undefined {
  const found = metrics.find((each) => each.name === name);
  return found && Distribution.of(found.values);
}

/** Returns the hazard in whose column of the table a run stands. */
export function hazardOf({ scenario, topology }: Pick<Plan, "scenario" | "topology">): Hazard | undefined {
  return HAZARDS.find(({ column, illustrations }) => [column.name, illustrations?.[topology]?.name].includes(scenario));
}

/** Returns the finding, or the evidence of a harm, that a hazard has added to lag. Undefined if it has added none. */
export function findAddedHarm(report: RunReport, { id, reads }: Hazard): Finding | undefined {
  const all = [...report.findings, ...report.data.harms.map(({ evidence }) => evidence.finding)];
  const other = all.find((finding) => harmShownBy(report, finding)?.harm !== "stale-reads");
  if (other !== undefined || id === "lag") return other ?? all[0];
  if (reads === "replica") return undefined;
  const stale = listStaleAfterFaults(report);
  // The checkers report only the first wrong read of each key, so the oldest value may have no finding.
  const reported = stale.flatMap(({ read }) => all.filter(({ operation }) => operation === read));
  return stale.length === 0 ? undefined : (reported[0] ?? all[0]);
}
