/** Finds a table file that a compaction replaced while a reader still used it, and that was not deleted before the read had ended. */
import { tableName } from "../../../engine/base/file-names.ts";
import { traceOfRead } from "../../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { clueAt, endOf, Weight, type Clue } from "../clues.ts";
import { dropsTable, recordsIn, tablesIn, is, type StoryRecord } from "../../facts/events.ts";
import { protecting } from "./kept-write.ts";
import { MAX_TRIED, type Protection, type ReadFilter, type SafeRun } from "./requests.ts";
import { endOfLease, isGrantTo, isLeaseHeld, leasedTables } from "../../facts/table-leases.ts";

/** Finds a read of a version whose table a compaction had replaced, and shows that the file outlived the read. */
export function keptTable(run: SafeRun, isWanted: ReadFilter): Protection | undefined {
  const { records } = run.trace;
  const compactions = records.filter(({ data }) => data.kind === "version-installed" && data.removed !== "");
  const loads = records.filter(({ data }) => data.kind === "manifest-read");
  let tried = 0;
  for (const used of records) {
    const { host, index, data } = used;
    if (data.kind !== "tables-released" && data.kind !== "get-served") continue;
    // "tables-released" lists its tables. For "get-served", the "manifest-read" of the same version lists them.
    const listing =
      data.kind === "tables-released"
        ? used
        : loads.findLast((each) => each.host === host && each.index < index && each.data.version === data.version);
    const held = tablesIn(listing?.data.files);
    const isOwn = (record: StoryRecord): boolean =>
      record.data.database === listing?.data.database && (record.host === host || listing !== used);
    const dropped = (record: StoryRecord): string | undefined => held.find((table) => dropsTable(record.data, table));
    const replaced = compactions.findLast((each) => each.index < index && isOwn(each) && dropped(each) !== undefined);
    if (replaced === undefined) continue;
    if (++tried > MAX_TRIED) return undefined;
    const file = tableName(Number(dropped(replaced)));
    const deleted = recordsIn(run, replaced.time, Infinity).find(
      (each) => each.data.kind === "file-delete-started" && each.data.file === file && isOwn(each),
    );
    const read = readBehind(run, used);
    if ((deleted?.index ?? Infinity) < index || read === undefined || !isWanted(read, used)) continue;
    return describeRead(run, read, { kind: "table-kept", by: "read", host, file, deleter: replaced.host }, [
      ...clueAt(listing === used ? undefined : listing, Weight.IMPORTANT),
      ...clueAt(replaced, Weight.ESSENTIAL, { kind: "table-changed", how: "replaced", host: replaced.host, file }),
      protecting(used),
      ...clueAt(deleted, Weight.ESSENTIAL),
    ]);
  }
  return undefined;
}

/** Puts some steps between a read and the write whose value it has returned, if that was acknowledged by then. */
function describeRead(
  run: SafeRun,
  read: RecordedOperation,
  why: Protection["why"],
  steps: readonly Clue[],
): Protection {
  const acknowledged = run.operations.find(
    ({ op, key, input, completed }) =>
      op === "write" && key === read.key && input === read.value && completed <= read.completed,
  );
  const ends = [acknowledged, read].flatMap((each) => clueAt(each && endOf(run, each), Weight.ESSENTIAL));
  return { clues: [...ends, ...steps], why, keys: read.key === undefined ? [] : [read.key], acknowledged };
}

/** Finds a client's successful read that a record has led to. */
function readBehind({ operations, trace }: SafeRun, used: StoryRecord): RecordedOperation | undefined {
  const open = operations.filter(
    ({ readOnly, outcome, node, invoked, completed }) =>
      readOnly && outcome === "ok" && node === used.host && invoked <= used.time && used.time <= completed,
  );
  if (used.data.kind === "get-served") return open.find((read) => traceOfRead(read, trace.records) === used);
  // The engine's record does not name the read, so it can be attributed only if exactly one read was under way.
  return open.length === 1 ? open[0] : undefined;
}

/** A read of a replica, and a table of its version that was replaced while the replica still used that table. */
interface LeasedRead {
  readonly file: string;
  readonly loaded: StoryRecord;
  readonly granted: StoryRecord;
  readonly held: StoryRecord;
  readonly served: StoryRecord;
  readonly replaced: StoryRecord;
  /** The primary's next manifest, if it was begun between the loading and the read. */
  readonly renewed: StoryRecord | undefined;
  /** The primary's decision to keep the file. Soon after its start, it keeps all files without one. */
  readonly kept: StoryRecord | undefined;
  readonly deleted: StoryRecord | undefined;
  /** Whether the replica had opened the file by the end of the read. */
  readonly isOpened: boolean;
}

