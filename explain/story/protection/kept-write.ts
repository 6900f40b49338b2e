import { tableName } from "../../../engine/base/file-names.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { clueAt, faultClues, storyMessage, Weight, type Clue } from "../clues.ts";
import { promotionClue, describeChange } from "../missed/sampled-steps.ts";
import { dropsTable, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { takeoversIn } from "../../facts/leaders.ts";
import { includes, replicaOf, type Lineage, type Version } from "../../facts/lineage.ts";
import { effectsOf, isAt, observationsOf } from "../../facts/observations.ts";
import { isDown, isOutage } from "../../facts/outages.ts";
import { arrivalsOf, commandsIn } from "../steps/shard-steps.ts";
import { holdingClue, operationClue, valueOfVersion } from "../steps/value-clues.ts";
import { MAX_TRIED, type Protection, type ReadFilter, type SafeRun } from "./requests.ts";
import type { Message } from "../../../host/text/message.ts";
import { copyAt, hasCopy, type CopyChange, type CopyRecord } from "../../facts/copy-record.ts";
import { hasUnknownCopies, recordWrite, type CopyScope, type RecordedWrite } from "../copies/record-write.ts";
import { withoutServices } from "../../facts/traffic.ts";

/** Follows an acknowledged write through what could have lost it, to a read that returned it. */

/** These stories are about files, so what a node heard from others before it answered would only distract. */
const OF_FILES = ["compacted", "copied", "new-manifest"] as const;

/** An acknowledged change, and the version that it produced. */
interface Written {
  readonly change: RecordedOperation;
  readonly lineage: Lineage;
  readonly version: Version;
  /** Where the version was stored first. */
  readonly first: StoryRecord;
}

/** Finds a write that a node had acknowledged when one of the faults struck it, and that a read returned afterwards. */
export function keptThrough(run: SafeRun, faults: readonly StoryRecord[]): Protection | undefined {
  let tried = 0;
  for (const fault of faults) {
    const acknowledged = changesUntil(run, fault.time).filter(({ node }) => node === fault.host);
    for (const change of acknowledged) {
      if (++tried > MAX_TRIED) return undefined;
      const written = writtenBy(run, change);
      const found = written && survival(run, written, fault);
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

/** Finds a write that one group had acknowledged, and that a read returned after its key had moved to another. */
export function keptInMove(run: SafeRun): Protection | undefined {
  const commands = commandsIn(run.trace.records);
  const arrivals = commands.filter(({ data }) => data.kind === "shard-hand-over" && data.group === data.owner);
  const candidates = arrivals.flatMap((arrival) =>
    changesUntil(run, arrival.time)
      .filter(({ key = "" }) => arrivalsOf(commands, key).includes(arrival))
      .map((change) => ({ arrival, change })),
  );
  for (const { arrival, change } of candidates.slice(0, MAX_TRIED)) {
    const written = writtenBy(run, change);
    if (written === undefined) continue;
    const { lineage, version, first } = written;
    const [group, other] = [first.data.group, arrival.data.group];
    const copy = lineage.holdings.find(
      (each) => each.version === version && each.group === other && each.record.index < arrival.index,
    );
    const [read] = readsOf(run, written, arrival.time);
    if (copy === undefined || read === undefined || other === group) continue;
    const steps = [
      ...holdingClue(lineage, copy, Weight.ESSENTIAL).map((clue) => ({ ...clue, protects: true })),
      ...clueAt(arrival, Weight.ESSENTIAL),
    ];
    return protection(run, written, read, "moved", steps, { group: String(group), other: String(other) });
  }
  return undefined;
}

/** Finds a write that was acknowledged during the outage of a replica, and that this replica had when it was asked later. */
export function keptInCatchUp(run: SafeRun, outages: readonly StoryRecord[]): Protection | undefined {
  const candidates = outages.flatMap(({ host, time }) =>
    run.operations
      .filter(({ op, outcome, invoked, node }) => op === "write" && outcome === "ok" && invoked > time && node !== host)
      .map((change) => ({ host, change })),
  );
  for (const { host, change } of candidates.slice(0, MAX_TRIED)) {
    const { completed } = change;
    const outage = faultClues(run, [host], completed, completed, Weight.ESSENTIAL).find(({ record }) =>
      isOutage(record),
    );
    const written = outage && writtenBy(run, change);
    if (outage === undefined || written === undefined) continue;
    const { lineage } = written;
    const [caughtUp, ...newer] = lineage.holdings.filter(
      (each) => each.host === host && includes(each.version, change),
    );
    if (caughtUp === undefined || caughtUp.record.time <= completed) continue;
    // The key may have been written again by the time that somebody asks this replica.
    for (const { version, record } of [caughtUp, ...newer].slice(0, MAX_TRIED)) {
      const read = readsOf(run, { lineage, version }, record.time).find(({ node }) => node === host);
      if (read === undefined) continue;
      const steps = holdingClue(lineage, caughtUp, Weight.ESSENTIAL).map((clue) => ({ ...clue, protects: true }));
      return protection(run, written, read, "caught-up", [outage, ...steps], {
        host,
        got: valueOfVersion(lineage, version),
      });
    }
  }
  return undefined;
}

/** Finds a write that a read returned after a compaction had replaced the table to which it had been flushed. */
export function keptInCompaction(run: SafeRun, isWanted: ReadFilter): Protection | undefined {
  for (const written of listWritten(run)) {
    const read = readsOf(run, written, 0).findLast((each) => isWanted(each, written.first));
    const stored = written.lineage.holdings.findLast(
      ({ host, version, how }) => host === read?.node && version === written.version && how === "stored",
    )?.record;
    if (read === undefined || stored === undefined) continue;
    const own = recordsIn(run, stored.time, read.invoked).filter(({ host }) => host === stored.host);
    // After a restart or a copy, the same numbers may belong to other writes and tables.
    if (own.some(({ data }) => data.kind === "database-opened")) continue;
    const later = own.filter(({ data }) => data.database === stored.data.database);
    const installed = later.filter(({ data }) => data.kind === "version-installed");
    const flush = installed.find(({ data }) => Number(data.flushed) >= Number(stored.data.sequence));
    const table = String(flush?.data.added);
    const replaced = installed.find(({ data }) => dropsTable(data, table));
    const file = tableName(Number(table));
    const deleted = later.find(({ data }) => data.kind === "file-deleted" && data.file === file);
    if (flush === undefined || replaced === undefined || deleted === undefined) continue;
    const params = { host: stored.host, deleter: stored.host, file, key: written.lineage.place.key };
    const steps = [
      ...clueAt(flush, Weight.ESSENTIAL, storyMessage("flushed-to", params)),
      { record: replaced, weight: Weight.ESSENTIAL, message: storyMessage("table-replaced", params), protects: true },
      ...clueAt(deleted, Weight.ESSENTIAL),
    ];
    return protection(run, written, read, "compacted", steps, params);
  }
  return undefined;
}

/** Tells how a write got past a fault: with a successor, with a restart, or because the node was left alone. */
function survival(run: SafeRun, written: Written, fault: StoryRecord): Protection | undefined {
  const { lineage, version, first } = written;
  const { group } = replicaOf(first);
  const later = recordsIn(run, fault.time, Infinity).filter(({ index }) => index > fault.index);
  const own = later.filter(({ host }) => host === fault.host);
  const [takeover] = takeoversIn(later, group);
  const struck = faultClues(run, [fault.host], fault.time, fault.time, Weight.ESSENTIAL).filter(
    ({ record }) => record.time === fault.time,
  );
  const params = { value: valueOfVersion(lineage, version), ...lineage.place };
  const readFrom = ({ host, time }: StoryRecord) => readsOf(run, written, time).find(({ node }) => node === host);
  if (takeover !== undefined && takeover.host !== fault.host) {
    const copy = lineage.holdings.find((each) => each.version === version && each.host === takeover.host);
    // A read from another node will do if the successor's data shows that it took over with the write.
    const hasIt = lineage.heldAt(takeover.index).some((each) => each === copy && each.how === "stored");
    const read = readFrom(takeover) ?? (hasIt ? readsOf(run, written, takeover.time)[0] : undefined);
    const step = { record: takeover, weight: Weight.ESSENTIAL, protects: true };
    const steps = [...struck, ...promotionClue(run, takeover), step];
    const found = read && protection(run, written, read, "taken-over", steps, { successor: takeover.host });
    return found && { ...found, keeper: takeover.host };
  }
  const back = own.find(({ data }) =>
    isDown(fault) ? data.kind === "host-started" : data.kind === "fault-ended" && data.fault === fault.data.fault,
  );
  const read = back && readFrom(back);
  if (back === undefined || read === undefined) return undefined;
  if (!isDown(fault)) {
    const step = { record: back, weight: Weight.ESSENTIAL, protects: true };
    return protection(run, written, read, "outlasted", [...struck, step]);
  }
  const regained = own.filter(({ index, time }) => index > back.index && time <= read.completed);
  const replayed = regained.findLast(
    ({ data }) => data.kind === "key-replayed" && data.key === params.key && data.value === version.value,
  );
  const again = lineage.holdings.find((each) => each.version === version && regained.includes(each.record));
  const [found] = [...clueAt(replayed, Weight.ESSENTIAL), ...holdingClue(lineage, again, Weight.ESSENTIAL)];
  const restart = { record: back, weight: Weight.ESSENTIAL };
  const steps = found === undefined ? [{ ...restart, protects: true }] : [restart, { ...found, protects: true }];
  return protection(run, written, read, replayed === undefined ? "restarted" : "replayed", [...struck, ...steps]);
}

/** Tells of a write, the steps in which it was in danger, and a later read that returned it. */
export function protection(
  run: SafeRun,
  { change, lineage, version, first }: Written,
  read: RecordedOperation,
  how: "taken-over" | "restarted" | "replayed" | "outlasted" | "moved" | "caught-up" | (typeof OF_FILES)[number],
  steps: readonly Clue[],
  more: Readonly<Record<string, string>> = {},
): Protection {
  const { key } = lineage.place;
  const params = {
    ...lineage.place,
    value: valueOfVersion(lineage, version),
    writer: change.node ?? "",
    operation: change.index,
    read: read.index,
    storeRecord: first.index,
    ...more,
  };
  return {
    titles: [`kept-${how === "replayed" ? "restarted" : how}`],
    clues: [...operationClue(run, change, Weight.ESSENTIAL), ...steps, ...operationClue(run, read, Weight.ESSENTIAL)],
    why: storyMessage(`kept-${how}`, params),
    keys: [key],
    acknowledged: change,
    ...(OF_FILES.every((each) => each !== how) && { read }),
  };
}

/** Returns the last change of each key that was acknowledged by a time, the latest first: that one is most at risk. */
function changesUntil({ operations }: SafeRun, time: number): RecordedOperation[] {
  // Deletions are left out of the result: a key that is missing later would not prove that its deletion survived.
  const done = operations.filter((each) => !each.readOnly && each.outcome === "ok" && each.completed <= time);
  const last = new Map(done.sort((a, b) => a.completed - b.completed).map((each) => [each.key ?? each.index, each]));
  return [...last.values()].filter(({ op }) => op !== "delete").sort((a, b) => b.completed - a.completed);
}

/** Returns the last acknowledged writes of a run, in the order in which they began. */
export function listWritten(run: SafeRun): Written[] {
  const changes = run.operations.filter(({ op, outcome }) => op === "write" && outcome === "ok");
  return changes.slice(-MAX_TRIED).flatMap((change) => writtenBy(run, change) ?? []);
}

function writtenBy(run: SafeRun, change: RecordedOperation): Written | undefined {
  const [place] = effectsOf(change);
  const lineage = place && run.lineageOf(place);
  const version = lineage?.versionBy(change);
  return lineage && version?.record && { change, lineage, version, first: version.record };
}

/** Returns the reads that began at a time or later, and returned exactly the version. */
export function readsOf(
  { operations }: SafeRun,
  { lineage, version }: Pick<Written, "lineage" | "version">,
  from: number,
): RecordedOperation[] {
  return operations.filter(
    (read) =>
      read.readOnly &&
      read.invoked >= from &&
      observationsOf(read).some((seen) => isAt(seen, lineage.place) && lineage.versionSeen(read, seen) === version),
  );
}

/** A record may repeat the run from its start. Beyond this many events, a run without harm is not worth that wait. */
const MAX_EVENTS = 200_000;

/** Records the copies of a write; undefined if they are not all known, or if the nodes share a single copy. */
export async function recordSafeWrite(
  run: SafeRun,
  write: RecordedOperation,
  scope: CopyScope,
): Promise<RecordedWrite | undefined> {
  if (scope.end.event > MAX_EVENTS || hasUnknownCopies(run, write)) return undefined;
  if (run.lineageOf({ space: "register", key: write.key ?? "" }).isShared) return undefined;
  const recorded = await recordWrite(run, write, scope);
  return typeof recorded === "object" ? recorded : undefined;
}

/** Returns the nodes that have synced the write after an event, and says which share of all nodes they are. */
export function countSynced(record: CopyRecord, event: number): { holders: string[]; share: Message } {
  const nodes = withoutServices(record.nodes);
  const holders = nodes.filter((node) => copyAt(record, node, event).copy === "synced");
  const counts = { synced: holders.length, nodes: nodes.length };
  if (2 * counts.synced <= counts.nodes) return { holders, share: storyMessage("copies-share", counts) };
  return { holders, share: storyMessage(counts.nodes === 1 ? "copies-share-single" : "copies-share-majority", counts) };
}

/** Finds the change in which a node first synced the write by an event, or else first stored it. */
export function findGain({ changes }: CopyRecord, host: string, until: number): CopyChange | undefined {
  const own = changes.filter((each) => each.host === host && each.event <= until);
  return own.find(({ copy }) => copy === "synced") ?? own.find(hasCopy);
}

/** Returns the step in which a node gets, applies or loses its copy. */
export function changeClue(run: SafeRun, record: CopyRecord, change: CopyChange | undefined): Clue[] {
  const at = change && run.trace.records[change.record];
  if (change === undefined || at === undefined) return [];
  const { host, lostBy } = change;
  const message = describeChange(record, change, lostBy === undefined ? "has" : `lost-${lostBy}`);
  const clue = { record: at, message, observed: change, weight: Weight.ESSENTIAL };
  // A clue with a host goes to the end of its event. A gain must stay ahead of an acknowledgement in the same event.
  return [lostBy === undefined && at.host === host ? clue : { ...clue, host }];
}

/** Returns the crashes and partitions that are in effect on some nodes between two times. */
export function outageClues(run: SafeRun, nodes: readonly string[], from: number, to: number): Clue[] {
  return faultClues(run, nodes, from, to, Weight.IMPORTANT).filter(({ record }) => isOutage(record));
}
