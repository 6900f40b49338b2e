/** A program that stops serving because Faultline has refused it a feature shows our gap, and not its bug. */
import type { Message } from "../../../host/text/message.ts";
import { isEvent } from "../../events.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { propertiesOf } from "../finding-table.ts";

interface Refusal {
  readonly host: string;
  readonly feature: string;
  readonly isServing: boolean;
  readonly incarnation: number;
  readonly time: number;
  /** When the next process of its node began. */
  readonly until: number;
}

/** Turns the findings that only say that such a program no longer serves into open questions. Harm to data always counts. */
export function excuseRefusals(
  all: readonly Finding[],
  evidence: Evidence,
): { findings: Finding[]; undecided: Message[] } {
  const suspects = all.length === 0 ? [] : listSuspects(evidence);
  const cause = suspects.findLast((refusal) => all.some((finding) => mayExplain(refusal, finding)));
  return {
    findings: all.filter((finding) => !suspects.some((refusal) => mayExplain(refusal, finding))),
    undecided:
      cause === undefined
        ? []
        : [{ id: "unknown-refused-feature", params: { host: cause.host, feature: cause.feature } }],
  };
}

/** Leaves out the probes. A program has shown that it can do without a feature if any of its processes has done so. */
function listSuspects(evidence: Evidence): Refusal[] {
  const refusals = listRefusals(evidence);
  const probes = refusals.filter((refusal) => isSurvived(refusal, evidence));
  return refusals.filter(
    ({ feature, isServing }) => !probes.some((probe) => probe.feature === feature && probe.isServing === isServing),
  );
}

function listRefusals({ observed }: Evidence): Refusal[] {
  const starts = observed.filter(({ data }) => isEvent(data, "host-started"));
  return observed.flatMap(({ host, incarnation, time, data }) => {
    if (!isEvent(data, "feature-refused")) return [];
    const until = starts.find((start) => start.host === host && start.time > time)?.time ?? Infinity;
    return { host, feature: data.feature, isServing: data.isServing, incarnation, time, until };
  });
}

/** Whether the process went on to serve each kind of operation, reads and changes, unless its node never does. */
function isSurvived({ host, isServing, incarnation, time, until }: Refusal, { operations }: Evidence): boolean {
  // A first start that fails ends the run without a verdict anyway.
  if (incarnation === 1 && !isServing) return true;
  const answered = operations.filter(({ outcome }) => outcome === "ok");
  const own = answered.filter(({ node }) => node === host);
  // A node that never answers clients, such as a witness, can be judged only by its cluster.
  const served = own.length > 0 ? own : answered;
  const later = served.filter(({ invoked, completed }) => invoked > time && completed <= until);
  const kinds = new Set(later.map(({ readOnly }) => readOnly));
  // If no change has ever succeeded, the refusal may have met the very first one.
  const isWritable = answered.some(({ readOnly }) => !readOnly);
  return isWritable && served.every(({ readOnly }) => kinds.has(readOnly));
}

function mayExplain({ host, time, until }: Refusal, finding: Finding): boolean {
  if (finding.time < time || finding.time > until) return false;
  if (finding.kind === "node-crashed") return finding.host === host;
  return finding.kind === "read-refused" || propertiesOf(finding.kind).severity === "progress";
}
