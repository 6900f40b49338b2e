/**
 * Finds an acknowledged write that survived a fault or a move between shards, and the later read that proves it.
 * Example: node-1 acknowledges x = 1 and crashes, node-2 takes over, and a read still returns 1.
 */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { recordsIn, type StoryRecord } from "../../facts/events.ts";
import { takeoversIn } from "../../facts/leaders.ts";
import { includes, replicaOf, type Lineage, type Version } from "../../facts/lineage.ts";
import { effectsOf, isAt, observationsOf } from "../../facts/observations.ts";
import { isDown, isOutage } from "../../facts/outages.ts";
import { clueAt, faultClues, Weight, type Clue } from "../clues.ts";
import type { Fact } from "../fact.ts";
import { promotionClue } from "../missed/sampled-steps.ts";
import { arrivalsOf, commandsIn } from "../steps/shard-steps.ts";
import { holdingClue, operationClue, valueOfVersion } from "../steps/value-clues.ts";
import type { Passage } from "./facts.ts";
import { MAX_TRIED, type Protection, type SafeRun } from "./requests.ts";

/** An acknowledged change, and the version that it produced. */
export interface Written {
  readonly change: RecordedOperation;
  readonly lineage: Lineage;
  readonly version: Version;
  /** Where the version was stored first. */
  readonly first: StoryRecord;
}

/** Finds a write that a node had acknowledged when one of the faults hit it, and that a read returned afterwards. */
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
    return protection(run, written, read, { how: "moved", group: String(group), owner: String(other) }, [
      protecting(copy.record, holdingClue(lineage, copy, Weight.ESSENTIAL)[0]?.fact),
      ...clueAt(arrival, Weight.ESSENTIAL),
    ]);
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
    const [outage] = outageClues(run, [host], completed, completed);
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
      return protection(run, written, read, { how: "caught-up", host, shown: valueOfVersion(lineage, version) }, [
        { ...outage, weight: Weight.ESSENTIAL },
        protecting(caughtUp.record, holdingClue(lineage, caughtUp, Weight.ESSENTIAL)[0]?.fact),
      ]);
    }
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
  const injected = faultClues(run, [fault.host], fault.time, fault.time, Weight.ESSENTIAL).filter(
    ({ record }) => record.time === fault.time,
  );
  const readFrom = ({ host, time }: StoryRecord) => readsOf(run, written, time).find(({ node }) => node === host);
  if (takeover !== undefined && takeover.host !== fault.host) {
    const copy = lineage.holdings.find((each) => each.version === version && each.host === takeover.host);
    // A read from another node will do if the successor's data shows that it took over with the write.
    const hasIt = lineage.heldAt(takeover.index).some((each) => each === copy && each.how === "stored");
    const read = readFrom(takeover) ?? (hasIt ? readsOf(run, written, takeover.time)[0] : undefined);
    const steps = [...injected, ...promotionClue(run, takeover), protecting(takeover)];
    return read && protection(run, written, read, { how: "taken-over", successor: takeover.host }, steps);
  }
  const back = own.find(({ data }) =>
    isDown(fault) ? data.kind === "host-started" : data.kind === "fault-ended" && data.fault === fault.data.fault,
  );
  const read = back && readFrom(back);
  if (back === undefined || read === undefined) return undefined;
  // The end of a fault is nothing that the design does, so no step is marked as its protection.
  if (!isDown(fault))
    return protection(run, written, read, { how: "outlasted" }, [...injected, ...clueAt(back, Weight.ESSENTIAL)]);
  const regained = own.filter(({ index, time }) => index > back.index && time <= read.completed);
  const replayed = regained.findLast(
    ({ data }) => data.kind === "key-replayed" && data.key === lineage.place.key && data.value === version.value,
  );
  const again = lineage.holdings.find((each) => each.version === version && regained.includes(each.record));
  const [found] = [...clueAt(replayed, Weight.ESSENTIAL), ...holdingClue(lineage, again, Weight.ESSENTIAL)];
  const steps = found ? [...clueAt(back, Weight.ESSENTIAL), protecting(found.record, found.fact)] : [protecting(back)];
  return protection(run, written, read, { how: replayed ? "replayed" : "restarted" }, [...injected, ...steps]);
}

/** Tells of a write, the steps in which it was in danger, and a later read that returned it. */
export function protection(
  run: SafeRun,
  { change, lineage, version, first }: Written,
  read: RecordedOperation,
  passage: Passage,
  steps: readonly Clue[],
): Protection {
  const [{ key }, value] = [lineage.place, valueOfVersion(lineage, version)];
  return {
    clues: [...operationClue(run, change, Weight.ESSENTIAL), ...steps, ...operationClue(run, read, Weight.ESSENTIAL)],
    why: { kind: "kept", writer: change.node ?? "", key, value, ...passage, evidence: [first.index] },
    keys: [key],
    acknowledged: change,
  };
}

/** Returns the step in which the design protects the data. */
export function protecting(record: StoryRecord, fact?: Fact): Clue {
  return { record, weight: Weight.ESSENTIAL, fact, protects: true };
}

/** Returns the last change of each key that was acknowledged by a time, the latest first: that one is most at risk. */
function changesUntil({ operations }: SafeRun, time: number): RecordedOperation[] {
  // Deletions are left out of the result: a key that is missing later would not prove that its deletion survived.
  const done = operations.filter((each) => !each.readOnly && each.outcome === "ok" && each.completed <= time);
  const last = new Map(done.sort((a, b) => a.completed - b.completed).map((each) => [each.key ?? each.index, each]));
  return [...last.values()].filter(({ op }) => op !== "delete").sort((a, b) => b.completed - a.completed);
}

export function writtenBy(run: SafeRun, change: RecordedOperation): Written | undefined {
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

/** Returns the crashes and partitions that are in effect on some nodes between two times. */
export function outageClues(run: SafeRun, nodes: readonly string[], from: number, to: number): Clue[] {
  return faultClues(run, nodes, from, to, Weight.IMPORTANT).filter(({ record }) => isOutage(record));
}
