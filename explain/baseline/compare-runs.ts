import { isDecision } from "../../host/trace.ts";
import { isEvent, eventField } from "../../runs/events.ts";
import { isDown } from "../facts/outages.ts";
import { MAX_RARE } from "../facts/routine-decisions.ts";
import type { Act } from "./acts.ts";
import { align } from "./align.ts";
import { futureOf, leadingTo, pastOf } from "./causal-order.ts";
import { contrastAt, sameMoment, type Conduct, type Contrast } from "./contrast.ts";
import { lineOf, type Line } from "./describe-acts.ts";
import {
  actAt,
  findDifferences,
  findParting,
  habitOf,
  otherValueAt,
  sortOf,
  timeOf,
  type ActPosition,
  type Basis,
  type FoundDifference,
  type Runs,
} from "./find-difference.ts";
import { contrastOfChange, contrastOfOperation, stepNotReached } from "./same-operation.ts";

/** Where the run under examination goes wrong. */
export interface Violation {
  readonly time: number;
  /** The machines whose state or answer shows it. */
  readonly hosts: readonly string[];
  /** The records of the steps of its story. */
  readonly steps?: readonly number[] | undefined;
}

export interface Difference extends Contrast {
  /**
   * If the runs share few steps, this is how each carries out the "same-operation", or what becomes of the
   * "same-change".
   */
  readonly basis: Basis | "same-operation" | "same-change";
  /**
   * False if earlier differences were passed over, because they may be due to timing or cannot have led to the
   * violation.
   */
  readonly isEarliest: boolean;
  /** Whether later steps and messages lead from it to the violation. */
  readonly isInPast: boolean;
}

/** How a run differs from its baseline: the same plan on other code. */
export interface BaselineComparison {
  /** The first decision or state that differs; undefined if the runs differ in time alone, or not at all. */
  readonly first: Difference | undefined;
  /** Another decision that leads directly to a step of the story, and that the baseline takes with another result. */
  readonly decision: Contrast | undefined;
  /** With the basis "same-operation": a step of the story that the baseline has not taken when it answers. */
  readonly unreached: Line | undefined;
  /**
   * Where the runs part, if that is before `first`: in a time, a size, a setting, or on a machine that does not matter.
   */
  readonly parting: Contrast | undefined;
  /** The first event before `first` that has no counterpart because the other run never traces one like it. */
  readonly unshared: (Line & { readonly side: 0 | 1 }) | undefined;
  /** The last kernel event before the runs part; undefined if they never do. */
  readonly lastCommonStep: number | undefined;
  /**
   * Steps of the run under examination that `first` can have influenced, and that can have influenced the violation.
   */
  readonly after: readonly (Line & { readonly isRepeat: boolean })[];
}

/**
 * Finds the first decision or state in which two runs of one plan differ.
 *
 * @param story the records of the steps of a story. Give it if the two designs differ in much, as modes do: then
 *   differences that lead directly to these steps are preferred
 */
