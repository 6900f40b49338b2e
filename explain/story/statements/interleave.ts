/**
 * Lays out the statements of a few transactions as a table, with a column for each transaction and the rows in order of time. Each
 * dependency links two rows. Example: the SELECT of T1 is linked to the UPDATE of T2 that overwrote the value which T1 read.
 */
import { describeValue } from "../../../checkers/support/describe-value.ts";
import type { MicroOperation } from "../../../checkers/transactions/micro-operation.ts";
import type { Message } from "../../../host/text/message.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { listSteps, type Dependency } from "../../../runs/judge/naming/dependencies.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import { endOf } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import type { Selection } from "./select-transactions.ts";
import { isBeginning, isEnding, isRead, isWrite, mentions, type Statement, type Transaction } from "./transaction.ts";
import type { Relation } from "../../../checkers/cycle.ts";
import type { FactOf } from "../fact.ts";
import type { RowFact } from "./facts.ts";

/** A row, with the statement or the place of the step that it begins. */
type DraftRow = StatementRow & { readonly of?: Statement | number };

/** @param machineOf returns the machine of an operation's client */
export function interleave(
  run: ToldRun,
  { pattern, transactions, dependencies = [], marked = [] }: Selection,
  machineOf: (operation: RecordedOperation) => string | undefined,
): Omit<Interleaving, "isDecisive"> {
  const drafts = transactions
    .flatMap((transaction, column) =>
      transaction.statements.length > 0 ? listRows(transactions, column) : listStepRows(run, transaction, column),
    )
    .sort((one, other) => one.record - other.record);
  const edges = dependencies.map(({ message: { id, params }, ...dependency }) => {
    // A story calls a client by its name, and not by the number of its process.
    const processName = machineOf(run.operations[dependency.from] as RecordedOperation) ?? "";
    return placeEdge({ ...dependency, message: { id, params: { ...params, processName } } }, transactions, drafts);
  });
  const rows = drafts.map(({ of, ...row }, place): StatementRow => {
    const isMarked = edges.some(({ from, to }) => place === from || place === to) || marked.includes(of as Statement);
    if (isMarked) return { ...row, weight: "marked" };
    // Without a pattern, any statement but the beginning may be the one that matters.
    const isMinor = typeof of === "object" && (isBeginning(of) || (pattern !== "plain" && !isEnding(of)));
    return isMinor && row.remark === undefined ? { ...row, weight: "minor" } : row;
  });
  const columns = transactions.map((transaction, place) => describeColumn(transaction, place, machineOf));
  const [one = "", other = ""] = columns.map(({ label }) => label);
  return { caption: { kind: "transactions", pattern, one, other }, columns, rows, edges };
}

function describeColumn(
  { operation, connection, statements }: Transaction,
  place: number,
  machineOf: (operation: RecordedOperation) => string | undefined,
): TransactionColumn {
  const hasStatements = statements.length > 0;
  if (operation === undefined) {
    const source = { kind: "transaction-source", ...connection } as const;
    return { label: String.fromCharCode("A".charCodeAt(0) + place), source, hasStatements };
  }
  const source = { kind: "transaction-source", client: machineOf(operation) ?? "" } as const;
  return { label: `T${operation.index}`, source, operation: operation.index, hasStatements };
}

function listRows(transactions: readonly Transaction[], column: number): DraftRow[] {
  const { statements, closing } = transactions[column] as Transaction;
  const at = ({ index, time }: StoryRecord) => ({ column, record: index, time });
  const kind = "statement-fate";
  const rows = statements.flatMap((statement): DraftRow[] => {
    const { text, start, end, result, undelivered } = statement;
    const begun = { ...at(start), text, of: statement };
    const loss = undelivered && { remark: { kind, fate: `undelivered-${undelivered}` } as const };
    if (end === undefined || result === undefined) {
      const isOpen = !is(start, "client-note");
      return [{ ...begun, ...(isOpen && { remark: { kind, fate: "unanswered" } }), ...loss }];
    }
    if (isBeginning(statement) && /^(BEGIN|START TRANSACTION|SET)$/.test(result)) return [{ ...begun, ...loss }];
    const ended = { result: shortenResult(result), ...loss };
    if (!isInterrupted(statement, transactions, column)) return [{ ...begun, ...ended }];
    const remark = { kind, fate: "waits", lasted: end.time - start.time } as const;
    return [
      { ...begun, remark },
      { ...at(end), ends: text.split(" ", 1).join(), ...ended },
    ];
  });
  if (closing === undefined) return rows;
  const fate = is(closing, "connection-closed") ? "closed" : "broken";
  return [...rows, { ...at(closing), remark: { kind, fate, host: closing.host } }];
}

/**
 * Whether a result needs a row of its own. Many statements overlap, but only a commit decides what another transaction
 * can see, or ends its wait for a lock.
 */
function isInterrupted(statement: Statement, transactions: readonly Transaction[], column: number): boolean {
  const { start, end = start } = statement;
  const isWithin = (record: StoryRecord | undefined): boolean =>
    record !== undefined && record.index > start.index && record.index < end.index;
  const commits = (each: Statement, { statements }: Transaction): boolean =>
    isEnding(each) || (!isRead(each) && !statements.some(isBeginning));
  const own = transactions[column] as Transaction;
  const overlaps = (other: Transaction): boolean =>
    other.statements.some(
      (each) => (isWithin(each.start) || isWithin(each.end)) && (commits(statement, own) || commits(each, other)),
    );
  return isWithin(own.closing) || transactions.some((other) => other !== own && overlaps(other));
}

