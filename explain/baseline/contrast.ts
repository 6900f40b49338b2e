import { isRoutineMessage } from "../facts/traffic.ts";
import type { Act } from "./acts.ts";
import type { AlignedRun } from "./align.ts";
import { lineOf, linesOf, textOfLine, type Line } from "./describe-acts.ts";
import { actAt, sortOf, type ActPosition, type Runs } from "./find-difference.ts";

/** What a machine did in one of the runs, at the step in which they differ. */
export interface Conduct {
  /** The moment of the step. */
  readonly time: number;
  readonly record: number;
  /** The act that led to the step in this run. Undefined if there is none, or if both runs share it. */
  readonly after: Line | undefined;
  /** Empty if it does nothing in this step that it does not also do in the other run. */
  readonly lines: readonly Line[];
  /** If `lines` is empty, the next thing that the machine does. */
  readonly next: Line | undefined;
}

/** One step of one machine in both runs. */
export interface Contrast {
  readonly host: string;
  /** What led to the step in the run under examination, and in the baseline too. */
  readonly before: readonly Line[];
  readonly sides: readonly [Conduct, Conduct];
  /** Whether the times of the two sides can be compared. */
  readonly isInStep: boolean;
}

/** The most events that are shown for each of the two runs. */
const MAX_EVENTS = 4;
/** A step is followed back to its message through at most this many acts. */
const MAX_HOPS = 8;

/**
 * Puts an act that only one run has beside what its machine did instead in the other.
 *
 * @param isInStep whether the runs were the same up to the act, so that the same time means the same step
 */
export function contrastAt(runs: Runs, place: ActPosition, isInStep: boolean): Contrast {
  const sided: Runs = place.side === 0 ? runs : [runs[1], runs[0]];
  const act = actAt(runs, place);
  const { host } = act;
  const parent = sided[0].acts[act.parent];
  const nearest = anchorOf(...sided, act.parent);
  // While the runs are identical, a similar act at another time cannot be the parent's counterpart.
  const anchor = isInStep && sided[1].acts[nearest]?.time !== parent?.time ? -1 : nearest;
  const theirParent = sided[1].acts[anchor];
  const isShared = parent === undefined || (anchor !== -1 && sided[0].match[act.parent] === anchor);
  const time =
    parent === undefined || theirParent === undefined
      ? sameMoment(sided[0].acts, sided[1].acts, act.time)
      : act.time - parent.time + theirParent.time;
  const theirStep = isInStep ? undefined : sided[1].acts.find((each) => anchor !== -1 && each.parent === anchor)?.step;
  const isHere = (each: Act): boolean => each.host === host && each.time === act.time;
  const isThere = (each: Act): boolean =>
    each.host === host && (each.time === (isInStep ? act.time : time) || each.step === theirStep);
  const [own, other] = matchedAt(sided, [isHere, isThere], isShared);
  const isOwn = (each: Act): boolean => each.host === host && each.type !== "input";
  const firstWhere = (fits: (each: Act) => boolean): Act | undefined =>
    other.acts.find((each, at) => isOwn(each) && fits(each) && differs(other, own, at));
  const instead =
    other.acts[own.match[place.at] ?? -1] ??
    (isInStep ? firstWhere((each) => each.time === act.time) : undefined) ??
    firstWhere((each) => anchor !== -1 && each.parent === anchor && !(isInStep && each.time < act.time)) ??
    (isInStep
      ? firstWhere((each) => each.time > act.time && each.time < act.time + SOON && !isRoutineMessage(each))
      : undefined);
  const [mine, theirs] = [reactionOf(own, other, act), instead === undefined ? [] : reactionOf(other, own, instead)];
  const next = other.acts.find(
    (each) => isOwn(each) && each.type !== "state" && each.time > time && !isRoutineMessage(each),
  );
  const record = instead?.record ?? other.acts.findLast((each) => each.time <= time)?.record ?? 0;
  const isInBoth = (at: number): boolean => {
    const [each, counterpart] = [own.acts[at], other.acts[sided[0].match[at] ?? -1]];
    if (each === undefined || counterpart === undefined) return false;
    const isAtPlace = isInStep ? counterpart.time === each.time : each.type !== "event" || isThere(counterpart);
    return isAtPlace && textOfLine(lineOf(each), "en") === textOfLine(lineOf(counterpart), "en");
  };
  const led = (each: Act | undefined): Line | undefined =>
    each === undefined || isInBoth(act.parent) ? undefined : lineOf(each);
  const sides: [Conduct, Conduct] = [
    { time: act.time, record: act.record, after: led(parent), lines: linesOf(mine, theirs), next: undefined },
    {
      time: instead?.time ?? time,
      record,
      after: led(theirParent),
      lines: linesOf(theirs, mine),
      next: instead === undefined && next !== undefined ? lineOf(next) : undefined,
    },
  ];
  // A crash resets the node's connections first, which hides the message that it was handling.
  const isReceived = (each: Act, at: number): boolean =>
    isInStep &&
    at < place.at &&
    each.host === host &&
    each.time > act.time - SOON &&
    each.data.kind === "message-delivered";
  const shared = (isShared ? leadUp(...sided, place.at) : [own.acts.findLastIndex(isReceived)]).filter(isInBoth);
  const before = shared.map((at) => (place.side === 0 ? own.acts[at] : other.acts[sided[0].match[at] ?? -1]));
  return {
    host,
    before: before.flatMap((each) => (each === undefined ? [] : lineOf(each))),
    sides: place.side === 0 ? sides : [sides[1], sides[0]],
    isInStep,
  };
}