// oxlint-disable-next-line complexity
export function compareRuns(
  one: readonly Act[],
  baseline: readonly Act[],
  violation: Violation | undefined,
  story: readonly number[] = [],
): BaselineComparison {
  const runs = align(one, baseline);
  const parting = findParting(runs);
  // Include all machines that act at the time of the violation: a finding may name a node although the operator acted.
  const active = one.flatMap(({ host, time }) => (time === violation?.time ? host : []));
  const past = violation && pastOf(one, [...violation.hosts, ...active], violation.time);
  const isInPast = (place: ActPosition): boolean => timeOf(runs, place) <= (past?.get(actAt(runs, place).host) ?? -1);
  const all = findDifferences(runs, parting);
  const told = leadingTo(one, story);
  const habits = new Set([...told].map((at) => habitOf(one, one[at] as Act)));
  const wishes: ((found: FoundDifference) => boolean)[] = [
    (found) => timeOf(runs, found) <= (violation?.time ?? Infinity),
    isInPast,
    (found) => found.side === 0 && habits.has(habitOf(one, actAt(runs, found))),
    ({ basis }) => basis !== "none",
  ];
  // A duration that differs is often harmless. It comes last, so it wins only if it meets `wishes` best.
  const value = story.length === 0 && violation !== undefined ? otherValueAt(runs, parting) : undefined;
  const candidates = value === undefined ? all : [...all, value];
  const best = wishes.reduce((left, wish) => (left.some(wish) ? left.filter(wish) : left), candidates);
  const found = (story.length === 0 ? skipStartUp(runs, best, violation?.steps ?? []) : undefined) ?? best[0];
  const isSolid = found?.basis === "same-run" && habits.has(habitOf(runs[found.side].acts, actAt(runs, found)));
  const change = isSolid ? undefined : contrastOfChange(one, baseline, story);
  const operation = isSolid ? undefined : (change ?? contrastOfOperation(one, baseline, story));
  const contrast = operation ?? (found && contrastAt(runs, found, found.basis === "same-run"));
  const until =
    found === undefined || operation !== undefined ? (contrast?.sides[0].time ?? Infinity) : actAt(runs, found).time;
  const first: Difference | undefined =
    operation === undefined
      ? found &&
        contrast && {
          ...contrast,
          basis: found.basis,
          isEarliest: found === all[0] || found === value,
          isInPast: isInPast(found),
        }
      : {
          ...operation,
          basis: change === undefined ? "same-operation" : "same-change",
          isEarliest: false,
          isInPast: until <= (past?.get(operation.host) ?? -1),
        };
  // Runs that are compared by one operation differ from their start, so the point where they part is not shown.
  const isEarlier = operation === undefined && parting !== undefined && actAt(runs, parting).time < until;
  const repeated = found?.side === 0 ? actAt(runs, found) : undefined;
  const decision = contrastOfDecision(one, baseline, story);
  const isShown = first?.sides[0].lines.some(({ record }) => record === decision?.sides[0].record) === true;
  return {
    first,
    decision: isShown ? undefined : decision,
    unreached: first?.basis === "same-operation" ? stepNotReached(one, baseline, story, first) : undefined,
    parting: isEarlier ? contrastAt(runs, parting, true) : undefined,
    unshared: story.length > 0 ? undefined : firstUnshared(runs, until),
    lastCommonStep: parting && actAt(runs, parting).step - 1,
    after:
      first === undefined || past === undefined || operation !== undefined
        ? []
        : stepsAfter(runs, first, past, repeated),
  };
}

/**
 * What differs before the first request lies in the past of every violation, however harmless it is. If the first
 * difference is that early, this finds one that leads directly to a step of the story.
 */
function skipStartUp(
  runs: Runs,
  differences: readonly FoundDifference[],
  steps: readonly number[],
): FoundDifference | undefined {
  const { acts } = runs[0];
  const firstRequest = acts.find(({ data }) => isEvent(data, "client-invoked"))?.time ?? 0;
  if (differences[0] === undefined || timeOf(runs, differences[0]) >= firstRequest) return undefined;
  const leading = leadingTo(acts, steps);
  return differences.find((found) =>
    leading.has(found.side === 0 ? found.at : (runs[1].match[actAt(runs, found).parent] ?? -1)),
  );
}

function firstUnshared(runs: Runs, until: number): BaselineComparison["unshared"] {
  const firsts = ([0, 1] as const).flatMap((side) => {
    const { acts, exact } = runs[side];
    const act = acts.find(({ type, time }, at) => type === "event" && exact[at] === undefined && time < until);
    return act === undefined ? [] : { ...lineOf(act), side };
  });
  return firsts.sort((a, b) => a.time - b.time)[0];
}

