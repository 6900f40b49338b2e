/** Reads who took over, on whose answers, and who answered after its lead had ended. */
import { contentText } from "../../contents/content-text.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { isHeard, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { findStepDown, findSuccessor, reignAt, type Reign } from "../../facts/reigns.ts";
import type { Change } from "../fact.ts";
import type { ToldRun } from "../told-run.ts";
import type { Deposed, Lead, TookOver } from "./facts.ts";
import type { Answer } from "./holdings.ts";

export function leadOf({ epoch, begin }: Reign): Lead {
  return { kind: "lead", epoch, isTerm: "term" in begin.data };
}

/** @param lacks the story's change, if the new leader does not have it */
export function takeoverOf(reigns: readonly Reign[], reign: Reign, lacks?: Change): TookOver {
  const { host, epoch, begin } = reign;
  const former = reigns.filter((each) => each.host === host && each.begin.index < begin.index);
  const isAgain = former.some((each) => each.end === begin || (epoch !== undefined && each.epoch === epoch));
  return { kind: "took-over", host, leader: leadOf(reign), isAgain, lacks, rivals: [] };
}

/** Returns the arrival after which a node took over, and those of its kind since the node has asked for that one. */
export function listSupport(run: ToldRun, { host, begin }: Reign): StoryRecord[] {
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

/** Whether an answer says yes or no; undefined if it has no truth value, or both. */
export function readVote(run: ToldRun, answer: StoryRecord): boolean | undefined {
  if (answer.data.outcome === "refused") return false;
  const text = contentText(run.contentOf(answer)?.body ?? null);
  const [yes, no] = [/\btrue\b/.test(text), /\bfalse\b/.test(text)];
  return yes === no ? undefined : yes;
}

/** Returns undefined unless a node answered as a replaced leader, or after it had given up the lead in which it was asked. */
export function findDeposed(reigns: readonly Reign[], given: Answer, act: Deposed["act"]): Deposed | undefined {
  const { host, request, answer } = given;
  const [former, reign] = [reignAt(reigns, host, request), reignAt(reigns, host, answer)];
  const [successor, deposed] = [findSuccessor(reigns, given), { kind: "deposed", host, act } as const];
  if (reign !== undefined && successor !== undefined) {
    const replaced = { successor: successor.host, next: leadOf(successor), age: answer.time - successor.begin.time };
    return { ...deposed, how: "as-replaced", leader: leadOf(reign), ...replaced };
  }
  if (former === undefined || former === reign) return undefined;
  const [leader, stepDown] = [leadOf(former), findStepDown(former)];
  if (reign !== undefined) return { ...deposed, how: "in-later-lead", leader, next: leadOf(reign) };
  return stepDown && { ...deposed, how: "after-stepping-down", leader, age: answer.time - stepDown.time };
}
