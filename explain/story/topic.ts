import type { FoundHarm } from "../../runs/judge/data-outcome.ts";
import { isNamedAnomaly } from "../../runs/judge/naming/anomaly-name.ts";
import { harmOf } from "../../runs/judge/harms.ts";
import type { RunReport } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";

/** Relates the findings of a run to its harms. The evidence of a harm has the form of a finding, also if it is allowed. */

type Judged = Pick<RunReport, "findings" | "data">;

/** Returns what a link or `--finding` names: a kind of finding, or a harm. */
export function findingNamed({ findings, data }: Judged, name: string | undefined): Finding | undefined {
  const evidenceOf = (named: string | undefined): Finding | undefined =>
    data.harms.find(({ harm }) => harm === named)?.evidence.finding;
  // A stale read that proves a write to be lost counts only for that worse harm.
  const lost = name === "stale-reads" ? evidenceOf("lost-writes") : undefined;
  return findings.find(({ kind }) => kind === name) ?? evidenceOf(name) ?? lost;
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
