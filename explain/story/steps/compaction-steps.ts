/** Finds the compaction that removed a table file which a read needed, or that rewrote a client's change, and adds it to a story. */
import { tableName } from "../../../engine/base/file-names.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import { baseName } from "../../contents/formats/files.ts";
import { dropsTable, is, recordsIn, tablesIn, type StoryRecord } from "../../facts/events.ts";
import { clueAt, toChange, Weight, type CausalChain } from "../clues.ts";
import type { ToldRun } from "../told-run.ts";
import { valueReadBy } from "../chains/old-read.ts";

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

/** Adds the compactions that took part in a finding to its causal chain. They are the last steps that a terminal leaves out. */
export function withCompactions(run: ToldRun, chain: CausalChain): CausalChain {
  const compactions = chain.clues.flatMap(({ record }) => {
    const file = nameMissingFile(record);
    return file?.endsWith(".sst") ? clueAt(findCompaction(run, file, record)?.started, Weight.FIRST) : [];
  });
  const { why, cause, clues } = chain;
  const answer = clues.find(({ wrong }) => wrong)?.record;
  const isOpen = why === undefined || cause?.kind === "read-unexplained" || cause?.kind === "read-replaced";
  const rewritten = isOpen && answer ? followRewritten(run, chain, answer) : undefined;
  return { ...chain, ...rewritten, clues: [...compactions, ...(rewritten?.clues ?? []), ...clues] };
}

/** Follows what a node stored last under a key into a compaction, if the node then answered a read with another value. */
function followRewritten(run: ToldRun, { copies, why }: CausalChain, answer: StoryRecord): CausalChain | undefined {
  const read = run.operations.find(({ completed, key }) => completed === answer.time && key === answer.data.key);
  const [{ key = "", node: host = "", invoked = 0 } = {}, shown] = [read, read && valueReadBy(read)];
  const stored = recordsIn(run, 0, answer.time).findLast(
    (each) => is(each, "key-stored") && each.host === host && each.data.key === key,
  );
  if (shown === undefined || stored === undefined || stored.time >= invoked || stored.data.value === shown)
    return undefined;
  const found = followToCompaction(run, stored, answer.time);
  if (found === undefined) return undefined;
  const { flush, started, installed, file } = found;
  const change = toChange({ key, value: String(stored.data.value) });
  // Only the record of copies can show that the value changed in that very compaction.
  const isCause = copies?.changes.some(
    (each) => each.host === host && each.event === installed.event && (each.current ?? NOTHING) === shown,
  );
  return {
    clues: [
      ...clueAt(started, Weight.FIRST),
      ...clueAt(flush, Weight.ESSENTIAL, { kind: "table-flushed", host, file, change }),
    ],
    why: isCause
      ? { kind: "why-compacted", host, file, change, key, shown, evidence: [stored.index, installed.index] }
      : why,
  };
}
