/** The rows of the ledger for what the plan of a user's scenario names: its faults, operations and settings. */
import type { Topology } from "../../topologies/definition/topology.ts";
import type { PlannedFault } from "../faults/fault.ts";
import type { FaultReport } from "../faults/fault-report.ts";
import { isAnswered } from "../metrics/answers.ts";
import { nameOfOperation } from "../plans/operation-table.ts";
import type { ClientPlan, Plan } from "../plans/plan.ts";
import type { RunReport } from "../run.ts";
import type { LedgerRow } from "./ledger.ts";

/** A row with which a test begins. */
export interface OwedRow extends LedgerRow {
  /** Whether a design that can never have this fault owes nothing, because the user has not chosen that design. */
  readonly ifApplicable?: true;
}

/** The parts of a plan that its author has stated. */
export interface StatedPlan {
  readonly faults: readonly PlannedFault[];
  readonly clients: readonly ClientPlan[];
  readonly settings: readonly string[];
}

/**
 * Returns the open rows of a scenario. A fault is owed if each of its plans has it, and as often as all plans have it
 * at the same time. That leaves out the faults that chance adds.
 *
 * @param plans the plans of several seeds, or the only plan
 */
export function listOwedRows(plans: readonly StatedPlan[]): LedgerRow[] {
  const countInAll = (matches: (planned: PlannedFault) => boolean): number =>
    Math.min(...plans.map(({ faults }) => faults.filter(matches).length));
  const faults = (plans[0]?.faults ?? []).flatMap((first, _, all): LedgerRow[] => {
    const row = rowOfFault(first);
    const isAlike = (planned: PlannedFault): boolean => isOfRow(planned, row);
    if (all.find(isAlike) !== first || countInAll(isAlike) === 0) return [];
    const moments = new Set(all.filter(isAlike).map(({ at }) => at));
    const times = [...moments].reduce((sum, at) => sum + countInAll((each) => isAlike(each) && each.at === at), 0);
    return [times > 1 ? { ...row, times } : row];
  });
  const operations = new Set(plans.flatMap(({ clients }) => listOperations(clients)));
  const settings = new Set(plans.flatMap((plan) => plan.settings));
  return [
    ...faults,
    ...[...operations].map((name) => ({ kind: "operation", name, done: false }) as const),
    ...[...settings].map((name) => ({ kind: "setting", name, done: false }) as const),
  ];
}

/** Returns the ledger for the next run of a test: what it began with, and the controls that its runs have caught. */
export function continueLedger(
  owed: readonly OwedRow[] | undefined,
  soFar: readonly LedgerRow[] = [],
): OwedRow[] | undefined {
  return owed && [...owed, ...soFar.filter(({ kind }) => kind === "control")];
}

/** A run, and the names of the settings that its design has read. */
export interface NamedRun {
  readonly topology: Topology;
  readonly plan: Plan;
  readonly report: RunReport;
  readonly readSettings: ReadonlySet<string>;
}

/** Returns those rows of a test that concern this run, each with whether the run has done it. */
export function settleRows(
  ledger: readonly OwedRow[],
  { topology, plan, report, readSettings }: NamedRun,
): LedgerRow[] {
  const planned = new Set(listOperations(plan.clients));
  const answered = new Set(
    report.operations
      .filter((each) => each.by === "client" && isAnswered(each))
      .map(({ op, f }) => (op === "custom" ? f : op)),
  );
  const named = ledger.flatMap(({ kind, name }) => (kind === "operation" ? name : []));
  // A design's workload takes the place of the scenario's operations, and its author has named all of it.
  const operations = topology.workload !== undefined && named.length > 0 ? [...planned] : named;
  return [
    ...ledger.flatMap((row) => (row.kind === "fault" ? settleFault(row, report.faults) : [])),
    ...operations
      .filter((name) => planned.has(name))
      .map((name) => ({ kind: "operation", name, done: answered.has(name) }) as const),
    ...ledger
      .filter(({ kind, name }) => kind === "setting" && plan.cluster.settings?.[name] !== undefined)
      .map((row) => ({ ...row, done: readSettings.has(row.name) })),
  ];
}

function settleFault({ ifApplicable, ...row }: OwedRow, faults: readonly FaultReport[]): LedgerRow[] {
  const own = faults.filter(({ planned }) => isOfRow(planned, row));
  const done = own.filter(({ fate }) => fate === "fired").length >= (row.times ?? 1);
  const isImpossible = ({ fate, injection }: FaultReport): boolean =>
    fate === "inapplicable" || fate === "withheld" || (fate === "vain" && injection === undefined);
  return own.length === 0 || (ifApplicable && !done && own.some(isImpossible)) ? [] : [{ ...row, done }];
}

function rowOfFault({ fault, on }: PlannedFault): LedgerRow {
  return { kind: "fault", name: fault.kind, of: fault.kind === "operator" ? fault.action : on.role, done: false };
}

function isOfRow(planned: PlannedFault, { name, of }: LedgerRow): boolean {
  const row = rowOfFault(planned);
  return row.name === name && row.of === of;
}

/** An operation with a seed has a function `run`, whose calls are recorded under the names of other operations. */
function listOperations(clients: readonly ClientPlan[]): string[] {
  return clients.flatMap(({ steps }) =>
    steps.flatMap(({ operation }) => ("seed" in operation ? [] : nameOfOperation(operation))),
  );
}
