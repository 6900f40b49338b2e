import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { clueAt, endOf, Weight, type Clue, type CausalChain } from "../clues.ts";
import { followVersions } from "../missed/applied-source.ts";
import { followSamples } from "../missed/sampled-source.ts";
import { recordsIn, type StoryRecord } from "../../facts/events.ts";
import { ancestorsOf, includes, lineagesOf, type Lineage, type Version } from "../../facts/lineage.ts";
import { effectsOf, isAt, observationsOf, type QualifiedKey } from "../../facts/observations.ts";
import { findOldRead, findRefusedOrigin, listOrigins, valueReadBy } from "./old-read.ts";
import type { ToldRun } from "../told-run.ts";
import { changeClues, commandsIn } from "../steps/shard-steps.ts";
import { operationClue, storeClue, valueOfVersion } from "../steps/value-clues.ts";
import type { Fact } from "../fact.ts";

/** The version of a key that an operation has read. */
interface Sight {
  readonly read: RecordedOperation;
  readonly at: StoryRecord;
  readonly lineage: Lineage;
  readonly version: Version;
}

/** A change that a read should have included, and the operation that proves it. */
interface Lack extends Sight {
  readonly change: RecordedOperation;
  /**
   * The read that showed the change: an earlier one, or this same read at another key. Undefined if the acknowledgement
   * of the change is the proof.
   */
  readonly witness?: Sight;
}

/**
 * Traces a wrong value that a read returned back to where it went wrong. Whatever the checker calls the anomaly, the value lacks a change,
 * has a change twice, or has a refused change. Example: a counter reads 3 after only two increments by 1.
 */
export async function followValue(run: ToldRun, finding: Finding): Promise<CausalChain> {
  const proof = [finding.operation ?? [], ...(finding.related ?? [])].flat().flatMap((at) => run.operations[at] ?? []);
  const lineageOf = lineagesOf(run);
  const sightsOf = (read: RecordedOperation): Sight[] =>
    observationsOf(read).flatMap((seen) => {
      const [lineage, at] = [lineageOf(seen), endOf(run, read)];
      const version = lineage.versionSeen(read, seen);
      return version === undefined || at === undefined ? [] : { read, at, lineage, version };
    });
  // Without the stores, a read of nothing would seem to lack every write, even if it has returned a deletion.
  const sights = proof
    .filter(({ op }) => !run.isCompiled || op !== "read" || finding.kind === "session-broken")
    .flatMap(sightsOf);
  const reads = (place: QualifiedKey): Sight[] =>
    run.operations.filter((each) => observationsOf(each).some((seen) => isAt(seen, place))).flatMap(sightsOf);
  if (finding.kind === "dirty-read") {
    const chain = await explainDirtyRead(run, sights, reads);
    if (chain !== undefined) return chain;
  }
  const surplus = sights.flatMap((sight) => surplusIn(run, sight) ?? [])[0];
  const torn = sights.flatMap((sight) => tornIn(sight, sights));
  // A session may read old data as long as it never goes back, so no other stale read can stand in for the finding's.
  const isOfSession = finding.kind === "session-broken";
  const suspects = sights.filter(({ read }) => !isOfSession || read === proof[0]);
  const missing = suspects.flatMap((sight) => missingIn(sight, sights));
  const isProven = ({ change, witness }: Lack): boolean => proof.includes(change) || witness !== undefined;
  const named = finding.kind === "wrong-total" ? torn[0] : (missing.find(isProven) ?? torn[0]);
  const lack = named ?? (surplus === undefined ? missing[0] : undefined);
  // A change that was carried out twice overwrites those in between, which then look lost.
  if (surplus !== undefined && (lack === undefined || surplus.keys?.includes(lack.lineage.place.key) === true))
    return surplus;
  if (lack !== undefined) return followLack(run, lack);
  // A checker may name any of the reads that contradict each other, so look at all that have the same promise.
  const [others] = sights.flatMap(({ read, lineage }) => {
    const alike = reads(lineage.place).filter(
      (each) => each.lineage === lineage && each.read.role === read.role && each.read.fresh === read.fresh,
    );
    const distance = (each: Sight): number => Math.abs(each.read.completed - read.completed);
    return alike.flatMap((each) => missingIn(each, alike)).sort((a, b) => distance(a) - distance(b));
  });
  if (others !== undefined && !isOfSession) return followLack(run, others);
  // A session's log positions can prove that a read had to include a change, even if the two overlap in time.
  const [overtaken] = suspects.flatMap((sight) => {
    const change = proof.find((each) => sight.lineage.changes.includes(each) && !includes(sight.version, each));
    return change === undefined || change === sight.read || sight.read.op === "txn" ? [] : { ...sight, change };
  });
  if (overtaken !== undefined && isOfSession) {
    const chain = await followLack(run, overtaken);
    const earlier = proof.slice(1).filter(({ readOnly }) => readOnly);
    return {
      ...chain,
      clues: [...earlier.flatMap((read) => operationClue(run, read, Weight.ESSENTIAL)), ...chain.clues],
    };
  }
  return explainOverlap(run, proof, sights) ?? explainRefusedWrite(run, proof) ?? explainOldRead(run, proof);
}

