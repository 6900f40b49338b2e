/** Repeats a failing run with one thing different, and says whether its finding comes again. */
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import { definitionOf } from "../../runs/faults/fault-table.ts";
import { identityOf, isSameFinding } from "../../runs/judge/naming/finding-identity.ts";
import { propertiesOf } from "../../runs/judge/finding-table.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";
import type { Spared } from "../../sim/fs/power-loss/sparing.ts";

/** What differs from the failing run: what its disks keep, or only what chance decides after some true time. */
export type Experiment = { readonly spared: readonly Spared[] } | { readonly otherChanceFrom: number };

/** An experiment is "unclear" if the run has taken another schedule, which does not test the finding. */
export const EXPERIMENT_OUTCOMES = ["cured", "recurs", "unclear"] as const;
export type ExperimentOutcome = (typeof EXPERIMENT_OUTCOMES)[number];

/** A failing run, and the change that its finding misses, if there is one. */
interface Failure {
  readonly report: RunReport;
  readonly finding: Finding;
  readonly change: RecordedOperation | undefined;
}

export function planExperiment(plan: Plan, experiment: Experiment): Plan {
  if ("otherChanceFrom" in experiment)
    return { ...plan, branch: { at: experiment.otherChanceFrom, salt: (plan.branch?.salt ?? 0) + 1 } };
  return { ...plan, disks: { ...plan.disks, spared: [...(plan.disks.spared ?? []), ...experiment.spared] } };
}

/** @param again the run of the experiment */
export function judgeExperiment(failure: Failure, experiment: Experiment, again: RunReport): ExperimentOutcome {
  const { report, finding } = failure;
  if (again.verdict === "failed" || countCrashes(again, Infinity) < countCrashes(report, finding.time))
    return "unclear";
  const read = propertiesOf(finding.kind).harms && report.operations[finding.operation ?? -1];
  if (read === undefined) return judgeFailure(failure, again);
  const begins = "spared" in experiment ? Math.min(...experiment.spared.map(({ from }) => from)) : 0;
  return judgeAnswer(failure, read, begins, again);
}

/** Judges a crash or a stall. A node that has got further than before may meet later faults, which do not count. */
function judgeFailure({ report, finding }: Failure, again: RunReport): ExperimentOutcome {
  const crashes = countCrashes(report, finding.time);
  const failures = listFindings(again).filter(
    ({ kind, time }) => propertiesOf(kind).harms === undefined && countCrashes(again, time) <= crashes,
  );
  if (failures.some((each) => isAlike(each, finding) && each.host === finding.host)) return "recurs";
  const isEarlier = (each: Finding): boolean =>
    report.findings.some((old) => old.time < finding.time && isAlike(each, old));
  return failures.every(isEarlier) ? "cured" : "unclear";
}

/** Judges a wrong answer. That needs the same change, and the same question after the experiment has begun. */
function judgeAnswer(failure: Failure, read: RecordedOperation, begins: number, again: RunReport): ExperimentOutcome {
  const { finding, change } = failure;
  const changeAgain = change && findAgain(again, change, 0);
  const readAgain = findAgain(again, read, read.invoked < begins ? 0 : Math.max(begins, changeAgain?.invoked ?? 0));
  if (readAgain === undefined || (change !== undefined && changeAgain === undefined)) return "unclear";
  if (!isLossVisible(failure, read, readAgain, begins, again)) return "unclear";
  const wrong = listFindings(again).filter(({ kind }) => propertiesOf(kind).harms !== undefined);
  // A checker may name only one of several lost keys, so the answer itself is compared too.
  const isSameAnswer = JSON.stringify(readAgain.value) === JSON.stringify(read.value);
  // A checker that has run out of its budget reports nothing either.
  if (wrong.length === 0) return isSameAnswer && again.verdict === "unknown" ? "unclear" : "cured";
  const recurs = ({ related = [] }: Finding): boolean => isSameAnswer || related.includes(changeAgain?.index ?? -1);
  if (wrong.some((each) => isAlike(each, finding) && recurs(each))) return "recurs";
  const ofKey = wrong.filter(({ operation = -1 }) => again.operations[operation]?.key === read.key);
  // If the same check now misses another change of the key, that is another finding.
  const missesOther = change !== undefined && ofKey.some((each) => isAlike(each, finding));
  return isSameAnswer || (ofKey.length > 0 && !missesOther) ? "unclear" : "cured";
}

/** Whether the run of an experiment could have shown the loss again. */
function isLossVisible(
  { report }: Failure,
  read: RecordedOperation,
  readAgain: RecordedOperation,
  begins: number,
  again: RunReport,
): boolean {
  // A read that has shown a change too early is only proved wrong by a read after the loss.
  if (read.invoked < begins)
    return again.operations.some(
      ({ readOnly, outcome, invoked, key = read.key }) =>
        readOnly && outcome === "ok" && invoked >= begins && key === (read.key ?? key),
    );
  // If the finding's own read has failed, a later one was found instead, and a newer write may hide the loss from it.
  const newer = report.operations.filter(
    ({ op, key, invoked }) => op === "write" && key === read.key && invoked > read.completed,
  );
  return newer.every((write) => (findAgain(again, write, read.completed)?.completed ?? Infinity) > readAgain.invoked);
}

/** Finds an operation in another run, where its number and its time may have shifted. */
function findAgain({ operations }: RunReport, wanted: RecordedOperation, from: number): RecordedOperation | undefined {
  const describe = ({ by, f, key, input }: RecordedOperation): string => JSON.stringify([by, f, key, input]);
  const distance = ({ invoked }: RecordedOperation): number => Math.abs(invoked - wanted.invoked);
  return operations
    .filter((each) => each.invoked >= from && (each.outcome === "ok" || each.outcome === wanted.outcome))
    .filter((each) => describe(each) === describe(wanted))
    .sort((one, other) => distance(one) - distance(other))[0];
}

function listFindings({ findings, data }: RunReport): Finding[] {
  return [...findings, ...data.harms.map(({ evidence }) => evidence.finding)];
}

function isAlike(one: Finding, other: Finding): boolean {
  return isSameFinding({ ...identityOf(one), build: other.build }, identityOf(other));
}

function countCrashes({ faults }: RunReport, until: number): number {
  const crashes = faults.filter(({ planned }) => definitionOf(planned.fault.kind).crash === true);
  return crashes.filter(({ injection }) => injection !== undefined && injection.from <= until).length;
}