/**
 * Pairs the equal acts of a machine at one place of both runs. The alignment of whole runs counts repetitions from the
 * start, so it may have left these acts unpaired, or paired them with acts elsewhere.
 *
 * @param isShared whether the same act led to the place in both runs; if not, the alignment's pairs are discarded
 */
function matchedAt(runs: Runs, isAt: readonly [Test, Test], isShared: boolean): Runs {
  const [mine = [], theirs = []] = ([0, 1] as const).map((side) =>
    runs[side].acts.flatMap((act, at) => (isAt[side](act) && runs[side].exact[at] !== undefined ? at : [])),
  );
  const [left = [], right = []] = runs.map(({ match }) => match.map((at) => (isShared ? at : -1)));
  const free = new Set(theirs);
  for (const at of mine.filter((each) => !free.delete(left[each] ?? -1))) {
    const same = [...free].find((each) => runs[1].exact[each] === runs[0].exact[at]);
    if (same === undefined) continue;
    free.delete(same);
    [left[at], right[same]] = [same, at];
  }
  return [
    { ...runs[0], match: left },
    { ...runs[1], match: right },
  ];
}

type Test = (act: Act) => boolean;

/** Nanoseconds within which a machine's next act is taken for its reaction, after a wait for its processor or disk. */
const SOON = 20_000_000;

/**
 * Returns the time of the other run at which its clients are as far into the plan. One design may need longer to start.
 */
export function sameMoment(own: readonly Act[], other: readonly Act[], time: number): number {
  const [mine = Infinity, theirs] = [own, other].map(
    (acts) => acts.find(({ data }) => data.kind === "client-invoked")?.time,
  );
  return time < mine || theirs === undefined ? time : time - mine + theirs;
}

/**
 * Finds the counterpart of an act, or else the nearest one on the same machine that says the same, or is of its sort.
 */
function anchorOf(own: AlignedRun, other: AlignedRun, at: number): number {
  const act = own.acts[at];
  if (act === undefined || own.match[at] !== -1) return own.match[at] ?? -1;
  const [sort, time] = [sortOf(act), sameMoment(own.acts, other.acts, act.time)];
  const alike = [...other.acts.entries()].filter(([, each]) => each.host === act.host && sortOf(each) === sort);
  const same = alike.filter(([, { data }]) => ["name", "from", "to"].every((name) => data[name] === act.data[name]));
  const distance = ([, each]: readonly [number, Act]): number => Math.abs(each.time - time);
  return (same.length > 0 ? same : alike).sort((a, b) => distance(a) - distance(b))[0]?.[0] ?? -1;
}

/** Whether an act has no counterpart, or one with another outcome or reason. */
function differs(own: AlignedRun, other: AlignedRun, at: number): boolean {
  const [act, counterpart] = [own.acts[at] as Act, other.acts[own.match[at] ?? -1]];
  if (act.type === "state")
    return counterpart === undefined && (own.counts[at] === true || own.exact[at] === undefined);
  return counterpart === undefined || ["outcome", "reason"].some((name) => act.data[name] !== counterpart.data[name]);
}

/** Returns what differs in the step of an act, and in the machine's next steps that follow from it. */
function reactionOf(own: AlignedRun, other: AlignedRun, first: Act): Act[] {
  const reached = new Set<number>();
  const found: Act[] = [];
  let events = 0;
  for (const [at, act] of own.acts.entries()) {
    const isFirstStep = act.step === first.step;
    if (act.host !== first.host || (act.type === "input" && act !== first) || !(isFirstStep || reached.has(act.parent)))
      continue;
    if (!isFirstStep && (events >= MAX_EVENTS || isRoutineMessage(act))) break;
    if (act !== first && !differs(own, other, at)) continue;
    reached.add(at);
    if (act === first || (act.type === "state" ? isFirstStep || found.length < MAX_EVENTS : events < MAX_EVENTS))
      found.push(act);
    if (act.type !== "state") events++;
  }
  return found;
}

/**
 * Returns the message or start to which a machine reacts in an act, and the last thing before it. Both runs have them.
 */
function leadUp(own: AlignedRun, other: AlignedRun, at: number): number[] {
  const { parent, step, host } = own.acts[at] as Act;
  let root = parent;
  for (let hops = 0; hops < MAX_HOPS && (own.acts[root]?.parent ?? -1) !== -1; hops++)
    root = own.acts[root]?.parent ?? -1;
  const traced = own.acts.findLastIndex(
    (each, index) =>
      index < at && each.step === step && each.host === host && each.type === "event" && !differs(own, other, index),
  );
  const chosen = [own.acts[root]?.type === "input" ? root : -1, parent, traced];
  return [...new Set(chosen)].filter((each) => (own.match[each] ?? -1) !== -1).sort((a, b) => a - b);
}
