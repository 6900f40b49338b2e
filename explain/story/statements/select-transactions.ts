/** Chooses the few transactions whose statements a story shows. A run may have hundreds. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { listDependencies, listSteps, type Dependency } from "../../../runs/judge/naming/dependencies.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { is, recordsIn } from "../../facts/events.ts";
import { isOn, keysOf } from "../on-the-way/operations.ts";
import type { ToldRun } from "../told-run.ts";
import { OperationStatements, listSentTransactions } from "./operation-statements.ts";
import { listRaces, listRepetitions, type Suspects } from "./suspects.ts";
import {
  compareBeginnings,
  isRead,
  isWrite,
  mentions,
  overlaps,
  spanOf,
  hasWritten,
  type Statement,
  type Transaction,
} from "./transaction.ts";
import { describeValue } from "../../../checkers/support/describe-value.ts";

/** The most transactions that no cycle or pattern asks for. */
const MAX_PLAIN = 3;

export interface Selection {
  readonly pattern: "dependent" | Suspects["pattern"] | "plain";
  readonly transactions: readonly Transaction[];
  readonly dependencies?: readonly Dependency[];
  readonly marked?: readonly Statement[];
}

export class TransactionSelector {
  readonly ofOperations: OperationStatements;
  private readonly run: ToldRun;
  private readonly finding: Finding;
  private readonly named: readonly RecordedOperation[];
  private readonly keys: readonly string[];
  /** What nodes have sent to a database. The trace does not link that to the operations of clients. */
  private readonly ofNodes: readonly Transaction[];

  constructor(run: ToldRun, finding: Finding) {
    const sent = listSentTransactions(run);
    this.run = run;
    this.finding = finding;
    this.named = [finding.operation ?? [], finding.related ?? []].flat().flatMap((at) => run.operations[at] ?? []);
    this.keys = this.named.flatMap(keysOf);
    this.ofOperations = new OperationStatements(run, sent);
    this.ofNodes = sent.filter(({ connection }) => run.machines.nodes.includes(connection?.client ?? ""));
  }

  /** Selects the transactions between which the checker has found dependencies. */
  selectDependent(): Selection | undefined {
    const dependencies = listDependencies(this.finding, this.run.operations);
    const indexes = new Set(dependencies.flatMap(({ from, to }) => [from, to]));
    const operations = this.run.operations.filter(({ index }) => indexes.has(index));
    if (operations.length === 0) return undefined;
    const transactions = operations.map((operation) => this.transactionOf(operation));
    return { pattern: "dependent", transactions, dependencies };
  }

  /** @param isFaultFree whether the finding needs no fault, so that any overlap is suspect */
  selectSuspects(isFaultFree: boolean): Selection | undefined {
    const { named, keys, finding } = this;
    const end = Math.max(finding.time, ...named.map(({ returned }) => returned?.time ?? 0));
    const all = this.listAll().filter((each) => spanOf(each)[0].time <= end);
    const namesKey = ({ text }: Statement): boolean => keys.some((key) => mentions(text, key));
    // An application need not store the clients' keys as they are.
    const matters = all.some(({ statements }) => statements.some(namesKey)) ? namesKey : () => true;
    const related = all.filter(({ statements }) => statements.some(matters));
    const races = finding.name === "twice" ? [] : listRaces(related, keys, matters);
    const suspects = [
      ...races.filter(({ pattern }) => pattern === "lost-update"),
      ...races.filter(({ pattern }) => pattern === "same-read"),
      ...listRepetitions(related),
      ...races.filter(({ pattern }) => pattern === "overlap" && isFaultFree),
    ];
    const countNamed = ({ transactions }: Suspects): number =>
      transactions.filter((each) => named.some((operation) => mayServe(each, operation))).length;
    return suspects.toSorted((one, other) => countNamed(other) - countNamed(one))[0];
  }

  /** Selects the transactions of the finding's operations, unless steps already quote them, as those of an application do. */
  selectPlain(): Selection | undefined {
    const { named, keys, finding, run } = this;
    if (this.ofNodes.length > 0) return undefined;
    // A change that was cut short may have left half of its effect, and a library may have repeated one that succeeded.
    const isUnsure = (each: RecordedOperation): boolean =>
      each.outcome === "info" || (finding.name === "twice" && each.outcome === "ok" && this.wasDisturbed(each));
    const unsure = run.operations.filter(
      (each) => !each.readOnly && each.invoked <= finding.time && isOn(each, keys) && isUnsure(each),
    );
    const operations = [...named.slice(0, MAX_PLAIN), ...(named.every(({ readOnly }) => readOnly) ? unsure : [])];
    const transactions = this.listWithRivals(operations).slice(0, MAX_PLAIN).sort(compareBeginnings);
    return transactions.some(tellsMore) ? { pattern: "plain", transactions } : undefined;
  }

  /** Lists the operations for which the transactions may have run. */
  listOperations({ transactions }: Selection): RecordedOperation[] {
    const changes = this.run.operations.filter((each) => !each.readOnly && isOn(each, this.keys));
    const operations = transactions.flatMap((transaction) => {
      if (transaction.operation !== undefined) return [transaction.operation];
      const possible = changes.filter((operation) => mayServe(transaction, operation));
      const likely = possible.filter((operation) => hasArguments(transaction, operation));
      return (likely.length > 0 ? likely : possible).slice(0, MAX_PLAIN);
    });
    return [...new Set(operations)];
  }

