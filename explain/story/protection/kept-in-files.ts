/** Finds an acknowledged write that a read still returned after a compaction, a new manifest, or a full copy to a replica. */
import { tableName } from "../../../engine/base/file-names.ts";
import { dropsTable, is, recordsIn, tablesIn, type StoryRecord } from "../../facts/events.ts";
import { replicaOf } from "../../facts/lineage.ts";
import { clueAt, toChange, Weight } from "../clues.ts";
import { followToCompaction } from "../steps/compaction-steps.ts";
import { outageClues, protection, protecting, readsOf, writtenBy, type Written } from "./kept-write.ts";
import { MAX_TRIED, type Protection, type ReadFilter, type SafeRun } from "./requests.ts";

/** Finds a write that a read returned after a compaction had replaced the table to which it had been flushed. */
export function keptInCompaction(run: SafeRun, isWanted: ReadFilter): Protection | undefined {
  for (const { written, stored, read } of findLastReads(run, isWanted)) {
    const compaction = followToCompaction(run, stored, read.invoked);
    if (compaction === undefined) continue;
    const [{ host }, { file, flush, installed, later }] = [stored, compaction];
    const [deleting, deleted] = later.filter(
      (each) => is(each, "file-delete-started", "file-deleted") && each.data.file === file,
    );
    if (deleting === undefined || deleting.index < installed.index || deleted?.data.kind !== "file-deleted") continue;
    const change = toChange({ key: written.lineage.place.key, value: written.version.value });
    return protection(run, written, read, { how: "compacted", host, file }, [
      ...clueAt(flush, Weight.ESSENTIAL, { kind: "table-flushed", host, file, change }),
      protecting(installed, { kind: "table-changed", how: "replaced", host, file }),
      ...clueAt(deleted, Weight.ESSENTIAL),
    ]);
  }
  return undefined;
}

/** Finds a write that a node had stored when it replaced its manifest, and that it returned afterwards. */
export function keptInNewManifest(run: SafeRun, isWanted: ReadFilter): Protection | undefined {
  for (const { written, stored, read } of findLastReads(run, isWanted)) {
    const own = recordsIn(run, stored.time, read.invoked).filter(
      ({ host, data }) => host === stored.host && data.database === stored.data.database,
    );
    const created = own.find((each) => is(each, "manifest-created"));
    const deleted = own.find(
      (each) => is(each, "file-deleted") && each.index > (created?.index ?? 0) && each.data.file.startsWith("MANIFEST"),
    );
    if (created === undefined || deleted === undefined) continue;
    const steps = [protecting(created), ...clueAt(deleted, Weight.ESSENTIAL)];
    return protection(run, written, read, { how: "new-manifest", host: stored.host }, steps);
  }
  return undefined;
}

/** Finds a full copy that a replica installed although the sender's manifest had changed, and a later read from it. */
export function keptInCopy(run: SafeRun, isWanted: ReadFilter): Protection | undefined {
  const { records } = run.trace;
  for (const installed of records.filter((record) => is(record, "full-sync-installed"))) {
    const { host, group } = replicaOf(installed);
    const past = records.slice(0, installed.index).filter((each) => each.data.group === group);
    const began = past.findLast((each) => is(each, "full-sync-began") && each.data.replica === host);
    const ofSender = records.slice(began?.index, installed.index).filter((each) => each.host === began?.host);
    const checkpoint = ofSender.find((each) => is(each, "checkpoint-created") && past.includes(each));
    if (began === undefined || checkpoint === undefined) continue;
    const changed = ofSender.find(
      (each) => each.index > checkpoint.index && each.data.database === checkpoint.data.database && droppedBy(each),
    );
    if (changed === undefined) continue;
    const [sender, file] = [began.host, tableName(Number(droppedBy(changed)))];
    for (const written of listWritten(run).filter(({ first }) => replicaOf(first).group === group)) {
      const read = readsOf(run, written, installed.time).find(
        (each) => each.node === host && isWanted(each, installed),
      );
      if (read === undefined) continue;
      return protection(run, written, read, { how: "copied", host, sender }, [
        ...outageClues(run, [host], 0, began.time).slice(0, 1),
        ...clueAt(checkpoint, Weight.ESSENTIAL, { kind: "checkpoint-for-copy", host: sender, to: host }),
        ...clueAt(changed, Weight.ESSENTIAL, { kind: "table-changed", how: "unlisted", host: sender, file }),
        protecting(installed),
      ]);
    }
  }
  return undefined;
}

/** Returns the first table that a record removes from its node's version. */
function droppedBy({ data }: StoryRecord): string | undefined {
  return tablesIn(data.kind === "version-installed" && data.removed).find((table) => dropsTable(data, table));
}

/** Finds for each write the last read that returned it, and where the node of that read had stored it. */
function* findLastReads(run: SafeRun, isWanted: ReadFilter) {
  for (const written of listWritten(run)) {
    const read = readsOf(run, written, 0).findLast((each) => isWanted(each, written.first));
    const stored = written.lineage.holdings.findLast(
      ({ host, version, how }) => host === read?.node && version === written.version && how === "stored",
    )?.record;
    if (read !== undefined && stored !== undefined) yield { written, stored, read };
  }
}

/** Returns the last acknowledged writes of a run, in the order in which they began. */
function listWritten(run: SafeRun): Written[] {
  const changes = run.operations.filter(({ op, outcome }) => op === "write" && outcome === "ok");
  return changes.slice(-MAX_TRIED).flatMap((change) => writtenBy(run, change) ?? []);
}
