import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { HazardId } from "../../../scenarios/hazards/all.ts";
import { is, dropsTable, recordsIn, tablesIn, type StoryRecord } from "../../facts/events.ts";
import { isTakeover, stillLeads } from "../../facts/leaders.ts";
import { replicaOf } from "../../facts/lineage.ts";
import { isDown, isOutage } from "../../facts/outages.ts";
import { listStaleReads } from "../../facts/stale-reads.ts";
import { storyMessage, clueAt, Weight } from "../clues.ts";
import { heldBackRead, heldBackWrite } from "./held-back-write.ts";
import { keptByLease, keptTable } from "./kept-table.ts";
import {
  keptInCatchUp,
  keptInCompaction,
  keptInMove,
  keptThrough,
  listWritten,
  protection,
  readsOf,
  outageClues,
} from "./kept-write.ts";
import type { Protection, ReadFilter, SafeRun } from "./requests.ts";
import { tableName } from "../../../engine/base/file-names.ts";

type Search = () => Promise<Protection | undefined> | Protection | undefined;

/** What a story of protection must or should be about. */
export interface ProtectionScope {
  /** Its moments come first. */
  readonly hazard?: HazardId | undefined;
  /** Whether the run has stale reads. Nothing but the hazard can then be said to have done no harm. */
  readonly isBesideLag?: boolean;
}

/**
 * Finds the moments at which the data of a run came closest to harm. The searches know no design, and come in the order
 * of the danger.
 */
export async function* followProtection(
  run: SafeRun,
  { hazard, isBesideLag = false }: ProtectionScope,
): AsyncGenerator<Protection> {
  const ofNodes = run.trace.records.filter(({ host }) => run.machines.nodes.includes(host));
  const outages = ofNodes.filter(isOutage);
  const takeovers = ofNodes.filter(isTakeover);
  const ofLeaders = outages.filter(({ host, time }) =>
    takeovers.some((each) => each.host === host && stillLeads(run, replicaOf(each), time - 1)),
  );
  const faults = ofNodes.filter(({ data }) => data.kind === "fault-began" && data.fault !== "operator");
  const isFromReplica: ReadFilter = ({ node, invoked }, ofStore) =>
    takeovers.length > 0 && node !== undefined && !stillLeads(run, { ...replicaOf(ofStore), host: node }, invoked);
  const wipes = ofLeaders.filter((each) => is(each, "host-wiped"));
  const inOutages: Search[] = [
    // A node goes down with a write. If it loses its disk too, even the writes that it has synced are in danger.
    () => keptThrough(run, wipes),
    () => heldBackWrite(run, ofLeaders.filter(isDown)),
    () => keptThrough(run, outages.filter(isDown)),
    // A node is asked although it was down or cut off.
    () => heldBackRead(run, ofLeaders),
    () =>
      heldBackWrite(
        run,
        ofLeaders.filter((each) => !isDown(each)),
      ),
    () => heldBackRead(run, outages),
    () => keptThrough(run, outages),
    () => keptInCatchUp(run, outages),
  ];
  const others: Search[] = [
    () => keptInMove(run),
    // Without an outage, a replica's answer is in more danger than the leader's, because the replica may lag.
    () => keptTable(run, isFromReplica),
    () => keptInCompaction(run, isFromReplica),
    () => heldBackRead(run),
    () => keptTable(run, () => true),
    () => keptInCompaction(run, () => true),
    () => keptThrough(run, faults),
  ];
  const ofHazard =
    hazard === "compaction" || hazard === "manifest" ? searchFiles(run, hazard, isFromReplica) : inOutages;
  for (const search of new Set([...ofHazard, ...(isBesideLag ? [] : [...inOutages, ...others])])) {
    const found = await search();
    if (found !== undefined) yield found;
  }
}

