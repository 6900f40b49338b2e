/** Finds the work that a server does only now and then, such as a compaction, in the disk calls of a profile. */

import type { CallStep } from "../../runs/faults/trigger.ts";
import { getKind, isChanging, listPoints, nameKind, type CallPoint } from "./call-points.ts";

/** The calls of one kind of work. */
export interface RareWork {
  readonly points: readonly CallPoint[];
  /** The last of its changes that no ordinary write makes. */
  readonly last: CallStep;
  /** The index of the last group with its calls. */
  readonly group: number;
}

/** A flush, a merge and a new manifest may each come at their own times. */
const MAX_KINDS_OF_WORK = 3;

/**
 * Returns the names of the kinds of calls that nearly every write makes.
 *
 * @param groups the calls of each write that has made any
 */
export function listUsualKinds(groups: readonly (readonly CallStep[])[], writes: number): ReadonlySet<string> {
  const counts = new Map<string, number>();
  for (const group of groups)
    for (const name of new Set(group.map(nameKind))) counts.set(name, (counts.get(name) ?? 0) + 1);
  return new Set([...counts].flatMap(([name, count]) => (4 * count >= 3 * writes ? name : [])));
}

/**
 * Lists each stretch of work that changes the disk with a kind of call that is neither usual nor seen before.
 *
 * @param groups the calls of each write, or of each time that the server woke up
 */
export function listRareWork(
  groups: readonly (readonly CallStep[])[],
  usual: ReadonlySet<string>,
  folders: ReadonlySet<string>,
): RareWork[] {
  const seen = new Set(usual);
  const isNew = (step: CallStep): boolean => step.edge === "ends" && !seen.has(nameKind(step));
  const found: RareWork[] = [];
  for (let first = 0; first < groups.length && found.length < MAX_KINDS_OF_WORK; first++) {
    const start = groups[first]?.find(isNew);
    if (start === undefined) continue;
    const all: CallStep[] = [];
    const fresh: CallStep[] = [];
    let group = first - 1;
    // Work in the background goes on during the next writes.
    while (groups[group + 1]?.some(isNew) === true) {
      const calls = groups[++group] as readonly CallStep[];
      all.push(...calls);
      fresh.push(...calls.filter(isNew));
      for (const step of calls) if (step.edge === "ends") seen.add(nameKind(step));
    }
    const rest = all.slice(all.indexOf(start) + 1);
    // An `open` alone may begin a new segment of a log.
    const last = fresh.findLast(isChanging) ?? fresh.findLast(({ call }) => call === "open");
    if (last !== undefined)
      found.push({ points: listPointsFrom(start, rest, folders), last: { ...getKind(last), edge: "ends" }, group });
    first = group;
  }
  return found;
}

/** Only the first call can be told from ordinary work by its kind, so the others count from that one. */
function listPointsFrom(start: CallStep, rest: readonly CallStep[], folders: ReadonlySet<string>): CallPoint[] {
  const after: CallStep = { ...getKind(start), edge: "ends" };
  const [first] = listPoints([start, ...rest], folders);
  return [first as CallPoint, ...listPoints(rest, folders).map((point) => ({ ...point, after }))];
}