/** Recognizes by the history alone that a read has returned the value of a write that was reported as failed. */
function explainRefusedWrite(run: ToldRun, [read]: readonly RecordedOperation[]): CausalChain | undefined {
  const [write, at] = [read && findRefusedOrigin(run.operations, read), read && endOf(run, read)];
  if (read === undefined || at === undefined || write?.op !== "write") return undefined;
  const key = read.key ?? "";
  return {
    clues: [...proofClues(run, [read, write]), ...operationClue(run, write, Weight.ESSENTIAL, write.invoked)],
    why: { kind: "why-refused-but-read", key, shown: write.input as string, code: write.error ?? "" },
    missed: { change: write },
    keys: [key],
  };
}

/** Tells an outdated read by the history alone. Without one, it shows the operations of the finding and what they read. */
async function explainOldRead(run: ToldRun, proof: readonly RecordedOperation[]): Promise<CausalChain> {
  // An acknowledged deletion says nothing about why a later write is missing.
  const originOf = (read: RecordedOperation): RecordedOperation[] =>
    listOrigins(run.operations, read)
      .slice(-1)
      .filter(({ op, outcome }) => op !== "delete" || outcome === "info");
  const old = findOldRead(run.operations, proof);
  if (old === undefined) {
    const unsure = proof.flatMap(originOf).filter(({ outcome }) => outcome === "info");
    return { clues: proofClues(run, [...proof, ...unsure]), why: undefined };
  }
  const { read, write, witness } = old;
  const answer = { host: read.node ?? "", key: read.key ?? "", shown: valueReadBy(read) ?? "" };
  const chain = await followSamples(run, old);
  return {
    why: undefined,
    ...chain,
    clues: [...proofClues(run, [read, write, witness ?? [], originOf(read)].flat()), ...(chain?.clues ?? [])],
    seen: witness
      ? { kind: "seen-older", ...answer, value: valueReadBy(witness) ?? "" }
      : { kind: "seen-stale", ...answer, age: read.invoked - write.completed },
    missed: { change: write, witness: witness && endOf(run, witness) },
    keys: [answer.key],
  };
}

/** Returns the operations of a finding as they are. */
function proofClues(run: ToldRun, proof: readonly RecordedOperation[]): Clue[] {
  const clues = proof.flatMap((operation) => operationClue(run, operation, Weight.ESSENTIAL));
  return clues.map((clue, at) => ({ ...clue, wrong: at === 0 }));
}

