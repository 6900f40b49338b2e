import { ENGINE_MARKS } from "../engine/marks.ts";
import { MARK_REACHED, type Mark } from "../host/mark.ts";
import type { TraceEvent } from "../host/trace.ts";
import { isEvent } from "./events.ts";
import { FAMILIES } from "../topologies/families.ts";

/** Every declared mark. One that no run reaches is here too, even if its module is never loaded. */
export const MARKS: readonly Mark[] = [
  ...new Set(
    [
      ENGINE_MARKS,
      ...FAMILIES.flatMap(({ modes, coveragePoints }) => modes.map((mode) => coveragePoints?.(mode) ?? {})),
    ].flatMap((marks): Mark[] => Object.values(marks)),
  ),
];

/** The kinds of events that show marks. */
export const MARKED_KINDS: readonly string[] = [...new Set(MARKS.map(({ event }) => event.kind))];

const NAMES: ReadonlySet<string> = new Set(MARKS.map(({ name }) => name));
const BY_KIND: ReadonlyMap<string, readonly Mark[]> = new Map(
  MARKED_KINDS.map((kind) => [kind, MARKS.filter(({ event }) => event.kind === kind)]),
);

/** Returns the names of the marks that a run reached, in the order of {@link MARKS}. */
export function marksReached(records: readonly { readonly data: TraceEvent }[]): string[] {
  const reached = new Set<string>();
  for (const { data } of records) {
    if (isEvent(data, MARK_REACHED)) reached.add(data.mark);
    else {
      for (const { name, event } of BY_KIND.get(data.kind) ?? [])
        if (!reached.has(name) && hasFieldsOf(data, event)) reached.add(name);
    }
  }
  return [...NAMES].filter((name) => reached.has(name));
}

function hasFieldsOf(event: TraceEvent, wanted: TraceEvent): boolean {
  return Object.entries(wanted).every(([field, value]) => event[field] === value);
}

/** Which marks the runs of a suite must reach. */
export interface MarkNeeds {
  /** A mark that no run reached is reported only if every mode ran at least this many seeds. */
  readonly withinSeeds: number;
  /**
   * Marks that no run of the suite can reach, with the reason. One that is reached nevertheless does not belong here.
   */
  readonly exempt: Readonly<Record<string, string>>;
}

/** How many runs reached a mark. */
export interface MarkCount {
  readonly name: string;
  readonly runs: number;
  /** The smallest seed of these runs. */
  readonly smallestSeed: number;
}

/** Counts the runs that reached each mark. */
export class MarksTally {
  private readonly found = new Map<string, MarkCount>();

  add(seed: number, names: readonly string[]): void {
    for (const name of names) this.merge([{ name, runs: 1, smallestSeed: seed }]);
  }

  /** Adds the counts of other runs. */
  merge(counts: readonly MarkCount[]): void {
    for (const { name, runs, smallestSeed } of counts) {
      const known = this.found.get(name) ?? { runs: 0, smallestSeed: Infinity };
      this.found.set(name, {
        name,
        runs: known.runs + runs,
        smallestSeed: Math.min(known.smallestSeed, smallestSeed),
      });
    }
  }

  /** In order of name. */
  get counts(): MarkCount[] {
    return [...this.found.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }
}
