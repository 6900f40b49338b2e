/** Defines which part of a run a story covers, and groups repetitions, so that ten equal failed calls become one step with a count. */
import type { StoredKind } from "../../../topologies/operations/stored-values.ts";
import type { StoryRecord } from "../../facts/events.ts";
import type { Clue } from "../clues.ts";
import type { Fact } from "../fact.ts";
import type { StoryFaults } from "../reruns/needed-faults.ts";
import type { ToldRun } from "../told-run.ts";

/** The part of a run that a story covers. */
export interface Way {
  readonly scope: Scope;
  readonly keys: readonly string[];
  /** What those keys are, such as counters; empty if that is unknown. A register of the same name is another key. */
  readonly spaces: readonly StoredKind[];
  /** The files that the story's chosen steps are about. */
  readonly paths: readonly string[];
  /** The time from which failures may matter: 0, or that of the first chosen step if the story omits earlier faults. */
  readonly start: number;
  /** The time of the story's last step. */
  readonly end: number;
  readonly faults: StoryFaults;
}

/** An operation, or a failed call with its repetitions. */
export interface Occurrence {
  /** If one of these is a step already, the story has told the occurrence, and does not need `clues`. */
  readonly records: readonly StoryRecord[];
  readonly clues: readonly Clue[];
  /** What came of it. */
  readonly effects: readonly Clue[];
}

/** Sorts records into groups, in the order of their first records. */
export function groupRecords<Item>(records: readonly Item[], nameOf: (record: Item) => string): Item[][] {
  const groups = new Map<string, Item[]>();
  for (const record of records) {
    const name = nameOf(record);
    const group = groups.get(name) ?? [];
    group.push(record);
    groups.set(name, group);
  }
  return [...groups.values()];
}

/** Adds to the fact of a record how often its kind occurs in a group from then on. */
export function countRepetitions(event: Fact, record: StoryRecord, group: readonly StoryRecord[]): Fact {
  const alike = group.filter(({ index, data }) => index >= record.index && data.kind === record.data.kind);
  return alike.length > 1 ? { kind: "recurring", event, count: alike.length } : event;
}

/**
 * - `all`: everything. A plan does not say whether it was shrunk, so this holds for every short run.
 * - `latest`: the last few operations and failed calls, in a long run of a user's code.
 * - `faults`: only what the story's faults did, in a long run of a built-in design, whose own steps show the cause, or
 *   beside the statements that show a race.
 */
export type Scope = "all" | "latest" | "faults";

/** The runs of the table have more operations than this. */
const MAX_SHORT_RUN = 40;

export function scopeOf(run: Pick<ToldRun, "operations" | "isOwn">): Scope {
  if (countClientOperations(run) <= MAX_SHORT_RUN) return "all";
  return run.isOwn ? "latest" : "faults";
}

export function countClientOperations({ operations }: Pick<ToldRun, "operations">): number {
  return operations.filter(({ by }) => by === "client").length;
}