/** Chooses the next things that never happen in the baseline, the last repetition of the difference, and the last crash. */
function stepsAfter(
  runs: Runs,
  { host, sides: [side] }: Contrast,
  past: ReadonlyMap<string, number>,
  repeated: Act | undefined,
): BaselineComparison["after"] {
  const { acts, exact } = runs[0];
  const shownUntil = side.lines.at(-1)?.time ?? side.time;
  const future = futureOf(acts, host, side.time);
  const between = [...acts.entries()].filter(
    ([, each]) =>
      each.time > shownUntil &&
      each.time >= (future.get(each.host) ?? Infinity) &&
      each.time <= (past.get(each.host) ?? -1),
  );
  const habit = repeated?.type === "state" || repeated === undefined ? undefined : habitOf(acts, repeated);
  const isOwnHabit = habit !== undefined && !runs[1].acts.some((each) => habitOf(runs[1].acts, each) === habit);
  const repeat = isOwnHabit ? between.findLast(([, each]) => habitOf(acts, each) === habit) : undefined;
  const done = new Set(runs[1].acts.map((each, at) => `${each.host} ${runs[1].exact[at]}`));
  const usual = new Set(runs[1].acts.map(sortOf));
  const own = between.filter(
    ([at, each]) =>
      (each.type === "event" ||
        (each.type === "effect" && !/^(message-sent|file-synced|client-invoked)$/.test(each.data.kind))) &&
      exact[at] !== undefined &&
      !done.has(`${each.host} ${exact[at]}`),
  );
  const unusual = own.find(([, each]) => !usual.has(sortOf(each)));
  const down = between.findLast(([, each]) => isDown(each));
  return [...new Set([own[0], unusual, repeat, down])]
    .flatMap((each) => (each === undefined ? [] : { ...lineOf(each[1]), isRepeat: each === repeat }))
    .sort((a, b) => a.time - b.time);
}

/** The fields that say what a decision is about. */
const SUBJECT = ["kind", "decision", "group", "keys"];

/**
 * Finds the first decision that leads directly to a step of a story, and that the baseline takes with another result. Two
 * modes may differ in several things, and the earliest need not be the one that does the harm.
 *
 * @param records the steps of the story
 */
function contrastOfDecision(
  one: readonly Act[],
  baseline: readonly Act[],
  records: readonly number[],
): Contrast | undefined {
  for (const at of leadingTo(one, records)) {
    const act = one[at] as Act;
    if (!isDecision(act.data)) continue;
    // Two designs may use one name for unrelated decisions, so a counterpart must share one of the fields for reasons.
    const reasons = Object.keys(act.data).filter((name) => name !== "outcome" && !SUBJECT.includes(name));
    const isAlike = ({ host, data }: Act): boolean =>
      host === act.host &&
      SUBJECT.every((name) => data[name] === act.data[name]) &&
      reasons.some((name) => name in data);
    const [mine, theirs] = [one.filter(isAlike), baseline.filter(isAlike)];
    if (mine.length > MAX_RARE || theirs.length > MAX_RARE || theirs.length === 0) continue;
    const sent = sentAfter(one, act);
    const hasSameResult = (each: Act): boolean => {
      const [own, other] = [sent?.data, sentAfter(baseline, each)?.data];
      const isToAnother =
        eventField(own, "name") === eventField(other, "name") && eventField(own, "to") !== eventField(other, "to");
      return eventField(each.data, "outcome") === eventField(act.data, "outcome") && !isToAnother;
    };
    // Skip a decision if the baseline ever has the same result: the requests may only have arrived in another order.
    if (theirs.some(hasSameResult)) continue;
    const time = sameMoment(one, baseline, act.time);
    const counterpart = theirs.toSorted((a, b) => Math.abs(a.time - time) - Math.abs(b.time - time))[0] as Act;
    const sides = [conductOf(act, sent), conductOf(counterpart, sentAfter(baseline, counterpart))] as const;
    return { host: act.host, before: [], sides, isInStep: false };
  }
  return undefined;
}

/** Returns the first message that a machine sends after a decision, in the same step. */
function sentAfter(acts: readonly Act[], { host, step, record }: Act): Act | undefined {
  return acts.find(
    (act) => act.step === step && act.host === host && act.record > record && isEvent(act.data, "message-sent"),
  );
}

function conductOf(decision: Act, sent: Act | undefined): Conduct {
  const { time, record } = decision;
  const lines = [decision, ...(sent === undefined ? [] : [sent])].map((act) => lineOf(act));
  return { time, record, after: undefined, lines, next: undefined };
}
