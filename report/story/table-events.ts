import type { TraceRecord } from "../../sim/trace.ts";

/** Whether a new version lacks a table of the one before. A table that only moves to another level is added again. */
export function dropsTable({ removed, added }: TraceRecord["data"], table: string): boolean {
  return tablesIn(removed).includes(table) && !tablesIn(added).includes(table);
}

/** Splits the numbers of tables, as the engine traces them. */
export function tablesIn(files: unknown): string[] {
  return typeof files === "string" && files !== "" ? files.split(",") : [];
}
