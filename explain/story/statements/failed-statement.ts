/** Finds the SQL error behind a failed request, because an application's own reply seldom says more than "status 500". */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { propertiesOf } from "../../../runs/judge/finding-table.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import { clueAt, Weight, type Clue } from "../clues.ts";
import { keysOf } from "../on-the-way/operations.ts";
import type { ToldRun } from "../told-run.ts";
import { mentions } from "./transaction.ts";
import type { Fact, FactOf } from "../fact.ts";

type Run = Pick<ToldRun, "trace" | "databaseConnections">;

interface FailedStatement {
  /** Where the database sent the error. */
  readonly record: StoryRecord;
  readonly fact: FactOf<"statement-failed">;
}

/** Returns the error that a database gave the node of a finding's failed request, while that request was under way. */
export function sqlErrorClues(run: Run & Pick<ToldRun, "operations">, finding: Finding): Clue[] {
  const request = findFailedRequest(run.operations, finding);
  if (request === undefined) return [];
  const { node, invoked, returned } = request;
  const during = listFailedStatements(run).filter(
    ({ fact, record }) => fact.to === node && record.time >= invoked && record.time <= (returned?.time ?? -1),
  );
  // Other requests may have failed meanwhile. Within a transaction, the first error causes the later ones.
  const failed = during.find(({ fact }) => keysOf(request).some((key) => mentions(fact.statement, key))) ?? during[0];
  return clueAt(failed?.record, Weight.ESSENTIAL, failed?.fact);
}

/** Lists the statements that got an error, in the order of their replies. */
export function listFailedStatements({ trace, databaseConnections = [] }: Run): FailedStatement[] {
  const failed = databaseConnections.flatMap(({ client, server, statements }) =>
    statements.flatMap(({ text: statement, sqlState: code, sqlError: error = "", reply }): FailedStatement[] => {
      const record = trace.records[reply?.firstSent ?? -1];
      if (code === undefined || record === undefined) return [];
      return [{ record, fact: { kind: "statement-failed", host: server, to: client, statement, code, error } }];
    }),
  );
  return failed.sort((one, other) => one.record.index - other.record.index);
}

/** A finding about progress names no operation, so the last request that has failed stands for it. */
function findFailedRequest(
  operations: readonly RecordedOperation[],
  { kind, operation = -1, time }: Finding,
): RecordedOperation | undefined {
  const hasFailed = ({ outcome, returned }: RecordedOperation): boolean => outcome !== "ok" && returned !== undefined;
  const named = operations[operation];
  if (named !== undefined) return hasFailed(named) ? named : undefined;
  if (propertiesOf(kind).severity !== "progress") return undefined;
  return operations.findLast((each) => hasFailed(each) && each.invoked <= time);
}

/** Tells a delayed or lost packet as the reply to a statement, if it is one. */
export function describeDisturbedReply(
  { trace, databaseConnections = [] }: Pick<ToldRun, "trace" | "databaseConnections">,
  record: StoryRecord,
): Fact | undefined {
  if (!is(record, "message-delayed", "message-dropped")) return undefined;
  const { from, to = "", number } = record.data;
  const answered = databaseConnections
    .filter(({ client, server }) => server === from && client === to)
    .flatMap(({ statements }) => statements)
    .find(({ reply }) => trace.records[reply?.firstSent ?? -1]?.data.number === number);
  // The whole statement stands in its own row.
  const [statement] = /^\w+/.exec(answered?.text ?? "") ?? [];
  if (statement === undefined) return undefined;
  const delay = is(record, "message-delayed") ? record.data.delay : undefined;
  return { kind: "reply-disturbed", host: from, to, statement, delay };
}

/** The classes of SQLSTATE that concern a single transaction: a constraint, its state, and its rollback. */
const CLASSES_OF_TRANSACTIONS: ReadonlySet<string> = new Set(["23", "25", "40"]);

/**
 * Removes the lines in which a database logs a message that it has also sent as such an error. Under contention there are
 * many, and they say nothing about the other transactions. One that matters is the result of a step or of a statement.
 */
export function omitErrorsOfTransactions(
  run: Pick<ToldRun, "trace" | "databaseConnections">,
  lines: readonly StoryRecord[],
): StoryRecord[] {
  const replies = [
    ...run.trace.records.flatMap((record) => (is(record, "server-replied") ? record.data : [])),
    ...(run.databaseConnections ?? []).flatMap(({ statements }) => statements),
  ];
  const errors = replies.flatMap(({ sqlState = "", sqlError = "" }) =>
    CLASSES_OF_TRANSACTIONS.has(sqlState.slice(0, 2)) && sqlError !== "" ? sqlError : [],
  );
  const distinct = [...new Set(errors)];
  return lines.filter(({ data: { line = "" } }) => !distinct.some((error) => line.includes(error)));
}
