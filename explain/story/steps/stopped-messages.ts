/** Finds the messages from one node to another that were dropped or delayed, and says whether they contained a given write. */

import { shownValue } from "../../contents/stored-pairs.ts";
import { isRoutineMessage } from "../../facts/traffic.ts";
import { clueAt, eventAt, toChange, Weight, type Clue } from "../clues.ts";
import { hasPayload, recordsIn, type StoryRecord } from "../../facts/events.ts";
import type { ToldRun } from "../told-run.ts";

/** The change to look for in messages. */
export interface SoughtChange {
  readonly key: string;
  /** Null for a deletion. Undefined if no value identifies the change, as for an increment. */
  readonly value: string | null | undefined;
}

/** What a stopped message has to do with a change, the most telling first. A failed connection has no payload. */
const BEARINGS = ["carries", "names-key", "unknown", "no-payload", "lacks"] as const;

export type Bearing = (typeof BEARINGS)[number];

/**
 * Lists the dropped or delayed messages, and the failed connections, from the host of `first` to the node `to`. Those
 * with log entries come first.
 */
export function findStoppedMessages(run: ToldRun, first: StoryRecord, to: string, until: number): StoryRecord[] {
  const stopped = recordsIn(run, first.time, until).filter((record) => {
    const { kind, from, to: receiver, peer } = record.data;
    if (kind === "connection-refused" || kind === "connection-reset") return record.host === first.host && peer === to;
    const isStopped = kind === "message-dropped" || kind === "message-held";
    const group = record.data.aboutGroup;
    const isOfOthers = group !== undefined && ![group, undefined].includes(first.data.group);
    return isStopped && from === first.host && receiver === to && !isRoutineMessage(record) && !isOfOthers;
  });
  const hasEntries = ({ data }: StoryRecord): boolean => (data.aboutEntries ?? 0) > 0;
  return [...stopped.filter(hasEntries), ...stopped.filter((record) => !hasEntries(record))];
}

/** Returns a step for the one of the stopped messages that says the most about a change. */
export function stoppedClue(run: ToldRun, stopped: readonly StoryRecord[], change: SoughtChange): Clue[] {
  const bearings = stopped.map((record) => findBearing(run, record, change));
  const bearing = BEARINGS.find((each) => bearings.includes(each));
  const record = bearing && stopped[bearings.indexOf(bearing)];
  if (bearing === undefined || record === undefined) return [];
  if (bearing === "no-payload") return clueAt(record, Weight.IMPORTANT);
  const sought = toChange({ key: change.key, value: change.value ?? null });
  const named = change.value === undefined ? { ...sought, of: "other" as const } : sought;
  return clueAt(record, Weight.IMPORTANT, { kind: "stopped", event: eventAt(record), bearing, change: named });
}

/** Compares the recorded content of a message with a change. Only a complete content can show that it lacks it. */
export function findBearing(
  run: Pick<ToldRun, "contentOf" | "isCompiled">,
  record: StoryRecord,
  { key, value }: SoughtChange,
): Bearing {
  if (!hasPayload(record)) return "no-payload";
  const content = run.contentOf(record);
  if (content === undefined) return "unknown";
  const { writes = [], keys = [], gaps = [] } = content;
  if (writes.some((write) => write.key === key && write.value === (value && shownValue(value)))) return "carries";
  // A design may spell a deletion, or wrap a value, in a way that is not recognised as a write.
  const hasOtherValue = typeof value === "string" && writes.some((write) => write.key === key);
  if (keys.includes(key) && !hasOtherValue) return "names-key";
  // A compiled program gets numbers for keys and values, which look like any other number in its messages.
  return gaps.includes("undecoded") || run.isCompiled ? "unknown" : "lacks";
}
