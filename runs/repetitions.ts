/** Repeats a run with one thing changed, to tell whether the design is to blame for what went wrong. */
import { warnings } from "../host/warnings.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { runWithLedger } from "./controls/run-with-ledger.ts";
import { excusesHarm } from "./faults/excuse.ts";
import type { FaultReport } from "./faults/fault-report.ts";
import { definitionOf } from "./faults/fault-table.ts";
import { dataOutcomeOf, UNJUDGED, withExcuse } from "./judge/data-outcome.ts";
import { markOldBuild, withoutUpgrades } from "./judge/naming/old-build.ts";
import type { Plan } from "./plans/plan.ts";
import { NOTHING_TESTED } from "./results/tested.ts";
import type { RunPlanOptions, RunReport } from "./run.ts";
import type { Finding } from "./scenario.ts";
import type { RunFailure } from "./simulate-plan.ts";
import { tryWithoutFaults } from "./workloads/fault-free-repetition.ts";

/** Simulates and judges a plan once, on the design that is under test. */
export type RunOnce = (plan: Plan, options: RunPlanOptions) => Promise<RunReport>;

/** Runs a plan, and repeats it as often as its verdict needs. */
export async function runAndRepeat(
  runOn: (design: Topology, plan: Plan, options: RunPlanOptions) => Promise<RunReport>,
  topology: Topology,
  plan: Plan,
  options: RunPlanOptions,
): Promise<RunReport> {
  const run: RunOnce = (each, more) => runOn(topology, each, more);
  const attribute = (more: RunPlanOptions): Promise<RunReport> => runAndAttribute(run, topology, plan, more);
  if (plan.cluster.isLone === true) return warnings.mute(() => attribute(options));
  const report = await runWithLedger(attribute, run, topology, plan, options);
  if (report.failure !== undefined) return { ...report, failure: namingDrawnSettings(report.failure, plan) };
  if (topology.workload !== undefined && report.data.state === "safe")
    return { ...report, data: { ...report.data, ofWorkload: true } };
  if (report.verdict !== "violated" || options.runsOnce === true || options.isRepetition === true) return report;
  const problem = await tryWithoutFaults(topology, plan, report, (design, faultFree) =>
    runOn(design, faultFree, unobserved(options)),
  );
  return problem === undefined ? report : withMistake(report, problem);
}

/** A run that cannot be judged has no story, but a drawn value may be the reason, as when a server refuses to start. */
function namingDrawnSettings(failure: RunFailure, { drawnSettings = [], cluster }: Plan): RunFailure {
  const names = drawnSettings.flatMap((drawn) => (drawn.in === "settings" ? drawn.names : []));
  const values = names.map((name) => `${name} = ${JSON.stringify(cluster.settings?.[name])}`).join(", ");
  return names.length === 0
    ? failure
    : { ...failure, message: `${failure.message} (randomly chosen settings: ${values})` };
}

/** Returns the report of a run that cannot be judged, because of a mistake in a user's workload. */
export function withMistake(report: RunReport, message: string): RunReport {
  const place = report.failure?.place ?? {
    host: "",
    task: "",
    time: report.time,
    event: report.events,
    lastEvents: [],
  };
  const failure = { message, reason: message, place, exact: true };
  return { ...report, verdict: "failed", findings: [], undecided: [], failure, tested: NOTHING_TESTED, data: UNJUDGED };
}

/** Runs a plan. If it begins with a server's old build and is violated, another run shows what that build does alone. */
async function runAndAttribute(
  run: RunOnce,
  topology: Topology,
  plan: Plan,
  options: RunPlanOptions,
): Promise<RunReport> {
  const report = await runWithExcuses(run, plan, options);
  if (report.verdict !== "violated" || plan.cluster.build !== "old" || realProgramOf(topology)?.upgrade === undefined)
    return report;
  const oldPlan = withoutUpgrades(plan, topology);
  if (oldPlan !== undefined && options.runsOnce === true) return report;
  const old = oldPlan === undefined ? report : await runWithExcuses(run, oldPlan, unobserved(options));
  return old.verdict === "violated" ? { ...report, findings: markOldBuild(report.findings, old.findings) } : report;
}

