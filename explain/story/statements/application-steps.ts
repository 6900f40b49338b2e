/** Makes story steps from an application's SQL: which connection changed a key, which standby lagged, and which connections hung. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { isHeard, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { isCrash } from "../../facts/outages.ts";
import { stepAt, Weight, type Clue, type CausalChain } from "../clues.ts";
import { groupRecords } from "../on-the-way/occurrence.ts";
import type { ToldRun } from "../told-run.ts";
import { listSentTransactions } from "./operation-statements.ts";
import {
  hasEffect,
  hasWritten,
  isBeginning,
  isEnding,
  isWrite,
  mentions,
  spanOf,
  type Statement,
  type Transaction,
} from "./transaction.ts";

const MAX_CHANGES = 3;

/** Returns what the nodes that clients ask have sent to databases until a record. */
function listOfApplication(run: ToldRun, until: StoryRecord): Transaction[] {
  const isOfApplication = ({ connection }: Transaction) => run.askedNodes?.includes(connection?.client ?? "");
  return listSentTransactions(run).filter((each) => isOfApplication(each) && spanOf(each)[0].index <= until.index);
}

/** A worker's statement may name no key, but return the row that it has changed. */
function isAbout({ text, result = "" }: Statement, key: string): boolean {
  return mentions(text, key) || mentions(result, key);
}

function describeStatement({ connection }: Transaction, { text, result, undelivered }: Statement) {
  return { ...connection, statement: text, returned: result, isReplyLost: undelivered === "reply" };
}

/** A worker may know its job only by a serial number, so its last change before a crash need not mention any key. */
function listLastChanges(run: ToldRun, all: readonly Transaction[]): Statement[] {
  return run.trace.records.filter(isCrash).flatMap(({ host, index }) => {
    const own = all.filter(({ connection }) => connection?.client === host).flatMap(({ statements }) => statements);
    const sent = own.filter((each) => isWrite(each) && hasEffect(each) && sendingOf(run, each.start).index < index);
    return sent.sort((one, other) => one.start.index - other.start.index).slice(-1);
  });
}

/** Returns the changes of a key that came nearest to the faults, or else last, each with the end of its transaction. */
export function listChangeSteps(run: ToldRun, key: string, at: StoryRecord, faultTimes: readonly number[]): Clue[] {
  const times = faultTimes.length > 0 ? faultTimes : [at.time];
  const distanceOf = ({ record }: Clue): number => Math.min(...times.map((time) => Math.abs(time - record.time)));
  const all = listOfApplication(run, at);
  const lasts = listLastChanges(run, all);
  const steps = all.flatMap((transaction) => {
    const { statements } = transaction;
    const how = !statements.some(isBeginning) ? "alone" : hasWritten(transaction) ? "committed" : "uncommitted";
    return statements
      .filter((each) => isWrite(each) && hasEffect(each) && each.end !== undefined)
      .filter((each) => isAbout(each, key) || lasts.includes(each))
      .map((each) =>
        stepAt(each.start, Weight.ESSENTIAL, { kind: "statement", how, ...describeStatement(transaction, each) }),
      );
  });
  return steps.sort((one, other) => distanceOf(one) - distanceOf(other)).slice(0, MAX_CHANGES);
}

/** Tells a read that a standby has answered after the application had changed its key on another server. */
export function followStandby(
  run: ToldRun,
  { key = "", invoked }: RecordedOperation,
  at: StoryRecord,
): CausalChain | undefined {
  const all = listOfApplication(run, at).filter(({ statements }) => statements.some((each) => isAbout(each, key)));
  const changes = all.filter((each) => hasWritten(each) && spanOf(each)[1].time <= invoked);
  const primary = changes.at(-1)?.connection?.server;
  const read = all.findLast(
    (each) => spanOf(each)[0].time >= invoked && !hasWritten(each) && each.connection?.server !== primary,
  );
  const [standby, statement] = [read?.connection?.server, read?.statements.find((each) => isAbout(each, key))];
  if (primary === undefined || read === undefined || standby === undefined || statement === undefined) return undefined;
  const stream = run.trace.records.filter(
    (each) => each.host === standby && isHeard(each) && each.data.from === primary,
  );
  const follows = run.trace.records.some(({ host, data }) => host === standby && data.to === primary);
  if (!follows || all.some((each) => hasWritten(each) && each.connection?.server === standby)) return undefined;
  const heard = stream.findLast(({ index }) => index < spanOf(read)[1].index);
  const lastSent = heard === undefined ? -1 : sendingOf(run, heard).index;
  // Nothing that the primary sent before it got a commit can contain that commit.
  const missed = changes.find(({ statements }) => (statements.at(-1) as Statement).start.index > lastSent);
  const change = (missed ?? changes.at(-1)) as Transaction;
  const params = { standby, primary, key, age: statement.start.time - spanOf(change)[1].time };
  const clues = [
    stepAt(statement.start, Weight.FIRST, {
      kind: "statement",
      how: "to-standby",
      ...describeStatement(read, statement),
    }),
  ];
  return missed === undefined
    ? { clues, why: undefined, facts: [{ kind: "standby-asked", ...params }] }
    : { clues, why: { kind: "why-standby-lagged", ...params }, cause: { kind: "standby-lagged" } };
}

/** Tells the connections that were left in the middle of a statement or a transaction, and the last statement of all. */
export function listConnectionSteps(run: ToldRun, at: StoryRecord): Clue[] {
  const all = listOfApplication(run, at);
  const lasts = [...new Map(all.map((each) => [each.connection?.number, each])).values()];
  const stuck = lasts.flatMap((transaction) => {
    const last = transaction.statements.at(-1) as Statement;
    const isUnanswered = last.end === undefined || last.undelivered !== undefined;
    const isOpen = transaction.statements.some(isBeginning) && !isEnding(last);
    return isUnanswered || isOpen
      ? { last, transaction, fate: isUnanswered ? ("unanswered" as const) : ("open" as const) }
      : [];
  });
  const groups = groupRecords(stuck, ({ last, fate }) => `${fate} ${last.text.split(" ", 1).join()}`);
  const steps = groups
    .sort((one, other) => other.length - one.length)
    .flatMap((group) =>
      group.slice(-1).map(({ last, transaction, fate }) => {
        const params = { ...describeStatement(transaction, last), count: group.length, all: lasts.length };
        return stepAt(last.start, Weight.FIRST, { kind: "connections-stuck", how: fate, ...params });
      }),
    );
  const silences = all.slice(-1).flatMap((transaction) => {
    const [, end] = spanOf(transaction);
    const isAsked = run.operations.filter(({ invoked }) => invoked > end.time && invoked < at.time).length > 1;
    const params = { client: transaction.connection?.client, lasted: at.time - end.time };
    return isAsked ? stepAt(end, Weight.FIRST, { kind: "connections-silent", ...params }) : [];
  });
  return [...steps.slice(0, 2), ...silences];
}
