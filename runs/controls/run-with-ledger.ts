import { warnings } from "../../host/warnings.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { Evidence } from "../judge/evidence.ts";
import type { Plan } from "../plans/plan.ts";
import type { RunOnce } from "../repetitions.ts";
import { settleRows } from "../results/named-rows.ts";
import { countWrites } from "../results/read-back.ts";
import { addTested, NOTHING_TESTED } from "../results/tested.ts";
import type { RunPlanOptions, RunReport } from "../run.ts";
import { tryControls } from "./controls.ts";

/**
 * Runs a plan, and adds the rows of the ledger to its report if the caller keeps one.
 *
 * @param runTest makes the run that is reported
 * @param run makes the runs of the controls
 */
export async function runWithLedger(
  runTest: (options: RunPlanOptions) => Promise<RunReport>,
  run: RunOnce,
  topology: Topology,
  plan: Plan,
  options: RunPlanOptions,
): Promise<RunReport> {
  const { ledger, drain, databases, onEvent, onEnd } = options;
  if (ledger === undefined || options.runsOnce === true) return runTest(options);
  const seen: { evidence?: Evidence } = {};
  const readSettings = new Set<string>();
  const report = await runTest({
    ...options,
    onEvidence: (evidence) => (seen.evidence = evidence),
    onSettingRead: ledger.some(({ kind }) => kind === "setting") ? (name) => readSettings.add(name) : undefined,
  });
  const { evidence } = seen;
  if (evidence === undefined || report.failure !== undefined) return report;
  // A watchdog must follow the control, but the crashes and the warnings that a rollback causes are not the design's.
  const silent = { drain, databases, onEvent, onEnd: () => onEnd?.([]), unmeasured: true };
  const repeat = (rollBackAt: number): Promise<RunReport> => warnings.mute(() => run(plan, { ...silent, rollBackAt }));
  const controls = report.verdict === "holds" ? await tryControls({ evidence, report, ledger, repeat }) : [];
  const rows = [...controls, ...settleRows(ledger, { topology, plan, report, readSettings })];
  const added = { ...NOTHING_TESTED, ledger: rows, writes: countWrites(report.operations) };
  return { ...report, tested: addTested(report.tested, added) };
}
