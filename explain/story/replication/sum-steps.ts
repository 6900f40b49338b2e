/** Shows what is recorded about a wrong sum that cannot be put down to one increment, as when nodes exchange only sums. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { explainSum } from "../../../runs/judge/naming/wrong-sum.ts";
import { accessesOf } from "../../../runs/plans/operation-table.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { endOf } from "../clues.ts";
import type { Account } from "./account.ts";
import type { Carriers } from "./carriers.ts";
import type { Cluster } from "./cluster.ts";
import { findDecision } from "./decision.ts";
import { hearingStep, listAwaitedSteps, recordStep } from "./spread-steps.ts";
import { listRoleSteps } from "./turn-steps.ts";
import { joinClauses, phrase, quoteMention } from "./words.ts";

const MAX_OPERATIONS = 10;
/** More messages than this would not fit into a story, and a part of them might mislead. */
const MAX_EXCHANGED = 14;

interface SumAccount {
  readonly account: Account;
  /** The operations to show besides the wrong read, the most important first. */
  readonly operations: readonly RecordedOperation[];
}

/** Returns undefined if the operations on the counter show no contradiction that is simple enough to tell. */
export function showWrongSum(cluster: Cluster, carriers: Carriers, read: RecordedOperation): SumAccount | undefined {
  const own = cluster.run.operations.filter((each) => each.workload === "counter" && each.key === read.key);
  const first = own.find((each) => each.readOnly && explainSum(each, read.key ?? "", own) !== undefined);
  return first === undefined
    ? showEarlierSum(cluster, carriers, own, read)
    : showIncrements(cluster, carriers, own, first);
}

/** Returns the sum that a read has returned, or the amount of an increment; NaN if there is none. */
function amountOf(operation: RecordedOperation): number {
  const { value } = accessesOf(operation).find(({ does }) => does === (operation.readOnly ? "reads" : "adds")) ?? {};
  return typeof value === "number" ? value : Number.NaN;
}

/** Shows the last operations before the first wrong sum, and what the nodes told each other during those increments. */
function showIncrements(
  cluster: Cluster,
  carriers: Carriers,
  own: readonly RecordedOperation[],
  first: RecordedOperation,
): SumAccount | undefined {
  const { run, stores } = cluster;
  const key = first.key ?? "";
  const operations = own.filter(({ invoked }) => invoked <= first.invoked).slice(-MAX_OPERATIONS);
  const increments = operations.filter(({ readOnly }) => !readOnly);
  const [since, end] = [increments[0]?.invoked, endOf(run, first)];
  if (since === undefined || end === undefined) return undefined;
  const until = Math.min(end.time, Math.max(...increments.map(({ completed }) => completed)));
  const during = recordsIn(run, since, until).filter(({ host }) => stores.includes(host));
  const isAboutKey = (arrival: StoryRecord): boolean => {
    const asked = arrivalBehind(run.trace, sendingOf(run, arrival));
    return carriers.namesKey(arrival) || (asked?.data.from === arrival.host && carriers.namesKey(asked));
  };
  const exchanged = during.filter((each) => isHeard(each) && stores.includes(each.data.from) && isAboutKey(each));
  const shown = exchanged.length <= MAX_EXCHANGED ? exchanged : [];
  const restarts = during.filter((each) => is(each, "host-started"));
  const restarted = [...new Set(restarts.map(({ host }) => host))];
  // What a node wrote before its restart tells whether it has forgotten something, or never saved it.
  const writes = during.filter(
    (each) => is(each, "file-written") && carriers.namesKey(each) && restarted.includes(each.host) && shown.length > 0,
  );
  const isMissing = explainSum(first, key, own) === "missing";
  const account: Account = {
    sentences: [
      phrase("sum-unexplained", { key }),
      ...(shown.length > 0 ? [phrase("sum-exchanged", { key })] : []),
      ...(shown.length > 0 && restarted.length > 0 ? [phrase("sum-restarted", { hosts: restarted.join(", ") })] : []),
    ],
    isCause: false,
    clues: [
      ...shown.map((arrival) => hearingStep(cluster, arrival)),
      ...writes.slice(0, MAX_EXCHANGED / 2).map((write) => recordStep(cluster, write, carriers.findLastText(write))),
      ...listRoleSteps(cluster, since, end),
    ],
    spans: [[since, end.time]],
    turns: restarts,
    unexplainedLoss: isMissing ? increments.findLast(({ outcome }) => outcome === "ok") : undefined,
  };
  return { account, operations: operations.toReversed() };
}

/** Shows an earlier read whose sum is too high for a later one, and what each store had written when it was answered. */
function showEarlierSum(
  cluster: Cluster,
  carriers: Carriers,
  own: readonly RecordedOperation[],
  read: RecordedOperation,
): SumAccount | undefined {
  const { run, stores } = cluster;
  if (own.some((each) => !each.readOnly && amountOf(each) < 0)) return undefined;
  const past = own.filter(({ outcome, end }) => outcome === "ok" && end < read.start);
  const listBetween = (earlier: RecordedOperation) => past.filter((each) => !each.readOnly && each.start > earlier.end);
  const leastAfter = (earlier: RecordedOperation): number =>
    listBetween(earlier).reduce((sum, each) => sum + amountOf(each), amountOf(earlier));
  const witness = past.findLast((each) => each.readOnly && leastAfter(each) > amountOf(read));
  const [promise, answer] = [witness, read].map((each) => each && findDecision(cluster, carriers, each));
  if (witness === undefined || promise === undefined || answer === undefined) return undefined;
  const key = read.key ?? "";
  const before = run.trace.records.slice(0, promise.answer.index);
  const writes = stores.flatMap(
    (host) =>
      before.findLast((each) => each.host === host && is(each, "file-written") && carriers.findState(each)) ?? [],
  );
  const clauses = [...new Set(writes.map((write) => carriers.findState(write) ?? ""))].map((text) => {
    const hosts = writes.filter((write) => carriers.findState(write) === text).map(({ host }) => host);
    return phrase("had-last-written", { hosts: hosts.join(", ") }, { message: quoteMention(text) });
  });
  const holders = joinClauses(clauses);
  const sums = {
    key,
    host: promise.host,
    earlier: amountOf(witness),
    least: leastAfter(witness),
    later: amountOf(read),
  };
  const account: Account = {
    sentences: [phrase("sum-went-back", sums), ...(holders ? [phrase("when-summed", sums, { holders })] : [])],
    isCause: holders !== undefined,
    clues: [
      ...[promise, answer].flatMap((decision) => listAwaitedSteps(cluster, decision, [])),
      ...writes.map((write) => recordStep(cluster, write, carriers.findState(write))),
      ...listRoleSteps(cluster, witness.invoked, answer.answer),
    ],
    spans: [[witness.invoked, read.completed]],
    turns: [promise.answer, answer.answer],
  };
  return { account, operations: [witness, ...listBetween(witness).slice(-MAX_OPERATIONS)] };
}
