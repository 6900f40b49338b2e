/** Reads from the trace which node became leader, on which votes or replies, and whether a deposed leader still answered a client. */
import { contentText } from "../../contents/content-text.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { findStepDown, findSuccessor, leadershipAt, type Leadership } from "../../facts/leaderships.ts";
import { contentAt } from "../arrival.ts";
import type { Change, FactOf } from "../fact.ts";
import type { ToldRun } from "../told-run.ts";
import type { Deposed, Lead, TookOver } from "./facts.ts";
import type { Answer } from "./holdings.ts";

export function leadOf({ epoch, begin }: Leadership): Lead {
  return { kind: "lead", epoch, isTerm: "term" in begin.data, isPrimary: is(begin, "epoch-began") };
}

/** @param lacks the story's change, if the new leader does not have it */
export function takeoverOf(leaderships: readonly Leadership[], leadership: Leadership, lacks?: Change): TookOver {
  const { host, epoch, begin } = leadership;
  const former = leaderships.filter((each) => each.host === host && each.begin.index < begin.index);
  const isAgain = former.some((each) => each.end === begin || (epoch !== undefined && each.epoch === epoch));
  return { kind: "took-over", host, leader: leadOf(leadership), isAgain, lacks, rivals: [] };
}

/** Returns the arrival after which a node took over, and those of its kind since the node has asked for that one. */
export function listSupport(run: ToldRun, { host, begin }: Leadership): StoryRecord[] {
  const trigger = arrivalBehind(run.trace, begin);
  if (trigger === undefined || run.machines.clients.includes(String(trigger.data.from))) return [];
  const request = arrivalBehind(run.trace, sendingOf(run, trigger));
  const since = request?.data.from === host ? sendingOf(run, request) : trigger;
  const isAlike = (each: StoryRecord): boolean =>
    each.host === host && isHeard(each) && each.data.name === trigger.data.name;
  return run.trace.records
    .slice(since.index, trigger.index + 1)
    .filter((each) => isAlike(each) && readVote(run, each) !== false);
}

/** Returns undefined unless the answer upon which a node took over was sent before its last request of that type. */
export function findOutdatedAnswer(run: ToldRun, { host, begin }: Leadership): FactOf<"outdated-answer"> | undefined {
  const trigger = arrivalBehind(run.trace, begin);
  // Only a vote is bound to one request. A late reply to a heartbeat may rightly appoint a leader.
  if (trigger === undefined || readVote(run, trigger) !== true) return undefined;
  const sent = sendingOf(run, trigger);
  const request = arrivalBehind(run.trace, sent);
  if (request?.data.from !== host || request.data.name === undefined) return undefined;
  const own = run.trace.records.slice(sent.index, begin.index).filter((each) => each.host === host);
  const textOf = (record: StoryRecord): string => contentText(run.contentOf(record)?.body ?? null);
  const latest = own
    .filter((each) => is(each, "message-sent") && each.index < trigger.index && sendingOf(run, each) === each)
    .findLast(({ data }) => data.name === request.data.name && data.to === sent.host);
  // A node may repeat its request, and may read a newer answer together with the old one.
  if (latest === undefined || textOf(latest) === textOf(request)) return undefined;
  const isNewer = (each: StoryRecord): boolean =>
    each.index > trigger.index && isHeard(each) && each.data.name === trigger.data.name;
  if (own.some(isNewer)) return undefined;
  const evidence = [trigger.index, latest.index];
  const contents = { asked: contentAt(run, request), latest: contentAt(run, latest) };
  return { kind: "outdated-answer", host, from: sent.host, ...contents, evidence };
}

/** Whether an answer says yes or no; undefined if it has no truth value, or both. */
export function readVote(run: ToldRun, answer: StoryRecord): boolean | undefined {
  if (answer.data.outcome === "refused") return false;
  const text = contentText(run.contentOf(answer)?.body ?? null);
  const [yes, no] = [/\btrue\b/.test(text), /\bfalse\b/.test(text)];
  return yes === no ? undefined : yes;
}

/** Returns undefined unless a node answered as a replaced leader, or after it had given up the lead in which it was asked. */
export function findDeposed(
  leaderships: readonly Leadership[],
  given: Answer,
  act: Deposed["act"],
): Deposed | undefined {
  const { host, request, answer } = given;
  const [former, leadership] = [leadershipAt(leaderships, host, request), leadershipAt(leaderships, host, answer)];
  const [successor, deposed] = [findSuccessor(leaderships, given), { kind: "deposed", host, act } as const];
  if (leadership !== undefined && successor !== undefined) {
    const replaced = { successor: successor.host, next: leadOf(successor), age: answer.time - successor.begin.time };
    return { ...deposed, how: "as-replaced", leader: leadOf(leadership), ...replaced };
  }
  if (former === undefined || former === leadership) return undefined;
  const [leader, stepDown] = [leadOf(former), findStepDown(former)];
  if (leadership !== undefined) return { ...deposed, how: "in-later-lead", leader, next: leadOf(leadership) };
  return stepDown && { ...deposed, how: "after-stepping-down", leader, age: answer.time - stepDown.time };
}