async function followLack(run: ToldRun, lack: Lack): Promise<CausalChain> {
  const { read, at, lineage, version, change, witness } = lack;
  const host = read.node ?? "";
  const isTorn = witness?.read === read;
  const keys = [...new Set([lineage, witness?.lineage ?? lineage].map(({ place }) => place.key))];
  const clues = [
    { record: at, weight: Weight.ESSENTIAL, wrong: true },
    ...operationClue(run, change, witness ? Weight.HELPFUL : Weight.ESSENTIAL, at.time),
    ...(isTorn
      ? storeClue(witness.lineage, witness.lineage.versionBy(change), Weight.ESSENTIAL)
      : clueAt(witness?.at, Weight.ESSENTIAL)),
  ];
  const torn = isTorn ? explainTornRead(run, lack, witness.lineage) : undefined;
  if (torn !== undefined) return { ...torn, clues: [...clues, ...torn.clues], missed: { change }, keys };
  const miss = { lineage, change, witness: witness?.read, host, shown: version, at, since: read.invoked };
  // On a shared disk there is only one copy, and what matters is which of its files a node has read.
  const sampled = lineage.isShared
    ? undefined
    : await followSamples(run, { read, write: change, witness: miss.witness });
  const chain = sampled ?? (await followVersions(run, miss));
  // The write whose value the read has returned instead.
  const former = version.operation ? operationClue(run, version.operation, Weight.HELPFUL, at.time) : [];
  const answer = { host, key: lineage.place.key, shown: valueOfVersion(lineage, version) };
  const isStale = change.outcome === "ok" && change.completed <= read.invoked;
  const earlier = isStale || isTorn ? undefined : witness;
  const seen: Fact | undefined = isStale
    ? { kind: "seen-stale", ...answer, age: read.invoked - change.completed }
    : earlier && { kind: "seen-older", ...answer, value: valueOfVersion(earlier.lineage, earlier.version) };
  const missed = { change, witness: earlier?.at };
  return { ...chain, clues: [...clues, ...former, ...chain.clues], seen, missed, keys };
}

/** @param other the key at which the same read includes the change */
function explainTornRead(
  run: ToldRun,
  { read, lineage, version, change }: Lack,
  other: Lineage,
): CausalChain | undefined {
  const stored = lineage.versionBy(change);
  const keys = { key: lineage.place.key, otherKey: other.place.key };
  if (stored === undefined) {
    const clues = changeClues(commandsIn(run.trace.records), [other.versionBy(change)?.record]);
    return { clues, why: { kind: "why-half-stored", ...keys } };
  }
  const { record, parent } = stored;
  const isKept = lineage.versions.some((each) => each.parent === stored) || lineage.versions.at(-1) === stored;
  if (parent !== version || !isKept || record === undefined || record.time < read.invoked) return undefined;
  return { clues: storeClue(lineage, stored, Weight.ESSENTIAL), why: { kind: "why-torn", ...keys } };
}

/** Returns the changes that a read lacks, although they were acknowledged or shown to another read before it began. */
function missingIn(sight: Sight, others: readonly Sight[]): Lack[] {
  const { read, lineage, version } = sight;
  const earlier = others.filter((other) => other.lineage === lineage && other.read.completed <= read.invoked);
  return lineage.changes.flatMap((change) => {
    if (change === read || includes(version, change) || isOverwritten(change, sight)) return [];
    if (change.outcome === "ok" && change.completed <= read.invoked) return { ...sight, change };
    const witness = earlier.findLast((other) => includes(other.version, change));
    if (witness === undefined) return [];
    // A read of a register shows only the last write. If this read lacks that write too, follow it instead.
    const shown = lineage.place.space === "register" ? witness.version.operation : undefined;
    const isLacking =
      shown !== undefined && shown !== read && !includes(version, shown) && !isOverwritten(shown, sight);
    return { ...sight, change: isLacking ? shown : change, witness };
  });
}

/** Whether a read of a register may lack a change, because the write that it returned may have overwritten it. */
function isOverwritten(change: RecordedOperation, { lineage, version }: Sight): boolean {
  const own = lineage.versionBy(change);
  // If a replica has replaced the returned version with this change, the change is the newer of the two.
  if (lineage.holdings.some((each) => each.before === version && each.version === own)) return false;
  if (lineage.place.space !== "register" || (own !== undefined && ancestorsOf(own).includes(version))) return false;
  return version.operation !== undefined && version.operation.completed >= change.invoked;
}