/** A result of one row with one column needs no brackets. */
function shortenResult(result: string): string {
  return /^\[\["([^"\\]+)"\]\]$/.exec(result)?.[1] ?? result;
}

function listStepRows(run: ToldRun, { operation }: Transaction, column: number): DraftRow[] {
  const end = operation && endOf(run, operation);
  if (operation === undefined || end === undefined) return [];
  const { index: record, time } = end;
  return listSteps(operation).map((step, of) => ({ column, record, time, remark: describeStep(step, operation), of }));
}

function describeStep({ f, key, value }: MicroOperation, { outcome }: RecordedOperation): RowFact {
  const step = f !== "read" ? "append" : outcome === "ok" ? "read" : "read-unknown";
  return { kind: "transaction-step", step, key: describeValue(key), value: describeValue(value) };
}

/** An edge that concerns no step, or whose statement is unknown, leads from the last row of one to the first of the other. */
function placeEdge(
  { relation, message, from, to, fromStep, toStep }: Dependency,
  transactions: readonly Transaction[],
  rows: readonly DraftRow[],
): DependencyEdge {
  const findRows = (index: number, step: number | undefined) => {
    const column = transactions.findIndex(({ operation }) => operation?.index === index);
    const transaction = transactions[column] as Transaction;
    const wanted = step === undefined || transaction.statements.length === 0 ? step : findStatement(transaction, step);
    return {
      exact: wanted === undefined ? undefined : rows.findIndex((row) => row.column === column && row.of === wanted),
      first: rows.findIndex((row) => row.column === column),
      last: rows.findLastIndex((row) => row.column === column),
    };
  };
  const [start, end] = [findRows(from, fromStep), findRows(to, toStep)];
  const isExact = start.exact !== undefined && end.exact !== undefined;
  return { relation, message, from: start.exact ?? start.last, to: end.exact ?? end.first, isExact };
}

/** Finds the statement that has carried out a step. The last attempt counts, if a client has repeated the transaction. */
function findStatement({ statements, operation }: Transaction, place: number): Statement | undefined {
  const steps = listSteps(operation as RecordedOperation);
  const { f, key, value } = steps[place] as MicroOperation;
  const attempt = statements.slice(statements.findLastIndex(isBeginning) + 1).filter((each) => !isEnding(each));
  const fitsStep = (statement: Statement): boolean => !(f === "read" ? isWrite(statement) : isRead(statement));
  const onKey = attempt.filter(({ text }) => mentions(text, describeValue(key)));
  const stepsOnKey = steps.filter((step) => step.key === key);
  const placeOnKey = stepsOnKey.indexOf(steps[place] as MicroOperation);
  // A client need not store the keys as they are.
  const [candidates, count, at] =
    onKey.length > 0 ? [onKey, stepsOnKey.length, placeOnKey] : [attempt, steps.length, place];
  const aligned = candidates.length === count ? candidates[at] : undefined;
  if (aligned !== undefined && fitsStep(aligned)) return aligned;
  // An append may take several statements, such as an update that finds no row, and then an insert.
  if (f !== "read") return onKey.findLast((each) => fitsStep(each) && mentions(each.text, describeValue(value)));
  const [reads, readSteps] = [onKey.filter(isRead), stepsOnKey.filter((step) => step.f === "read")];
  return reads.length === readSteps.length ? reads[readSteps.indexOf(steps[place] as MicroOperation)] : undefined;
}

/** The statements of the few transactions that a finding is about, in the order in which they ran. */
export interface Interleaving {
  /** What the rows show. */
  readonly caption: FactOf<"transactions">;
  /** Whether it shows how the finding came about. Otherwise it only adds detail to the steps. */
  readonly isDecisive: boolean;
  readonly columns: readonly TransactionColumn[];
  readonly rows: readonly StatementRow[];
  /** Why each transaction must come before another. */
  readonly edges: readonly DependencyEdge[];
}

export interface TransactionColumn {
  /** "T" and the index of its operation, or a letter if the trace ties it only to a connection. */
  readonly label: string;
  /** Names its client or its connection. */
  readonly source: FactOf<"transaction-source">;
  readonly operation?: number;
  /** False if the trace has none of its statements. Its rows are then the steps of its operation, where that ended. */
  readonly hasStatements: boolean;
}

/**
 * A statement where it began. Its result has a row of its own if the order with a commit depends on it. `text` and `result` come
 * from the design under test, so they may contain markup and control characters.
 */
export interface StatementRow {
  readonly column: number;
  /** The index of the trace record that shows it. */
  readonly record: number;
  readonly time: number;
  readonly text?: string;
  /** In the row of a result alone, the first word of its statement. */
  readonly ends?: string;
  readonly result?: string;
  /** What else happened, such as the end of its connection. */
  readonly remark?: RowFact;
  /** A "marked" row is one that an edge or the caption is about. A reader can do without a "minor" one. */
  readonly weight?: "marked" | "minor";
}

export interface DependencyEdge {
  readonly relation: Relation;
  /** The places of two rows. */
  readonly from: number;
  readonly to: number;
  /** False if one of these only stands for its whole transaction. */
  readonly isExact: boolean;
  /** The checker's sentence. */
  readonly message: Message;
}
