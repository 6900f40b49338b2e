/** Decides whether a history in which a model has found no violation may pass. */
import type { Message } from "../../host/text/message.ts";
import type { HistoryModel } from "../catalogue.ts";
import { findCaughtControl, type ControlName } from "../controls/control.ts";
import { LOST_WRITES } from "../controls/lost-writes.ts";
import type { Operation } from "../history.ts";
import { describeKey } from "../support/describe-value.ts";
import { isList } from "../support/identity.ts";
import { microOperationsOf } from "../transactions/micro-operation.ts";
import type { CheckResult } from "../verdict.ts";
import { findOpenRows, type Row } from "./ledger.ts";
import type { ReadBack } from "./read-back.ts";

/** What a history without a violation shows. */
export interface Evidence {
  /** For a valid history: the violation that was planted in a copy of it, and was caught. */
  readonly control?: ControlName | undefined;
  /** For a valid history: its acknowledged writes; undefined if the reads of the model do not return single writes. */
  readonly readBack?: ReadBack | undefined;
  /** If the verdict is unknown for lack of evidence: the control that was missed, and what else never happened. */
  readonly owed?: readonly Row[] | undefined;
}

/**
 * Returns the verdict of a history without a violation. It is valid only if a positive control is caught, and if each
 * final read has succeeded.
 *
 * @param check judges a copy of the history in the way in which the history was judged
 * @param named what else the user has asked for
 */
export function requireEvidence(
  model: HistoryModel,
  operations: readonly Operation[],
  check: (operations: readonly Operation[]) => CheckResult,
  named: readonly Row[] = [],
): Pick<CheckResult, "verdict" | "unknown"> & Evidence {
  const { controls = [LOST_WRITES] } = model;
  const caught = findCaughtControl(controls, operations, (operation) => observes(model, operation), check);
  const control: Row = { kind: "control", name: controls[0].name, done: caught !== undefined };
  const owed = findOpenRows([control, ...listFinalReads(model, operations), ...named]);
  if (owed.length > 0) return { verdict: "unknown", unknown: explain(owed, model, operations), owed };
  return { verdict: "valid", unknown: undefined, control: caught?.name, readBack: model.countReadBack?.(operations) };
}

/** Returns whether an operation shows what the store holds, if it succeeds. The model must know its function. */
export function observes({ evidence }: HistoryModel, operation: Operation): boolean {
  if (evidence === undefined || evidence.includes(operation.f)) return true;
  return evidence.includes("read") && operation.f === "txn" && listReadKeys(operation).length > 0;
}

function listReadKeys(transaction: Operation): string[] {
  return microOperationsOf(transaction, transaction.valueWithoutReads).flatMap(({ f, key }) =>
    f !== "read" ? [] : typeof key === "string" ? key : JSON.stringify(key),
  );
}

/** Returns a row for each key of each read that is marked as final. A read may be repeated until it succeeds. */
function listFinalReads(model: HistoryModel, operations: readonly Operation[]): Row[] {
  const reads = operations.filter((operation) => operation.final === true && observes(model, operation));
  return reads.flatMap((read) => {
    const hasSteps = read.f === "txn" && read.key === undefined && model.evidence?.includes("read") === true;
    const names = hasSteps && isList(read.value) ? listReadKeys(read) : [read.key ?? ""];
    return names.map((name): Row => ({ kind: "final-read", name, done: read.outcome === "ok" }));
  });
}

/** Says what to add. A final read comes first, because it may also be what the control lacks. */
function explain(owed: readonly Row[], model: HistoryModel, operations: readonly Operation[]): Message {
  const [unread, ...others] = owed.filter(({ kind }) => kind === "final-read");
  if (unread?.name === "") return { id: "check-final-read", params: {} };
  if (unread !== undefined)
    return { id: "check-final-read-of", params: { key: describeKey(unread.name), count: others.length + 1 } };
  const missed = owed.find(({ kind }) => kind === "control");
  if (missed === undefined) return { id: "check-no-results", params: {} };
  const done = operations.filter(({ outcome }) => outcome === "ok");
  if (done.length === 0) return { id: "check-no-evidence", params: {} };
  if (done.some((operation) => observes(model, operation))) return { id: `check-missed-${missed.name}`, params: {} };
  return { id: "check-no-evidence-of", params: { functions: model.evidence?.join(", ") ?? "" } };
}
