/** Finds the server that decided the answer to an operation, and the messages that it waited for, such as its followers' replies. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { exchangeBehind, sendingOf } from "../../facts/exchanges.ts";
import { leadershipAt } from "../../facts/leaderships.ts";
import { endOf } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import type { Carriers } from "./carriers.ts";
import type { Cluster } from "./cluster.ts";
import type { Answer } from "../missed/holdings.ts";
import { findAnswer } from "../missed/answers.ts";

export interface Decision extends Answer {
  /** The arrivals from other nodes that answer its messages about the operation, and the one that set off its answer. */
  readonly awaited: readonly StoryRecord[];
  /** Whether the answer cannot depend on anything that another node has sent since the request. */
  readonly isAlone: boolean;
}

/** Returns undefined if no store has answered. */
export function findDecision(cluster: Cluster, carriers: Carriers, operation: RecordedOperation): Decision | undefined {
  const { run, stores, leaderships } = cluster;
  const exchange = exchangeBehind(run, endOf(run, operation));
  if (exchange === undefined || !stores.includes(exchange.node)) return undefined;
  const leads = (record: StoryRecord): boolean => leadershipAt(leaderships, record.host, record) !== undefined;
  const isRequest = (each: StoryRecord): boolean =>
    stores.includes(each.host) && (operation.readOnly ? carriers.namesKey(each) : carriers.carries(each, operation));
  return describeWait(cluster, carriers, findAnswer(run, exchange, leads, isRequest));
}

function describeWait({ run }: Cluster, carriers: Carriers, given: Answer): Decision {
  const { host, request, answer } = given;
  const trigger = arrivalBehind(run.trace, answer);
  const heard = run.trace.records
    .slice(request.index + 1, answer.index)
    .filter((each) => each.host === host && isHeard(each) && run.machines.nodes.includes(each.data.from));
  const answers = (arrival: StoryRecord, cause: StoryRecord | undefined): boolean => {
    const asked = arrivalBehind(run.trace, sendingOf(run, arrival));
    return (
      cause !== undefined &&
      asked?.data.from === host &&
      arrivalBehind(run.trace, sendingOf(run, asked)) === cause &&
      carriers.namesKey(asked)
    );
  };
  // If a node's own disk is the last to finish a round, the trigger has only begun that round, and its replies decide.
  const asksAgain = (each: StoryRecord): boolean =>
    each.host === host &&
    is(each, "message-sent") &&
    run.machines.nodes.includes(each.data.to) &&
    carriers.namesKey(each);
  const hasBegunRound =
    trigger !== undefined && run.trace.records.slice(trigger.index, heard.at(-1)?.index ?? 0).some(asksAgain);
  const last = heard.filter((each) =>
    hasBegunRound ? answers(each, trigger) : each === trigger && !isInBatch(run, each),
  );
  const awaited = heard.filter((each) => last.includes(each) || answers(each, request));
  const isEarlier = (arrival: StoryRecord): boolean => sendingOf(run, arrival).index < request.index;
  const isAlone = heard.length === 0 || (trigger === request && heard.every(isEarlier));
  return { ...given, awaited, isAlone };
}

/** A server reads the messages that arrive together at once, so nothing tells to which of them it has reacted. */
export function isInBatch(run: ToldRun, arrival: StoryRecord): boolean {
  const { host, time, data } = arrival;
  return recordsIn(run, time, time).some(
    (each) => each !== arrival && each.host === host && isHeard(each) && each.data.from === data.from,
  );
}
