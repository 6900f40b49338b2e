/** Chooses the change whose replication explains a finding. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { explainSum } from "../../../runs/judge/naming/wrong-sum.ts";
import type { Finding } from "../../../runs/scenario.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { writtenBy } from "../../facts/observations.ts";
import { quoteReply } from "../answering-node.ts";
import { endOf, Weight, type Trail } from "../clues.ts";
import { listOrigins, valueReadBy } from "../trails/old-read.ts";
import { operationClue } from "../steps/value-clues.ts";
import type { Account } from "./account.ts";
import { Carriers } from "./carriers.ts";
import type { Cluster } from "./cluster.ts";
import { findDecision, type Decision } from "./decision.ts";
import { Holdings, isLacked } from "./holdings.ts";
import { explainMiss } from "./missed-change.ts";
import { showWrongSum } from "./sum-steps.ts";
import { explainRefusal, explainRepetition, findRepetition } from "./surplus-change.ts";
import { addTwoLeaders, explainTwoLeaders } from "./two-leaders.ts";

/** Following a change reads the whole trace, so of a counter only the latest increments before the read are followed. */
const MAX_SUSPECTS = 60;

/** A read whose answer is wrong. */
interface WrongRead {
  readonly cluster: Cluster;
  readonly carriers: Carriers;
  readonly read: RecordedOperation;
  readonly answer: Decision;
  readonly end: StoryRecord;
}

/**
 * Returns undefined if the finding is about no single change and no epoch.
 *
 * @param trail what the history alone says about the finding
 */
export function findAccount(cluster: Cluster, finding: Finding, { seen, why }: Trail): Account | undefined {
  const { run } = cluster;
  const { id, params } = finding.message;
  if (id === "invariant-two-primaries")
    return explainTwoLeaders(cluster, [params["other"], params["host"]], params["epoch"]);
  const { operation, answerRecord, witnessRecord } = (seen ?? why)?.params ?? {};
  const answeredAt = (index: unknown) =>
    run.operations.find(
      (each) => each.returned?.time === run.trace.records[Number(index)]?.time && endOf(run, each)?.index === index,
    );
  const named = run.operations[finding.operation ?? -1];
  const read = answerRecord === undefined ? named : answeredAt(answerRecord);
  const isSum = read?.workload === "counter";
  const related = finding.kind === "lost-write" && !isSum ? finding.related?.[0] : undefined;
  const change = run.operations[Number(operation ?? related)] ?? (read && findRefusedOrigin(run.operations, read));
  const key = change?.key ?? read?.key;
  const end = read && endOf(run, read);
  if (read === undefined || end === undefined || key === undefined || read.op === "txn") return undefined;
  const carriers = new Carriers(cluster, key);
  const answer = findDecision(cluster, carriers, read);
  if (answer === undefined) return undefined;
  const wrong = { cluster, carriers, read, answer, end };
  if (isSum) return explainWrongSum(wrong, key) ?? showSum(wrong);
  if (change === undefined || change.readOnly) return undefined;
  return explainChange(
    wrong,
    new Holdings(cluster, carriers, change),
    witnessRecord === undefined ? undefined : answeredAt(witnessRecord),
  );
}

/** Returns the change that was reported as failed, if no other one can have written the value of a read. */
function findRefusedOrigin(
  operations: readonly RecordedOperation[],
  read: RecordedOperation,
): RecordedOperation | undefined {
  const value = valueReadBy(read);
  const [origin, rival] = operations.filter(
    (each) =>
      value !== undefined && each.key === read.key && each.invoked <= read.completed && writtenBy(each) === value,
  );
  return origin?.outcome === "fail" && rival === undefined ? origin : undefined;
}

/** @param witness an earlier read that has returned the change */
function explainChange(wrong: WrongRead, holdings: Holdings, witness?: RecordedOperation): Account | undefined {
  const { cluster, carriers, read, answer, end } = wrong;
  const { change } = holdings;
  const promise = findDecision(cluster, carriers, witness ?? change);
  if (promise === undefined) return undefined;
  if (change.outcome === "fail" && witness === undefined)
    return withOperations(wrong, explainRefusal(cluster, holdings, promise, end), [change]);
  const account = explainMiss({ cluster, holdings, promise, isAcknowledged: witness === undefined, read, answer });
  const origin = listOrigins(cluster.run.operations, read).slice(-1);
  return withOperations(wrong, account, [change, witness ?? [], origin].flat());
}

function explainWrongSum(wrong: WrongRead, key: string): Account | undefined {
  const { cluster, carriers, read, answer } = wrong;
  const { operations } = cluster.run;
  const cause = explainSum(read, key, operations);
  // An increment that began after the first read with such a sum cannot be its reason.
  const first = operations.find(
    (each) => each.key === key && each.readOnly && explainSum(each, key, operations) === cause,
  );
  const until = cause === "missing" ? read.completed : (first ?? read).completed;
  const follow = (isSuspect: (change: RecordedOperation) => boolean): Holdings[] =>
    operations
      .filter((each) => each.workload === "counter" && each.key === key && !each.readOnly && each.invoked < until)
      .filter(isSuspect)
      .slice(-MAX_SUSPECTS)
      .map((change) => new Holdings(cluster, carriers, change));
  if (cause === "missing") {
    // A later increment may travel as a sum that includes the earlier ones, so only the last absence is certain.
    const acknowledged = follow(({ outcome, completed }) => outcome === "ok" && completed <= read.invoked);
    const findLacked = (decision: Decision | undefined): Holdings | undefined =>
      decision &&
      acknowledged.findLast(
        (each) => each.change.completed <= decision.request.time && isLacked(each.at(decision.host, decision.answer)),
      );
    // The longer ago the loss, the likelier is a message since then that cannot be read, such as a snapshot.
    const missed =
      findLacked(answer) ??
      findLacked(first && findDecision(cluster, carriers, first)) ??
      (acknowledged.length === 1 ? acknowledged[0] : undefined);
    return missed && explainChange(wrong, missed);
  }
  if (cause === undefined) return undefined;
  const repetition =
    cause === "refused-but-stored"
      ? undefined
      : findRepetition(
          cluster,
          follow(({ outcome }) => outcome !== "fail"),
        );
  if (repetition !== undefined)
    return withOperations(wrong, explainRepetition(cluster, repetition, answer.host), [repetition.holdings.change]);
  const refused = follow(({ outcome }) => outcome === "fail").find((each) =>
    cluster.stores.some((host) => each.listCopies(host).length > 0),
  );
  return refused && explainChange(wrong, refused);
}

function showSum(wrong: WrongRead): Account | undefined {
  const { account, operations = [] } = showWrongSum(wrong.cluster, wrong.carriers, wrong.read) ?? {};
  return (
    account &&
    withOperations(
      wrong,
      account,
      operations.filter((each) => each !== wrong.read),
    )
  );
}

function withOperations({ cluster, read }: WrongRead, account: Account, others: readonly RecordedOperation[]): Account {
  const { run } = cluster;
  const clues = [read, ...others].flatMap((operation, at) =>
    operationClue(run, operation, at < 3 ? Weight.FIRST : Weight.IMPORTANT).map((clue) => ({
      ...quoteReply(run, clue),
      wrong: at === 0,
    })),
  );
  return addTwoLeaders(cluster, { ...account, clues: [...clues, ...account.clues] });
}
