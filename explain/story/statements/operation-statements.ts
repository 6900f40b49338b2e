import { asksForRetry } from "../../../runs/clients/no-answer.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { traceOfCall } from "../../../runs/judge/operation-trace.ts";
import { is, recordsIn, findBeginning, isHeard, type RecordOf, type StoryRecord } from "../../facts/events.ts";
import { findAdapterResult } from "../answering-node.ts";
import { endOf } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import { spanOf, compareBeginnings, type Statement, type Transaction } from "./transaction.ts";
import type { DatabaseConnection } from "../../contents/statement-journal.ts";

/** Finds the database statements that were sent for a client's operation, as far as the trace proves that they belong to it. */
export class OperationStatements {
  private readonly run: ToldRun;
  private readonly sent: readonly Transaction[];
  /** The requests of adapters with their replies, by the id of their call. */
  private readonly calls = new Map<number, Statement[]>();
  private readonly clientsOfCalls = new Map<number, string>();
  private readonly machines = new Map<RecordedOperation, string | undefined>();

  /** @param sent the transactions that were read from connections */
  constructor(run: ToldRun, sent: readonly Transaction[]) {
    this.run = run;
    this.sent = sent;
    for (const record of run.trace.records) {
      if (is(record, "adapter-returned", "adapter-undecided"))
        this.clientsOfCalls.set(record.data.callId, record.data.client);
      if (is(record, "server-asked", "server-replied")) this.addToCall(record, record.data.callId, record.data.text);
    }
  }

  /** Prefers a client program's notes to its bytes, because its author has chosen them. */
  transactionOf(operation: RecordedOperation): Transaction {
    const notes = this.listNotes(operation);
    if (notes.length > 0) return { operation, statements: notes };
    return { operation, ...(this.findSent(operation) ?? { statements: this.listRequests(operation) }) };
  }

  /** Returns the machine of an operation's client. */
  machineOf(operation: RecordedOperation): string | undefined {
    const { invoked } = operation;
    if (!this.machines.has(operation))
      this.machines.set(operation, traceOfCall(operation, recordsIn(this.run, invoked, invoked))?.host);
    return this.machines.get(operation);
  }

  private addToCall(record: StoryRecord, callId: number, text: string): void {
    const statements = this.calls.get(callId) ?? [];
    this.calls.set(callId, statements);
    const last = statements.at(-1);
    if (is(record, "server-asked")) statements.push({ text, start: record });
    // A reply in the adapter's own protocol may come in several pieces, of which the first says the most.
    else if (last !== undefined && last.end === undefined)
      statements.splice(-1, 1, { ...last, result: text, end: record });
  }

  private listNotes(operation: RecordedOperation): Statement[] {
    const machine = this.machineOf(operation);
    return this.recordsDuring(operation)
      .filter((record) => is(record, "client-note"))
      .filter((note) => note.host === machine && this.isOnlyOpen(operation, note))
      .map(readNote);
  }

  /** Joins what a client program has sent from its machine, if it has used one connection. */
  private findSent(operation: RecordedOperation): Transaction | undefined {
    const own = this.sent.filter(
      (each) => each.connection?.client === this.machineOf(operation) && this.isOnlyOpen(operation, spanOf(each)[0]),
    );
    const last = own.at(-1);
    if (last === undefined || this.followsAbandoned(operation)) return undefined;
    return { ...last, statements: own.flatMap(({ statements }) => statements) };
  }

  private listRequests(operation: RecordedOperation): readonly Statement[] {
    const result = findAdapterResult(this.run, endOf(this.run, operation));
    if (result !== undefined) return this.calls.get(result.data.callId) ?? [];
    // Without a reply, only the client's machine and the time can tie a call to its operation.
    const [call, rival] = [...this.calls].flatMap(([id, statements]) => {
      const isOwn = this.clientsOfCalls.get(id) === this.machineOf(operation);
      return isOwn && statements[0] !== undefined && this.isOnlyOpen(operation, statements[0].start)
        ? [statements]
        : [];
    });
    return call === undefined || rival !== undefined || this.followsAbandoned(operation) ? [] : call;
  }

  private recordsDuring({ invoked, returned }: RecordedOperation): readonly StoryRecord[] {
    return recordsIn(this.run, invoked, returned?.time ?? Infinity);
  }

