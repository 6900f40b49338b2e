import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { FileChange, Hazard } from "../../../scenarios/hazards/all.ts";
import { is } from "../../facts/events.ts";
import { isTakeover, stillLeads } from "../../facts/leaders.ts";
import { replicaOf } from "../../facts/lineage.ts";
import { isDown, isOutage } from "../../facts/outages.ts";
import { listStaleReads } from "../../facts/stale-reads.ts";
import { heldBackRead } from "./held-back-read.ts";
import { heldBackWrite } from "./held-back-write.ts";
import { keptInCompaction, keptInCopy, keptInNewManifest } from "./kept-in-files.ts";
import { keptByLease, keptTable } from "./kept-table.ts";
import { keptInCatchUp, keptInMove, keptThrough } from "./kept-write.ts";
import type { Protection, ReadFilter, SafeRun } from "./requests.ts";

type Search = () => Promise<Protection | undefined> | Protection | undefined;

/** What a story of protection must or should be about. */
export interface ProtectionScope {
  /** Its moments come first. */
  readonly hazard?: Hazard | undefined;
  /** Whether the run has stale reads. Nothing but the hazard can then be said to have done no harm. */
  readonly isBesideLag?: boolean;
}

/**
 * Finds the moment at which a safe run came closest to harming its data, such as a leader's crash just after it acknowledged a write. The
 * searches work for any design. They are tried from the most to the least dangerous situation, and the first match wins.
 */
export async function followProtection(
  run: SafeRun,
  { hazard, isBesideLag = false }: ProtectionScope,
): Promise<Protection | undefined> {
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
  const ofHazard = hazard?.fileChange === undefined ? inOutages : searchFiles(run, hazard.fileChange, isFromReplica);
  for (const search of new Set([...ofHazard, ...(isBesideLag ? [] : [...inOutages, ...others])])) {
    const found = await search();
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns the searches for a read that a compaction or a new manifest could have harmed, those of replicas first. */
function searchFiles(run: SafeRun, change: FileChange, isFromReplica: ReadFilter): Search[] {
  const stale = new Set(listStaleReads(run.operations).map(({ read }) => read));
  // A read that returns an old value, or none, would look like harm.
  const hasValue = ({ value }: RecordedOperation): boolean => typeof value === "string";
  const isSound: ReadFilter = (read) => hasValue(read) && !stale.has(read.index);
  const filters: ReadFilter[] = [(read, ofStore) => isSound(read, ofStore) && isFromReplica(read, ofStore), isSound];
  if (change === "manifest")
    return [
      () => keptByLease(run, isSound, "manifest"),
      // An old manifest often means an old value too. The story must then say so.
      () => {
        const found = keptByLease(run, (read) => hasValue(read) && stale.has(read.index), "manifest");
        return found && { ...found, facts: [{ kind: "read-was-stale" }] };
      },
      () => keptInCopy(run, isSound),
      ...filters.map((isWanted) => () => keptInNewManifest(run, isWanted)),
    ];
  return [
    () => keptByLease(run, isSound, "table"),
    ...filters.flatMap((isWanted) => [() => keptTable(run, isWanted), () => keptInCompaction(run, isWanted)]),
  ];
}