/** @param of with "manifest", only a read counts whose manifest the primary had replaced */
export function keptByLease(run: SafeRun, isWanted: ReadFilter, of: "table" | "manifest"): Protection | undefined {
  const candidates = run.machines.nodes
    .flatMap((host) => listLeasedReads(run, host))
    .filter(({ renewed }) => of === "table" || renewed !== undefined)
    .sort((a, b) => rateClarity(b) - rateClarity(a));
  for (const found of candidates) {
    const read = readBehind(run, found.served);
    if (read !== undefined && isWanted(read, found.served)) return describeLease(run, found, read, of);
  }
  return undefined;
}

function listLeasedReads({ trace: { records } }: SafeRun, host: string): LeasedRead[] {
  const own = records.filter((record) => record.host === host);
  const loads = own.filter((record) => is(record, "manifest-read"));
  const leases = own.filter(isLeaseHeld);
  const grants = records.filter((record) => isGrantTo(record, host));
  const changes = records.filter((record) => is(record, "version-installed", "manifest-created"));
  const ofFiles = records.filter(
    (record) => is(record, "table-opened", "file-delete-started") || record.data.outcome === "kept",
  );
  const listTables = (served: StoryRecord): LeasedRead[] => {
    const { index, data } = served;
    const loaded = loads.findLast((each) => each.index < index && each.data.version === data.version);
    if (loaded === undefined) return [];
    const ofPrimary = changes.filter((each) => each.data.database === loaded.data.database);
    const renewed = ofPrimary.find(
      (each) => is(each, "manifest-created") && each.index > loaded.index && each.index < index,
    );
    return tablesIn(loaded.data.files).flatMap((table) => {
      const replaced = ofPrimary.find((each) => dropsTable(each.data, table));
      const end = loads.find((each) => each.index > index && !tablesIn(each.data.files).includes(table))?.index;
      if (replaced === undefined || replaced.index > (end ?? Infinity)) return [];
      const last = replaced.index > index ? replaced : served;
      const held = leases.findLast((each) => each.index < last.index);
      if (held === undefined || !leasedTables(held).includes(table) || endOfLease(held) < last.time) return [];
      const earlier = grants.filter((each) => each.index < held.index);
      const granted = earlier[earlier.findLastIndex((each) => !leasedTables(each).includes(table)) + 1];
      const file = tableName(Number(table));
      const ofFile = ofFiles.filter((each) => each.data.file === file);
      const deleted = ofFile.find(
        (each) => is(each, "file-delete-started") && each.data.database === loaded.data.database,
      );
      if (granted === undefined || (deleted?.index ?? Infinity) < last.index) return [];
      const kept = ofFile.find(
        (each) => is(each, "decided") && each.index > granted.index && each.time <= endOfLease(held),
      );
      const isOpened = ofFile.some((each) => each.host === host && each.index < index);
      return { file, loaded, granted, held, served, replaced, renewed, kept, deleted, isOpened };
    });
  };
  return own.filter((record) => is(record, "get-served")).flatMap(listTables);
}

/** The clearest case is a read after the compaction, of a file that the primary has kept for an earlier lease. */
function rateClarity({ granted, served, replaced, kept, isOpened }: LeasedRead): number {
  const traits = [
    (kept?.index ?? Infinity) < served.index,
    replaced.index < served.index,
    isOpened,
    granted.index < replaced.index,
  ];
  return traits.reduce((rating, trait) => 2 * rating + Number(trait), 0);
}

function describeLease(run: SafeRun, found: LeasedRead, read: RecordedOperation, of: "table" | "manifest"): Protection {
  const { file, loaded, granted, held, served, replaced, renewed, kept, deleted } = found;
  const [{ host }, { host: deleter }] = [served, replaced];
  const steps: Clue[] = [
    ...clueAt(granted, Weight.ESSENTIAL, { kind: "table-leased", host: deleter, file, holder: host }),
    ...clueAt(replaced, Weight.ESSENTIAL, {
      kind: "table-changed",
      how: kept ? "replaced" : "stays",
      host: deleter,
      file,
    }),
    ...clueAt(kept, Weight.ESSENTIAL),
  ];
  // The file is saved in the last of these steps, when it has both been replaced and been leased.
  const saving = Math.max(...steps.map(({ record }) => record.index));
  const why = { kind: "table-kept", by: "lease", host, deleter, file, evidence: [held.index, served.index] } as const;
  return describeRead(run, read, of === "manifest" ? { ...why, isOfOldManifest: true } : why, [
    ...[loaded, of === "manifest" ? renewed : undefined].flatMap((each) => clueAt(each, Weight.ESSENTIAL)),
    ...steps.map((clue) => ({ ...clue, protects: clue.record.index === saving })),
    ...clueAt(deleted, Weight.ESSENTIAL),
  ]);
}
