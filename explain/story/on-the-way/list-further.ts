/**
 * Completes the story of a finding by one rule: up to its last step, it has the operations on its keys, the crashes
 * and the calls that failed. The rule knows no kind of bug, so it also shows a cause that no trail looks for.
 */
import { is, type StoryRecord } from "../../facts/events.ts";
import type { Clue } from "../clues.ts";
import type { StoryFaults } from "../reruns/needed-faults.ts";
import type { ToldRun } from "../told-run.ts";
import { listFailedDiskCalls } from "./disk-calls.ts";
import { listFailedNodeCalls } from "./node-calls.ts";
import type { Occurrence, Way } from "./occurrence.ts";
import { describeOperation, listOperationsOn } from "./operations.ts";
import { listOwnCrashes } from "./own-crashes.ts";
import { listRemovedFolders } from "./removed-folders.ts";
import type { Scope } from "./scope.ts";

/** How many occurrences of each sort the story of a long run adds. */
const MAX_LATEST = 6;

export interface FurtherClues {
  readonly clues: readonly Clue[];
  /** How many operations and failed calls have no clue because the run is long. */
  readonly unlisted: number;
}

/** @param told the clues that have become steps */
export function listFurther(
  run: ToldRun,
  { keys, spaces }: Pick<Way, "keys" | "spaces">,
  faults: StoryFaults,
  told: readonly Clue[],
  scope: Scope,
): FurtherClues {
  const times = told.map(({ record, time = record.time }) => time);
  const start = faults.shown.length < faults.needed.length ? Math.min(...times) : 0;
  const paths = told.flatMap(({ record }) => (is(record, "file-renamed") ? record.data.to : record.data.path) ?? []);
  const way: Way = { scope, keys, spaces, paths, start, end: Math.max(0, ...times), faults };
  const operations = scope === "faults" ? [] : listOperationsOn(run, way);
  // A clue with a host of its own only stands beside its record.
  const records = new Set<StoryRecord>(told.flatMap(({ record, host }) => (host === undefined ? record : [])));
  const ofFaults = faults.allClues.filter(({ record }) => !records.has(record));
  for (const { record } of ofFaults) records.add(record);
  const lists: Occurrence[][] = [
    listFailedDiskCalls(run, way),
    run.isCompiled ? listRemovedFolders(run, way) : [],
    scope === "faults" ? [] : listOwnCrashes(run, way),
    operations.map((operation) => describeOperation(run, operation, way, told)),
    scope === "faults" ? [] : listFailedNodeCalls(run, way, operations),
  ];
  // A sentence about what a write has stored does not say that the write was short.
  const retold: StoryRecord[] = told.flatMap(({ record, message }) =>
    message && is(record, "file-written") ? record : [],
  );
  const isUntold = (occurrence: Occurrence): boolean =>
    occurrence.records.every((record) => !records.has(record) || retold.includes(record));
  const unlisted = scope === "all" ? [] : lists.flatMap((list) => list.filter(isUntold).slice(0, -MAX_LATEST));
  const clues = lists
    .flat()
    .filter((each) => !unlisted.includes(each))
    .flatMap((each) => [
      ...(isUntold(each) ? each.clues : []),
      ...each.effects.filter(({ record }) => !records.has(record)),
    ]);
  return { clues: [...ofFaults, ...clues], unlisted: unlisted.length };
}