/** Returns the changes of several keys that a read includes for one of them and lacks for this one. */
function tornIn(sight: Sight, sights: readonly Sight[]): Lack[] {
  const siblings = sights.filter((other) => other.read === sight.read && other !== sight);
  return sight.lineage.changes.flatMap((change) => {
    if (effectsOf(change).length < 2 || includes(sight.version, change)) return [];
    const witness = siblings.find(({ version }) => includes(version, change));
    return witness === undefined ? [] : { ...sight, change, witness };
  });
}

/** Finds a change that a read includes twice, or although its client was told that it had failed. */
function surplusIn(run: ToldRun, { at, lineage, version }: Sight): CausalChain | undefined {
  const { space, key } = lineage.place;
  const line = ancestorsOf(version);
  // Of a register, only the last write shows.
  for (const each of space === "register" ? [version] : line) {
    const { operation, record } = each;
    if (operation === undefined || record === undefined) continue;
    const first = ancestorsOf(each).findLast((other) => other.operation === operation);
    // Only a counter or a list shows a change twice. A register's value may be stored again for any reason.
    const isTwice = first !== each && space !== "register";
    if (!isTwice && operation.outcome !== "fail") continue;
    const between = first === each || each.parent === first ? [] : storeClue(lineage, each.parent, Weight.IMPORTANT);
    // A client that tries again ends with another refusal than that of the request which was stored.
    const refusal = recordsIn(run, record.time, operation.returned?.time ?? 0).find(
      ({ host, data }) =>
        host === record.host && data.kind === "message-sent" && data.outcome === "refused" && data.aboutKey === key,
    );
    return {
      clues: [
        { record: at, weight: Weight.ESSENTIAL, wrong: true },
        ...clueAt(refusal, Weight.ESSENTIAL).map((clue) => ({ ...clue, act: refusal })),
        ...operationClue(run, operation, Weight.ESSENTIAL, at.time),
        ...storeClue(lineage, first, Weight.ESSENTIAL),
        ...storeClue(lineage, each, Weight.ESSENTIAL),
        ...between,
        ...changeClues(commandsIn(run.trace.records), [first?.record, record]),
      ],
      why: isTwice
        ? { kind: "why-twice", host: record.host, key, value: valueOfVersion(lineage, each) }
        : { kind: "why-refused-but-stored", host: record.host, key, code: operation.error ?? "" },
      missed: { change: operation },
      keys: [key],
    };
  }
  return undefined;
}

/** Explains why the value that a read returned is missing in the last read of its key. */
async function explainDirtyRead(
  run: ToldRun,
  [sight]: readonly Sight[],
  reads: (place: QualifiedKey) => Sight[],
): Promise<CausalChain | undefined> {
  const change = sight?.version.operation;
  if (sight === undefined || change === undefined) return undefined;
  const last = reads(sight.lineage.place).findLast(({ lineage }) => lineage === sight.lineage);
  if (last === undefined || includes(last.version, change)) return undefined;
  const chain = await followLack(run, { ...last, change, witness: sight });
  const clues = chain.clues.map((clue) => ({ ...clue, wrong: clue.record === sight.at && !clue.observed }));
  return { ...chain, clues };
}

/** Explains transactions of which each has missed a change of another while both were running. */
function explainOverlap(
  run: ToldRun,
  proof: readonly RecordedOperation[],
  sights: readonly Sight[],
): CausalChain | undefined {
  const misses = sights.flatMap((sight) => {
    const { read, lineage, version } = sight;
    if (read.op !== "txn") return [];
    const change = proof.find((each) => each !== read && lineage.changes.includes(each) && !includes(version, each));
    const stored = change && lineage.versionBy(change);
    return stored?.record !== undefined && stored.record.time <= read.completed ? { ...sight, stored } : [];
  });
  const [first] = misses;
  if (first === undefined) return undefined;
  const { at, lineage, version, stored } = first;
  const [shown, value] = [valueOfVersion(lineage, version), valueOfVersion(lineage, stored)];
  return {
    clues: [
      ...proofClues(run, proof),
      ...misses.flatMap((miss) => storeClue(miss.lineage, miss.stored, Weight.IMPORTANT)),
    ],
    why: { kind: "why-changed-meanwhile", client: at.host, key: lineage.place.key, shown, value },
    keys: [...new Set(misses.map((miss) => miss.lineage.place.key))],
  };
}
