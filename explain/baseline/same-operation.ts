import { isEvent, eventField } from "../../runs/events.ts";
import { VERIFIER } from "../../runs/plans/machine-names.ts";
import { isRoutineMessage } from "../facts/traffic.ts";
import type { Act } from "./acts.ts";
import { leadingTo } from "./causal-order.ts";
import { sameMoment, type Conduct, type Contrast } from "./contrast.ts";
import { lineOf, textOfLine, type Line } from "./describe-acts.ts";
import { sortOf } from "./find-difference.ts";
import type { Trouble } from "./baseline-run.ts";

/** Two designs that share few steps still get the same operations, so one of those can be followed through both. */

/** The most acts that are shown for each of the two runs. */
const MAX_ACTS = 4;

/**
 * Shows how both runs carry out the operation that a story is about.
 *
 * @param records the steps of the story
 * @returns undefined if there is none, if the baseline's client never gets an answer to it, or if both do the same
 */
export function contrastOfOperation(
  one: readonly Act[],
  twin: readonly Act[],
  records: readonly number[],
): Contrast | undefined {
  const end = one.findLast(({ type, record }) => type !== "state" && record === records.at(-1));
  // A story may end on the node, just before its client hears of the failure.
  const refusal = one.find(
    (act) =>
      end !== undefined &&
      isEvent(act.data, "client-refused") &&
      act.record > end.record &&
      act.data.node === end.host &&
      act.data.key === eventField(end.data, "key"),
  );
  const answers = one.filter((act) => isAnswer(act) && (records.includes(act.record) || act === refusal));
  // If the verifier's read ends the story, it has only found a change missing. Follow that change, the first answer.
  const answer = answers.at(answers.at(-1)?.host === VERIFIER ? 0 : -1);
  if (answer === undefined || answer.host === VERIFIER) return undefined;
  const isAlike = (act: Act): boolean =>
    isAnswer(act) && act.host === answer.host && ["op", "key"].every((name) => act.data[name] === answer.data[name]);
  const counterpart = twin.filter(isAlike)[one.filter(isAlike).indexOf(answer)];
  if (counterpart === undefined) return undefined;
  const [mine, theirs] = [handlingOf(one, answer), handlingOf(twin, counterpart)];
  const sorts = [mine, theirs].map((acts) => acts.map(sortOf).join());
  const [last] = mine.slice(-1);
  if (
    last === undefined ||
    (sorts[0] === sorts[1] && eventField(answer.data, "value") === eventField(counterpart.data, "value"))
  )
    return undefined;
  const conductOf = (acts: readonly Act[], end: Act): Conduct => {
    const { time, record } = acts.at(-1) ?? end;
    return { time, record, after: undefined, lines: [...chosen(acts), end].map((act) => lineOf(act)), next: undefined };
  };
  return {
    host: last.host,
    before: [],
    sides: [conductOf(mine, answer), conductOf(theirs, counterpart)],
    isInStep: false,
  };
}

/**
 * Finds a step of a story that the baseline's node could take too, but has not taken when the operation is answered. The
 * baseline may then pass only because its operation came at a better moment.
 */
export function stepNotReached(
  one: readonly Act[],
  twin: readonly Act[],
  records: readonly number[],
  { host, sides: [own, other] }: Contrast,
): Line | undefined {
  const textOf = (act: Act): string => textOfLine({ ...lineOf(act), values: "" }, "en");
  const missing = one.find((act) => {
    // Skip the answering node, because the contrast already shows what it does differently.
    if (act.type !== "event" || act.host === host || act.record > own.record || !records.includes(act.record))
      return false;
    const isAlike = (each: Act): boolean => each.host === act.host && sortOf(each) === sortOf(act);
    const taken = twin.filter((each) => isAlike(each) && each.record <= other.record);
    // Two modes may number the same step differently, so the baseline must also have taken fewer of its sort.
    const isBehind = taken.length > 0 && taken.length <= one.filter(isAlike).indexOf(act);
    return isBehind && !taken.some((each) => textOf(each) === textOf(act));
  });
  return missing && lineOf(missing);
}

/** How an operation that fails in the baseline ends in each run. */
export interface Results {
  /** Undefined if the client never gets an answer, or never begins the operation. */
  readonly own: Line | undefined;
  readonly twin: Line;
}

