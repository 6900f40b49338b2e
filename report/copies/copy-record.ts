import type { Pair } from "../picture/insides.ts";

/**
 * What the log and the database of a node hold of a value, from least to most.
 *
 * - "replaced": the database had the value, and has stored another one over it.
 * - "unknown": the node went down with a copy that may not have survived, and has not opened its files since.
 */
export const COPY_STATES = ["none", "replaced", "unknown", "unsynced", "synced"] as const;
export type CopyState = (typeof COPY_STATES)[number];

/** What one node has of a value, from a step of the simulator on. */
export interface CopyChange {
  readonly host: string;
  readonly event: number;
  readonly time: number;
  /** The first trace record of that step, or the next record if the step has none. */
  readonly record: number;
  readonly copy: CopyState;
  /** The place of the copy in the node's log. */
  readonly entry?: number | undefined;
  /** The key under which reads of the node's database find the value. A design may choose a key of its own. */
  readonly storedAs?: string | undefined;
  /** What the client's key has in the database or, without a database, in its last entry of the log. */
  readonly current?: string | null | undefined;
  /** Present in the change in which the node loses its copy. */
  readonly lostBy?: "crash" | "wipe" | "restart" | "truncation" | "new-data" | "removal" | undefined;
  readonly isDown: boolean;
  readonly leads: boolean;
}

/** The copies of one written value in all logs and databases. Stories and their pictures both read it. */
export interface CopyRecord extends Pair {
  readonly nodes: readonly string[];
  /** In order of time. */
  readonly changes: readonly CopyChange[];
}

/** Returns what a node has after a step of the simulator. */
export function copyAt({ changes }: Pick<CopyRecord, "changes">, host: string, event: number): CopyChange {
  const found = changes.findLast((change) => change.host === host && change.event <= event);
  return found ?? { host, event: 0, time: 0, record: 0, copy: "none", isDown: false, leads: false };
}

export function hasCopy({ copy }: Pick<CopyChange, "copy">): boolean {
  return copy === "unsynced" || copy === "synced";
}