/** Returns the searches for a read that a compaction or a new manifest could have harmed, those of replicas first. */
function searchFiles(run: SafeRun, hazard: "compaction" | "manifest", isFromReplica: ReadFilter): Search[] {
  const stale = new Set(listStaleReads(run.operations).map(({ read }) => read));
  // A read that returns an old value, or none, would look like harm.
  const hasValue = ({ value }: RecordedOperation): boolean => typeof value === "string";
  const isSound: ReadFilter = (read) => hasValue(read) && !stale.has(read.index);
  const filters: ReadFilter[] = [(read, ofStore) => isSound(read, ofStore) && isFromReplica(read, ofStore), isSound];
  if (hazard === "manifest")
    return [
      () => keptByLease(run, isSound, "manifest"),
      // An old manifest often means an old value too. The story must then say so.
      () => {
        const found = keptByLease(run, (read) => hasValue(read) && stale.has(read.index), "manifest");
        return found && { ...found, facts: [storyMessage("note-stale-read")] };
      },
      () => keptInCopy(run, isSound),
      ...filters.map((isWanted) => () => keptInNewManifest(run, isWanted)),
    ];
  return [
    () => keptByLease(run, isSound, "table"),
    ...filters.flatMap((isWanted) => [() => keptTable(run, isWanted), () => keptInCompaction(run, isWanted)]),
  ];
}

/** Finds a full copy that a replica installed although the sender's manifest had changed, and a later read from it. */
function keptInCopy(run: SafeRun, isWanted: ReadFilter): Protection | undefined {
  const { records } = run.trace;
  for (const installed of records.filter((record) => is(record, "full-sync-installed"))) {
    const { host, group } = replicaOf(installed);
    const past = records.slice(0, installed.index).filter((each) => each.data.group === group);
    const began = past.findLast((each) => is(each, "full-sync-began") && each.data.replica === host);
    const ofSender = records.slice(began?.index, installed.index).filter((each) => each.host === began?.host);
    const checkpoint = ofSender.find((each) => is(each, "checkpoint-created") && past.includes(each));
    if (began === undefined || checkpoint === undefined) continue;
    const changed = ofSender.find(
      (each) =>
        each.index > checkpoint.index && each.data.database === checkpoint.data.database && droppedBy(each).length > 0,
    );
    if (changed === undefined) continue;
    const params = { host, sender: began.host, file: tableName(Number(droppedBy(changed)[0])) };
    for (const written of listWritten(run).filter(({ first }) => replicaOf(first).group === group)) {
      const read = readsOf(run, written, installed.time).find(
        (each) => each.node === host && isWanted(each, installed),
      );
      if (read === undefined) continue;
      const steps = [
        ...outageClues(run, [host], 0, began.time).slice(0, 1),
        ...clueAt(checkpoint, Weight.ESSENTIAL, storyMessage("checkpoint-for-copy", { host, sender: began.host })),
        ...clueAt(changed, Weight.ESSENTIAL, storyMessage("manifest-drops", params)),
        { record: installed, weight: Weight.ESSENTIAL, protects: true },
      ];
      return protection(run, written, read, "copied", steps, params);
    }
  }
  return undefined;
}

/** Finds a write that a node had stored when it replaced its manifest, and that it returned afterwards. */
function keptInNewManifest(run: SafeRun, isWanted: ReadFilter): Protection | undefined {
  for (const written of listWritten(run)) {
    const { lineage, version, first } = written;
    const read = readsOf(run, written, 0).findLast((each) => isWanted(each, first));
    const stored = lineage.holdings.findLast(
      (each) => each.host === read?.node && each.version === version && each.how === "stored",
    )?.record;
    if (read === undefined || stored === undefined) continue;
    const own = recordsIn(run, stored.time, read.invoked).filter(
      ({ host, data }) => host === stored.host && data.database === stored.data.database,
    );
    const created = own.find((each) => is(each, "manifest-created"));
    const deleted = own.find(
      (each) => is(each, "file-deleted") && each.index > (created?.index ?? 0) && each.data.file.startsWith("MANIFEST"),
    );
    if (created === undefined || deleted === undefined) continue;
    const steps = [{ record: created, weight: Weight.ESSENTIAL, protects: true }, ...clueAt(deleted, Weight.ESSENTIAL)];
    return protection(run, written, read, "new-manifest", steps, { host: stored.host });
  }
  return undefined;
}

/** Returns the tables that a record removes from its node's version. */
function droppedBy(record: StoryRecord): string[] {
  return is(record, "version-installed")
    ? tablesIn(record.data.removed).filter((table) => dropsTable(record.data, table))
    : [];
}
