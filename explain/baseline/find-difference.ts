import type { Act } from "./acts.ts";
import { eventOf, wordingOf, type AlignedRun } from "./align.ts";

/** The run under examination, and its baseline. */
export type Runs = readonly [AlignedRun, AlignedRun];

/** An act of one of the two runs. */
export interface ActPosition {
  readonly side: 0 | 1;
  readonly at: number;
}

/**
 * What the traces prove about the time before a difference:
 *
 * - `same-run`: all machines had done the same at the same times.
 * - `same-node`: its machine had received and done the same, in the same order.
 * - `never`: neither, but the other run never goes on in this way from such a step.
 * - `none`: it may be due to other timing alone.
 */
export type Basis = "same-run" | "same-node" | "never" | "none";

export interface FoundDifference extends ActPosition {
  readonly basis: Basis;
}

export function actAt(runs: Runs, { side, at }: ActPosition): Act {
  return runs[side].acts[at] as Act;
}

/** Finds the first act that the runs do not share at the same time. Up to it, they are the same run. */
export function findParting(runs: Runs): ActPosition | undefined {
  const [one = [], other = []] = runs.map(({ exact }) => [...exact.keys()].filter((at) => exact[at] !== undefined));
  for (let nth = 0; nth < Math.max(one.length, other.length); nth++) {
    const [left = -1, right = -1] = [one[nth], other[nth]];
    const [mine, theirs] = [runs[0].acts[left], runs[1].acts[right]];
    if (mine?.time === theirs?.time && mine?.host === theirs?.host && runs[0].exact[left] === runs[1].exact[right])
      continue;
    if (mine === undefined || theirs === undefined) return mine ? { side: 0, at: left } : { side: 1, at: right };
    // If both acts have the same time, choose the one without a counterpart. Otherwise, choose the earlier one.
    const isTheirs =
      mine.time === theirs.time ? runs[0].match[left] !== -1 && runs[1].match[right] === -1 : theirs.time < mine.time;
    return isTheirs ? { side: 1, at: right } : { side: 0, at: left };
  }
  return undefined;
}

/**
 * Returns the parting as a difference if both runs trace the same event at the same time, with another duration in it.
 */
export function otherValueAt(runs: Runs, parting: ActPosition | undefined): FoundDifference | undefined {
  if (parting === undefined) return undefined;
  const { type, time } = actAt(runs, parting);
  const [own, other] = parting.side === 0 ? runs : [runs[1], runs[0]];
  const counterpart = own.match[parting.at] ?? -1;
  const isOther = other.acts[counterpart]?.time === time && other.exact[counterpart] !== own.exact[parting.at];
  return type === "event" && isOther ? { ...parting, basis: "same-run" } : undefined;
}

/** Returns the time in the run under examination that corresponds to an act. */
export function timeOf(runs: Runs, place: ActPosition): number {
  const { time, parent } = actAt(runs, place);
  const counterpart = place.side === 1 ? runs[0].acts[runs[1].match[parent] ?? -1] : undefined;
  return counterpart === undefined ? time : counterpart.time + time - (runs[1].acts[parent] as Act).time;
}

/** Lists the decisions and states that only one of the runs has, in order of time. */
export function findDifferences(runs: Runs, parting: ActPosition | undefined): FoundDifference[] {
  const parted = parting === undefined ? Infinity : actAt(runs, parting).time;
  const habits = [habitsOf(runs[0].acts), habitsOf(runs[1].acts)] as const;
  const firsts = firstsOfHosts(runs);
  const found: (FoundDifference & { readonly time: number })[] = [];
  for (const side of [0, 1] as const) {
    const { acts, counts, match } = runs[side];
    const others = habits[side === 0 ? 1 : 0];
    for (const [at, act] of acts.entries()) {
      if (counts[at] !== true || match[at] !== -1 || act.type === "input") continue;
      const parent = acts[act.parent];
      const isFork = parent === undefined || match[act.parent] !== -1;
      const isNever =
        act.type !== "state" && parent !== undefined && others.has(sortOf(parent)) && !others.has(habitOf(acts, act));
      if (!isFork && !isNever) continue;
      const isFirst = isFork && firsts[side].has(act.step);
      const basis = isFork && act.time <= parted ? "same-run" : isFirst ? "same-node" : isNever ? "never" : "none";
      found.push({ side, at, basis, time: timeOf(runs, { side, at }) });
    }
  }
  return found.sort((a, b) => a.time - b.time);
}

/**
 * Returns the steps in which a machine first does something else than in the other run, after the same inputs and acts.
 */
function firstsOfHosts(runs: Runs): [Set<number>, Set<number>] {
  const [one, other] = runs.map(({ acts, counts }) => {
    const lists = new Map<string, number[]>();
    for (const [at, { host }] of acts.entries()) {
      if (!lists.has(host)) lists.set(host, []);
      if (counts[at] === true) lists.get(host)?.push(at);
    }
    return lists;
  });
  const steps: [Set<number>, Set<number>] = [new Set(), new Set()];
  for (const [host, mine] of one ?? []) {
    const theirs = other?.get(host) ?? [];
    let nth = 0;
    while (nth < mine.length && runs[0].match[mine[nth] as number] === theirs[nth]) nth++;
    const next = [runs[0].acts[mine[nth] ?? -1], runs[1].acts[theirs[nth] ?? -1]];
    // If a message or a fault comes first in one run, the machine may only have had less time there.
    if (next.some((act) => act?.type === "input")) continue;
    for (const side of [0, 1] as const) steps[side].add(next[side]?.step ?? -1);
  }
  return steps;
}

/** Names the sort of an act, without its machine, its key and its numbers. */
export function sortOf(act: Act): string {
  const sort = sorts.get(act) ?? sortAnew(act);
  sorts.set(act, sort);
  return sort;
}

/** Caches `sortOf`, because the page compares runs on its main thread and asks for each sort many times. */
const sorts = new WeakMap<Act, string>();

function sortAnew({ type, data }: Act): string {
  const { name, outcome, path, role, op, code } = data;
  const words = [type, eventOf(data), String(name ?? "").split(" ")[0], outcome, path, role, op, code];
  return wordingOf(words.join(" "));
}

/** Names what a machine does after what, such as an acknowledgement after a sync. */
export function habitOf(acts: readonly Act[], act: Act): string {
  const parent = acts[act.parent];
  return `${parent === undefined ? "" : sortOf(parent)} > ${sortOf(act)}`;
}

function habitsOf(acts: readonly Act[]): Set<string> {
  return new Set(acts.flatMap((act) => [sortOf(act), habitOf(acts, act)]));
}
