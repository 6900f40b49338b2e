/** Finds the compactions that have taken a table away, or have rewritten a change. */
import { tableName } from "../../../engine/base/file-names.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import { baseName } from "../../contents/formats/files.ts";
import { dropsTable, is, recordsIn, tablesIn, type StoryRecord } from "../../facts/events.ts";
import { writtenBy } from "../../facts/observations.ts";
import { clueAt, Weight, type Clue } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";

interface Compaction {
  readonly file: string;
  readonly started: StoryRecord;
  /** The first version without the file. */
  readonly installed: StoryRecord;
}

/** Finds the compaction that had replaced a table by a record. Without a shared disk, only one of that machine counts. */
export function findCompaction(run: ToldRun, file: string, at: StoryRecord): Compaction | undefined {
  const isOfDatabase = ({ host, data }: StoryRecord): boolean =>
    run.machines.disks.length > 0 || (host === at.host && [undefined, data.database].includes(at.data.database));
  return findCompactionIn(run.trace.records.slice(0, at.index).filter(isOfDatabase), file);
}

function findCompactionIn(records: readonly StoryRecord[], file: string): Compaction | undefined {
  const table = String(Number.parseInt(file, 10));
  const installed = records.findLast((each) => is(each, "version-installed") && dropsTable(each.data, table));
  const started = records.findLast(
    (each) =>
      is(each, "compaction-started") &&
      each.index < (installed?.index ?? 0) &&
      tablesIn(each.data.inputs).includes(table),
  );
  return installed && started && { file, started, installed };
}

/**
 * Follows a stored change until a time: into its table, and through the compaction of that table.
 *
 * @returns also the later records of its database
 */
export function followToCompaction(run: ToldRun, stored: StoryRecord, until: number) {
  const { database, sequence } = stored.data;
  const own = recordsIn(run, stored.time, until).filter(({ host }) => host === stored.host);
  // After a restart or a copy, the same numbers may belong to other writes and tables.
  const reopened = own.find((each) => is(each, "database-opened"))?.index ?? Infinity;
  const later = own.filter(({ index, data }) => index < reopened && data.database === database);
  const flush = later.find((each) => is(each, "version-installed") && each.data.flushed >= Number(sequence));
  const compaction = flush && findCompactionIn(later, tableName(Number(flush.data.added)));
  return compaction && { ...compaction, flush, later };
}

/** Returns the name of the file that a call has not found, or that a replica has asked too late to keep. */
export function nameMissingFile({ data: { kind, code, path, file, tables } }: StoryRecord): string | undefined {
  if (kind === "lease-too-late") return tableName(Number(tablesIn(tables)[0]));
  if (kind === "table-missing" || kind === "get-failed") return typeof file === "string" ? file : undefined;
  const isGone = kind.endsWith("-failed") && (code === "ESTALE" || code === "ENOENT") && typeof path === "string";
  return isGone ? baseName(path) : undefined;
}

/** Returns the compactions of the tables that some steps have not found. No shortening of the story leaves them out. */
export function missingTableClues(run: ToldRun, steps: readonly Clue[]): Clue[] {
  return steps.flatMap(({ record }) => {
    const file = nameMissingFile(record);
    return file?.endsWith(".sst") ? clueAt(findCompaction(run, file, record)?.started, Weight.FIRST) : [];
  });
}

/** Returns the flush and the compaction of a change that a read lacks, although it was the last that its node had stored. */
export function rewrittenChangeClues(run: ToldRun, change: RecordedOperation, answer: StoryRecord): Clue[] {
  const { key = "" } = change;
  const stored = recordsIn(run, change.invoked, answer.time).findLast(
    (each) => is(each, "key-stored") && each.host === answer.data.node && each.data.key === key,
  );
  const isOfChange = stored !== undefined && stored.data.value === (writtenBy(change) ?? NOTHING);
  const found = isOfChange ? followToCompaction(run, stored, answer.time) : undefined;
  if (found === undefined) return [];
  const { flush, started, file } = found;
  return [
    ...clueAt(started, Weight.FIRST),
    ...clueAt(flush, Weight.ESSENTIAL, { kind: "table-flushed", host: started.host, file, key }),
  ];
}
