/** Finds the node that decided the answer to an operation. Example: a follower forwards a read, so the leader decides the answer. */
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { isHeard, type StoryRecord } from "../../facts/events.ts";
import { sendingOf, type Exchange } from "../../facts/exchanges.ts";
import { findNodeOf } from "../answering-node.ts";
import type { ToldRun } from "../told-run.ts";
import type { Answer } from "./holdings.ts";

/**
 * @param leads whether a node leads at a record of its own
 * @param isRequest whether a message passes the operation on
 */
export function findAnswer(
  run: ToldRun,
  { node, arrival, reply, end }: Exchange,
  leads: (record: StoryRecord) => boolean,
  isRequest: (arrival: StoryRecord) => boolean,
): Answer {
  const own = { host: node, request: arrival, answer: reply, reply };
  const trigger = arrivalBehind(run.trace, reply);
  if (trigger === undefined || leads(arrival) || leads(reply)) return own;
  const answer = sendingOf(run, trigger);
  const { host } = answer;
  if (findNodeOf(run, end) !== host && !leads(answer)) return own;
  const request = run.trace.records
    .slice(arrival.index, answer.index)
    .find((each) => each.host === host && isHeard(each) && each.data.from === node && isRequest(each));
  return request === undefined ? own : { host, request, answer, reply };
}