/** Runs a plan, and again without its faults beyond the fault model if those may be to blame. */
async function runWithExcuses(run: RunOnce, plan: Plan, options: RunPlanOptions): Promise<RunReport> {
  const report = await run(plan, options);
  const excusing = report.faults.filter(excusesHarm);
  const beyond = new Set(excusing.map((fault) => fault.planned));
  const from = Math.min(...excusing.map(({ injection }) => injection?.from ?? Infinity));
  // A later fault excuses no earlier harm.
  if (beyond.size === 0 || report.findings.some(({ time }) => time < from)) return report;
  const isViolated = report.verdict === "violated";
  if (!isViolated && (options.runsOnce === true || !mayHideEarlierLoss(report, from))) return report;
  if (options.runsOnce === true) {
    const undecided = [...report.undecided, { id: "unknown-run-once", params: {} }];
    return { ...report, verdict: "unknown", undecided, data: dataOutcomeOf("unknown", report.data.harms) };
  }
  // Run again without the faults beyond the model that may corrupt data. A violation that remains is the design's.
  const unbounded = report.faults.some((fault) => fault.beyond && !excusesHarm(fault));
  const planWithinModel = { ...plan, unbounded, faults: plan.faults.filter((fault) => !beyond.has(fault)) };
  const rerun = await run(planWithinModel, unobserved(options));
  if (!isViolated) return rerun.verdict === "violated" ? showBy(report, rerun, planWithinModel) : report;
  const judged = judgeByRerun(report, rerun, planWithinModel);
  // A harm that occurs only with faults beyond the model is reported as allowed.
  const isDesignsFault = judged.verdict === "violated" && judged.shownBy === undefined;
  const harms = report.data.harms.map((harm) =>
    withExcuse({ ...harm, allowed: harm.allowed || !isDesignsFault }, "harm"),
  );
  return { ...judged, data: dataOutcomeOf(judged.verdict, harms) };
}

/** Whether writes were lost that a crash within the fault model may have taken, before the true time `from`. */
function mayHideEarlierLoss({ data, faults }: RunReport, from: number): boolean {
  const isEarlierCrash = ({ planned, injection }: FaultReport): boolean =>
    definitionOf(planned.fault.kind).crash === true && injection !== undefined && injection.from < from;
  return data.harms.some(({ harm }) => harm === "lost-writes") && faults.some(isEarlierCrash);
}

/** Returns the report of a run whose violation shows only in the run of another plan. */
function showBy(report: RunReport, rerun: RunReport, shownBy: Plan): RunReport {
  const data = dataOutcomeOf("violated", report.data.harms);
  return { ...report, verdict: "violated", findings: rerun.findings.map(withoutOperations), shownBy, data };
}

/** Judges a violated run by the run of the same plan without the faults that went beyond the fault model. */
function judgeByRerun(report: RunReport, rerun: RunReport, planWithinModel: Plan): RunReport {
  if (rerun.verdict === "holds") return { ...report, verdict: "excused" };
  if (rerun.verdict !== "violated") {
    const { verdict, failure, undecided } = rerun;
    return { ...report, verdict, failure, undecided };
  }
  // Only what breaks without those faults as well counts against the design.
  const kinds = new Set(rerun.findings.map((finding) => finding.kind));
  const shared = report.findings.filter((finding) => kinds.has(finding.kind));
  return shared.length > 0 ? { ...report, findings: shared } : showBy(report, rerun, planWithinModel);
}

/** Removes the operations that a finding points to: they are those of another run than the report's. */
function withoutOperations({ related: _related, cycle: _cycle, ...finding }: Finding): Finding {
  return { ...finding, operation: undefined };
}

/** Removes the options that show a run, for a further run that is never shown. */
function unobserved(options: RunPlanOptions): RunPlanOptions {
  const {
    trace: _trace,
    steps: _steps,
    onStep: _onStep,
    onStepTaken: _onStepTaken,
    onEvidence: _onEvidence,
    ...rest
  } = options;
  return rest;
}
