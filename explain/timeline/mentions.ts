/** The writes, keys and files that a record is about. The trace names some of them, also in a run without contents. */

import { NOTHING } from "../../runs/describe-stored.ts";
import { eventField, isEvent, type EventField } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { baseName } from "../contents/formats/files.ts";
import type { Pair } from "../contents/stored-pairs.ts";
import type { IndexedRun } from "./indexed-run.ts";

export function writesIn(run: IndexedRun, { index, data }: TraceRecord): readonly Pair[] {
  const recorded = run.contents.of(index)?.writes;
  if (recorded !== undefined) return recorded;
  if (isEvent(data, "key-stored", "key-replayed")) {
    return [{ key: data.key, value: data.value === NOTHING ? null : data.value }];
  }
  if (!isEvent(data, "client-invoked", "client-answered", "client-refused") || data.key === undefined) return [];
  if (data.op === "delete") return [{ key: data.key, value: null }];
  const told = data.kind === "client-refused" ? run.at(run.messages.otherEnds.get(index) ?? index).data : data;
  const value = eventField(told, "value");
  return typeof value === "string" && (data.op === "write" || data.op === "read") ? [{ key: data.key, value }] : [];
}

export function keysIn(run: IndexedRun, { index, data }: TraceRecord): readonly string[] {
  const recorded = run.contents.of(index)?.keys ?? [];
  const traced = eventField(data, "key") ?? eventField(data, "keys") ?? eventField(data, "aboutKey");
  return typeof traced === "string" && traced !== "" ? [...recorded, ...traced.split(" ")] : recorded;
}

const PATH_FIELDS: readonly EventField[] = ["path", "former", "file", "aboutFile", "manifest"];

/** The fields in which the engine's events list tables by their numbers. */
const TABLE_FIELDS: ReadonlyMap<string, readonly EventField[]> = new Map([
  ["flush-started", ["file"]],
  ["flush-finished", ["file"]],
  ["compaction-started", ["inputs"]],
  ["compaction-finished", ["inputs", "outputs"]],
  ["version-installed", ["added", "removed"]],
  ["manifest-read", ["files"]],
  ["tables-released", ["files"]],
]);

/** Returns the names of files, without their directories. */
export function filesIn(run: IndexedRun, { index, data }: TraceRecord): readonly string[] {
  const files = [...(run.contents.of(index)?.files ?? [])];
  for (const field of PATH_FIELDS) {
    const path = data[field];
    if (typeof path === "string" && !data.kind.startsWith("directory-")) files.push(baseName(path));
  }
  if (isEvent(data, "file-renamed", "files-exchanged", "file-linked"))
    files.push(baseName(String(eventField(data, "to"))));
  for (const field of TABLE_FIELDS.get(data.kind) ?? []) {
    for (const table of String(data[field] ?? "").match(/\d+/g) ?? []) files.push(fullFileName(`${table}.sst`));
  }
  return files;
}

/** Pictures call the engine's file "000006.sst" just "6.sst". */
export function fullFileName(name: string): string {
  return name.replace(/^\d+(?=\.(sst|log)$)/, (number) => number.padStart(6, "0"));
}