  /** Whether an operation was under way at a record, and no other of its machine. Several clients may share one. */
  private isOnlyOpen(operation: RecordedOperation, record: StoryRecord): boolean {
    const isOpen = (each: RecordedOperation): boolean => {
      if (record.time < each.invoked || record.time > (each.returned?.time ?? Infinity)) return false;
      // A client may end one operation and begin the next at the same time.
      const records = this.recordsDuring(each).filter(({ data }) => data.process === each.process);
      const begun = records.findLast((other) => other.time === each.invoked && is(other, "client-invoked"));
      const ended = each.returned && records.findLast((other) => is(other, "client-answered", "client-refused"));
      return (begun?.index ?? Infinity) < record.index && record.index < (ended?.index ?? Infinity);
    };
    return isOpen(operation) && !this.listNeighbours(operation).some(isOpen);
  }

  /** Whether the machine has given up an earlier operation, whose statements may still come. */
  private followsAbandoned(operation: RecordedOperation): boolean {
    return this.listNeighbours(operation).some(
      ({ index, outcome, error }) => index < operation.index && outcome === "info" && asksForRetry(error),
    );
  }

  private listNeighbours(operation: RecordedOperation): RecordedOperation[] {
    const machine = this.machineOf(operation);
    return this.run.operations.filter((each) => each !== operation && this.machineOf(each) === machine);
  }
}

/** A note may give the result of its statement after an arrow. */
function readNote(start: RecordOf<"client-note">): Statement {
  const [, text = start.data.text, result] = /^(.+) → (.+)$/s.exec(start.data.text) ?? [];
  return { text, start, ...(result !== undefined && { result, end: start }) };
}

/** Places the statements that programs have sent over the network in the trace. */
type Run = Pick<ToldRun, "trace" | "contentOf" | "databaseConnections">;

/** Lists the transactions since the run's first operation, in the order of their beginnings. */
export function listSentTransactions(run: Run): Transaction[] {
  const { databaseConnections: connections = [] } = run;
  if (connections.length === 0) return [];
  const arrivals = indexArrivals(run);
  const closings = run.trace.records.filter((record) =>
    is(record, "connection-closed", "connection-reset", "connection-timed-out"),
  );
  const beginning = findBeginning(run);
  return connections
    .flatMap((connection, place) => listOnConnection(run, connection, place + 1, arrivals, closings))
    .filter((transaction) => spanOf(transaction)[0].index > beginning)
    .sort(compareBeginnings);
}

/** Returns the first arrival of each message, by the index of its first transmission. */
function indexArrivals(run: Run): Map<number | undefined, StoryRecord> {
  const arrivals = new Map<number | undefined, StoryRecord>();
  for (const record of run.trace.records.filter(isHeard)) {
    const content = run.contentOf(record);
    const sent = content?.repeats ?? content?.record;
    if (sent !== undefined && !arrivals.has(sent)) arrivals.set(sent, record);
  }
  return arrivals;
}

function listOnConnection(
  { trace: { records } }: Run,
  { client, server, address, statements }: DatabaseConnection,
  number: number,
  arrivals: ReadonlyMap<number | undefined, StoryRecord>,
  closings: readonly StoryRecord[],
): Transaction[] {
  const ownClosings = closings.filter(({ data }) => data.local === address);
  const transactions = new Map<number, Transaction>();
  for (const { text, request, result, reply, transaction } of statements) {
    const sent = records[request.firstSent ?? -1];
    if (sent === undefined) continue;
    const end = records[reply?.firstSent ?? -1];
    const [start, received] = [arrivals.get(sent.index), arrivals.get(end?.index)];
    const undelivered = start === undefined ? "request" : end && received === undefined ? "reply" : undefined;
    const statement: Statement = { text, start: start ?? sent, result: end && result, end, undelivered };
    // A machine that has restarted uses the same ports again.
    const closing = ownClosings.find(
      ({ index, incarnation }) =>
        incarnation === sent.incarnation && index > sent.index && index < (received?.index ?? Infinity),
    );
    const earlier = transactions.get(transaction);
    transactions.set(transaction, {
      statements: [...(earlier?.statements ?? []), statement],
      connection: { number, client, server },
      closing: earlier?.closing ?? closing,
      lastWait: received && received.time - sent.time,
    });
  }
  return [...transactions.values()];
}