  /** Whether a message to or from an operation's client was lost or delayed, or its connection broke, while it ran. */
  private wasDisturbed(operation: RecordedOperation): boolean {
    const machine = this.ofOperations.machineOf(operation);
    return recordsIn(this.run, operation.invoked, operation.completed).some((record) =>
      is(record, "message-dropped", "message-delayed")
        ? record.data.from === machine || record.data.to === machine
        : is(record, "connection-reset", "connection-timed-out") && record.host === machine,
    );
  }

  /** An adapter's request to an application is not a statement, so the application's own statements are preferred. */
  private transactionOf(operation: RecordedOperation): Transaction {
    const transaction = this.ofOperations.transactionOf(operation);
    if (transaction.statements.some((each) => isRead(each) || isWrite(each))) return transaction;
    const ofApplication = matchTransaction(operation, this.run.operations, this.ofNodes);
    return ofApplication ?? (tellsMore(transaction) ? transaction : { operation, statements: [] });
  }

  /** Lists the changes among some operations, then the other changes that ran meanwhile, and then the reads. */
  private listWithRivals(operations: readonly RecordedOperation[]): Transaction[] {
    const own = operations
      .map((operation) => this.ofOperations.transactionOf(operation))
      .filter(({ statements }) => statements.length > 0);
    const changes = own.filter(({ operation }) => operation?.readOnly === false);
    const rivals = this.listAll().filter(
      (other) =>
        !operations.includes(other.operation as RecordedOperation) && changes.some((each) => overlaps(each, other)),
    );
    return [...changes, ...rivals, ...own.filter((each) => !changes.includes(each))];
  }

  private listAll(): readonly Transaction[] {
    if (this.ofNodes.length > 0) return this.ofNodes;
    return this.run.operations
      .filter((operation) => !operation.readOnly && isOn(operation, this.keys))
      .map((operation) => this.ofOperations.transactionOf(operation))
      .filter(({ statements }) => statements.length > 0)
      .sort(compareBeginnings);
  }
}

/** The step of an operation already quotes an adapter's only request. */
function tellsMore({ statements }: Transaction): boolean {
  return statements.length > 1 || statements.some(({ start }) => is(start, "client-note"));
}

/**
 * Whether a transaction began while an operation was under way, and had sent all its statements at the operation's
 * success.
 */
function mayServe(transaction: Transaction, operation: RecordedOperation): boolean {
  if (transaction.operation !== undefined) return transaction.operation === operation;
  const { statements } = transaction;
  const { invoked, returned, completed } = operation;
  const [{ time }] = spanOf(transaction);
  return time >= invoked && time <= (returned?.time ?? Infinity) && (statements.at(-1)?.start.time ?? 0) <= completed;
}

function hasArguments({ statements }: Transaction, { input }: RecordedOperation): boolean {
  const values = typeof input === "object" && input !== null ? Object.values(input) : [input];
  return values
    .filter((value) => typeof value === "string" || typeof value === "number")
    .every((value) => statements.some(({ text }) => mentions(text, String(value))));
}

/**
 * Returns the only transaction that has all steps of a `txn`, unless it has those of another operation too.
 *
 * @param sent the transactions that nodes have sent to a database
 */
function matchTransaction(
  operation: RecordedOperation,
  operations: readonly RecordedOperation[],
  sent: readonly Transaction[],
): Transaction | undefined {
  const all = operations.filter(({ op }) => op === "txn");
  if (!all.includes(operation)) return undefined;
  const keys = [...new Set(all.flatMap(keysOf).map((key) => describeValue(key)))];
  const fits = (transaction: Transaction, each: RecordedOperation): boolean =>
    isWithin(transaction, each) && hasSteps(transaction, each, keys);
  // An application may repeat a transaction that the database has aborted.
  const hasOutcome = (transaction: Transaction): boolean =>
    operation.outcome !== "ok" || operation.readOnly || hasWritten(transaction);
  const [match, rival] = sent.filter((each) => fits(each, operation) && hasOutcome(each));
  if (match === undefined || rival !== undefined) return undefined;
  return all.some((other) => other !== operation && fits(match, other)) ? undefined : { ...match, operation };
}

/** An operation whose outcome is unknown never completes, because the application may still work on it. */
function isWithin(transaction: Transaction, { invoked, completed }: RecordedOperation): boolean {
  const last = transaction.statements.at(-1) as Statement;
  return spanOf(transaction)[0].time >= invoked && last.start.time <= completed;
}

/** Whether a transaction uses exactly the operation's keys, changes exactly those of its appends, and has their elements. */
function hasSteps({ statements }: Transaction, operation: RecordedOperation, keys: readonly string[]): boolean {
  const steps = listSteps(operation).map(({ f, key, value }) => ({
    f,
    key: describeValue(key),
    value: describeValue(value),
  }));
  const appends = steps.filter(({ f }) => f === "append");
  const writes = statements.filter(isWrite);
  const hasKeysOf = (some: readonly Statement[], wanted: typeof steps): boolean =>
    keys.every((key) => some.some(({ text }) => mentions(text, key)) === wanted.some((step) => step.key === key));
  return (
    appends.every(({ key, value }) => writes.some(({ text }) => mentions(text, key) && mentions(text, value))) &&
    hasKeysOf(statements, steps) &&
    hasKeysOf(writes, appends)
  );
}
