/**
 * The ledger lists what a test owes before it may pass: each thing that its user has named must have happened, and each
 * positive control must have been caught. A result with an open row is undecided.
 */
import { joinRows, type Row } from "../../checkers/results/ledger.ts";

export { findOpenRows } from "../../checkers/results/ledger.ts";

/**
 * - `control`: a positive control, by its name.
 * - `fault`, `operation`, `setting`: what the plan of a user's scenario states.
 * - `case`, `cases`: a saved case, and a folder of cases, by their paths.
 * - `checklist`: a basic kind of failure that a hunt must try.
 * - `declared-fault`, `action`: what an adapter asks its hunts to inject and to carry out.
 */
export const LEDGER_KINDS = [
  "control",
  "fault",
  "operation",
  "setting",
  "case",
  "cases",
  "checklist",
  "declared-fault",
  "action",
] as const;

/** What a row of the ledger is about. */
export type LedgerKind = (typeof LEDGER_KINDS)[number];

/**
 * One thing that a test owes. `of` is the promise that a control must break, or the target of a fault. A row counts no runs,
 * because a control is tried only until it is caught, and so the count would depend on the number of workers.
 */
export interface LedgerRow extends Row<LedgerKind> {
  /** How often a fault must be injected in one run. Default 1. */
  readonly times?: number;
}

/**
 * The positive controls of a run.
 *
 * - `lost-write`: the run is repeated, and at its last crash all storage is rolled back to before the first operation.
 * - `dropped-write`: the history is judged again as if the store had refused the earlier half of the changes.
 * - `stale-read`: the history is judged again as if no client had ever found a value.
 */
export const CONTROLS = ["lost-write", "dropped-write", "stale-read"] as const;

export type Control = (typeof CONTROLS)[number];

/** Returns the positive control that a row is about; undefined for any other row. */
export function findControl({ kind, name }: LedgerRow): Control | undefined {
  return CONTROLS.find((each) => kind === "control" && each === name);
}

/** Adds up the rows of several runs or parts. The sum does not depend on their order. */
export function sumLedger(rows: readonly LedgerRow[]): LedgerRow[] {
  const keyOf = ({ kind, name, of }: LedgerRow): string => JSON.stringify([LEDGER_KINDS.indexOf(kind), name, of]);
  return joinRows(rows).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}