/** Finds the answer to an operation of the baseline, and the answer to the same operation of the same client in `one`. */
export function compareResults(
  one: readonly Act[],
  twin: readonly Act[],
  { process, invoked }: NonNullable<Trouble["operation"]>,
): Results | undefined {
  const isOfClient = ({ data }: Act): boolean => eventField(data, "process") === process;
  const call = twin.find((act) => isOfClient(act) && isEvent(act.data, "client-invoked") && act.time === invoked);
  if (call === undefined) return undefined;
  const isAlike = (act: Act): boolean =>
    isOfClient(act) && ["kind", "op", "key"].every((name) => act.data[name] === call.data[name]);
  const counterpart = one.filter(isAlike)[twin.filter(isAlike).indexOf(call)];
  const findAnswer = (acts: readonly Act[], { record }: Act): Act | undefined =>
    acts.find((act) => act.record > record && isOfClient(act) && isAnswer(act));
  const [own, other] = [counterpart && findAnswer(one, counterpart), findAnswer(twin, call)];
  return other && { own: own && lineOf(own), twin: lineOf(other) };
}

function isAnswer({ type, data: { kind } }: Act): boolean {
  return type === "effect" && (kind === "client-answered" || kind === "client-refused");
}

/**
 * Finds a node that stores a change of the story in the baseline, but never in the run under examination, and shows how it
 * gets it.
 *
 * @param records the steps of the story
 */
export function contrastOfChange(
  one: readonly Act[],
  twin: readonly Act[],
  records: readonly number[],
): Contrast | undefined {
  const told = one.filter(({ type, record }) => type !== "state" && records.includes(record));
  const last = told.findLast(isAnswer);
  // This applies only if the story's last answer acknowledges a write. Otherwise, contrastOfOperation says more.
  if (last === undefined || !isEvent(last.data, "client-answered") || last.data.op !== "write") return undefined;
  const stores = ({ data }: Act): boolean =>
    /^key-(stored|replayed)$/.test(data.kind) && ["key", "value"].every((name) => data[name] === last.data[name]);
  const holders = new Set(one.filter(stores).map(({ host }) => host));
  const stored = twin.find(
    (act) => stores(act) && !holders.has(act.host) && told.some(({ host }) => host === act.host),
  );
  if (stored === undefined || holders.size === 0) return undefined;
  const { host } = stored;
  const led = [...leadingTo(twin, [stored.record])].map((at) => twin[at] as Act);
  const messages = led.filter(
    (act) =>
      act.host === host && act.data.kind.startsWith("message-") && act.record < stored.record && !isRoutineMessage(act),
  );
  const time = sameMoment(twin, one, stored.time);
  const record = one.findLast((act) => act.time <= time)?.record ?? 0;
  const lines = [...messages.slice(1 - MAX_ACTS), stored].map((act) => lineOf(act));
  const sides = [
    { time, record, after: undefined, lines: [], next: undefined },
    { time: stored.time, record: stored.record, after: undefined, lines, next: undefined },
  ] as const;
  return { host, before: [], sides, isInStep: false };
}

/** Returns what led to an answer on the node that gave it, since the client asked. */
function handlingOf(acts: readonly Act[], answer: Act): Act[] {
  const { host, data, time } = answer;
  const asked = acts.findLast(
    (act) => act.host === host && isEvent(act.data, "client-invoked") && act.record < answer.record,
  );
  const isDuring = (act: Act): boolean =>
    act.host === eventField(data, "node") && act.time >= (asked?.time ?? time) && act.type !== "state";
  const steps = leadingTo(acts, [answer.record]);
  const led = acts.filter(
    (act, at) =>
      steps.has(at) || (isEvent(act.data, "message-delivered") && act.data.from === host && act.time <= time),
  );
  // One step may answer several clients.
  const isOfOthers = ({ data: { key } }: Act): boolean => key !== undefined && key !== eventField(data, "key");
  return led.filter((act) => isDuring(act) && !isRoutineMessage(act) && !isOfOthers(act));
}

/** Prefers what the node has traced to its messages, and later acts to earlier ones. */
function chosen(acts: readonly Act[]): Act[] {
  const told = acts.slice(0, -1);
  const ranked = [...told.filter(({ type }) => type !== "event"), ...told.filter(({ type }) => type === "event")];
  const kept = ranked.slice(-MAX_ACTS);
  return told.filter((act) => kept.includes(act));
}
