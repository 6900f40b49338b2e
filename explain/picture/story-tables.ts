/** Chooses the tables that the picture of a story draws. */

import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { tablesIn as splitTables } from "../facts/events.ts";
import { listParts } from "../story/fact.ts";
import type { StoryStep } from "../story/story.ts";

/** Returns the numbers of the tables that a step names. Compactions and manifests list them as bare numbers. */
export function tablesIn({ fact }: StoryStep): number[] {
  return listParts(fact).flatMap((part) => {
    const data = "data" in part ? part.data : undefined;
    const listed = splitTables(data?.kind === "manifest-read" ? data.files : data?.inputs);
    const files = ["file" in part ? part.file : data?.file, data?.path, data?.aboutFile];
    return [...listed, ...files.flatMap((file) => /\d+(?=\.sst)/.exec(String(file)) ?? [])].map(Number);
  });
}

/**
 * Returns the tables that some steps name, and those into which compactions merge them until the last step. Without
 * the results of the compactions, a picture would show only deleted files, as if the data were gone.
 *
 * @param records the records of the nodes that write these tables
 */
export function followTables(named: readonly number[], records: readonly TraceRecord[], until: number): number[] {
  const tables = new Set(named);
  for (const { index, data } of records) {
    if (index > until) break;
    if (!isEvent(data, "version-installed")) continue;
    if (!splitTables(data.removed).some((table) => tables.has(Number(table)))) continue;
    for (const table of splitTables(data.added)) tables.add(Number(table));
  }
  return [...tables];
}
