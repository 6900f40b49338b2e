/** Finds what happened to the data of a run, by checks that do not depend on what its mode promises. */

import { describeValue } from "../../checkers/support/describe-value.ts";
import type { Operation } from "../../checkers/history.ts";
import { harmOfDisorder, MISSING_DATA, type ReadFlaw } from "../../checkers/register-flaws.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import type { Finding } from "../scenario.ts";
import { allowedRollbacks } from "./durability/bounded-loss.ts";
import { HARMS, type FoundHarm, type Harm } from "./data-outcome.ts";
import type { Evidence } from "./evidence.ts";
import { findFailedReads } from "./availability/failed-reads.ts";
import { findingOf } from "./findings.ts";
import { divergedReplicas, findLostWrites, lostChanges, undoneReads } from "./durability/healed-cluster.ts";
import { isJudgedByLevel } from "./consistency/isolation.ts";
import { findOfflineKeys } from "./availability/offline.ts";
import { isBinding } from "./promise-status.ts";
import { readFlaws } from "./consistency/read-flaws.ts";
import { refusedRead } from "./availability/refused-reads.ts";
import { describeChange } from "./consistency/registers.ts";
import { propertiesOf, UNORDERED } from "./finding-table.ts";
import { itemAt } from "../../checkers/support/lookup.ts";

/** A loss counts as total only if this many keys from before the faults are gone. Fewer may be just the newest. */
const MIN_OLD_KEYS = 4;

/** An instance of a harm. A load may have many thousands, so only the one that is shown becomes a finding. */
interface Instance {
  readonly read: number | undefined;
  readonly write?: number | undefined;
  readonly key?: string | undefined;
  readonly finding: () => Finding;
}

type Instances = Record<Harm, Instance[]>;

/** What the judge has worked out already, or can work out. */
export interface PartialJudgement {
  /** The register history of all operations. */
  readonly registers: readonly Operation[];
  /** The broken promises. */
  readonly findings: readonly Finding[];
  /** Searches for one order that explains all operations, and returns those that fit none. */
  readonly disorder: () => readonly Finding[];
}

/** Finds the harms of a run, the worst first. */
export function findHarms(evidence: Evidence, { registers, findings, disorder }: PartialJudgement): FoundHarm[] {
  const { operations, time } = evidence;
  const instances = shownByReads(evidence, registers);
  const place = placerOf(instances, operations, registers);
  // With one of these harms no order exists, so the search could not tell whether anything else is wrong.
  if (UNORDERED.every((harm) => instances[harm].length === 0)) disorder().forEach(place);
  const forbidden = new Map<Harm, Instance>();
  for (const finding of findings) {
    const placed = place(finding);
    if (placed === undefined || forbidden.has(placed.harm)) continue;
    forbidden.set(placed.harm, { ...placed.instance, finding: () => finding });
  }
  // The search stops at the first operation on a key that fits no order, but the promise covers the later ones too.
  const isOrdered = promisesOrder(evidence, findings);
  for (const harm of UNORDERED) {
    const covered = forbidden.get(harm) ?? instances[harm].find(({ read }) => isOrdered(itemAt(operations, read)));
    if (covered !== undefined) forbidden.set(harm, covered);
  }
  // A "no-recovery" finding names an operation only if the other nodes failed to take over.
  const takeover = findings.find(({ kind, operation }) => kind === "no-recovery" && operation !== undefined);
  if (takeover !== undefined && instances.offline.length > 0)
    forbidden.set("offline", instanceOf(takeover, operations));
  return HARMS.flatMap((harm) => {
    const all = instances[harm];
    const shown = forbidden.get(harm) ?? all[0];
    if (shown === undefined) return [];
    const { read, write, key, finding } = shown;
    return {
      harm,
      allowed: !forbidden.has(harm),
      ...(harm === "lost-writes" ? measureLoss(all, evidence) : { count: new Set(all.map((each) => each.read)).size }),
      since: all.reduce((first, each) => Math.min(first, itemAt(operations, each.read)?.returned?.time ?? time), time),
      evidence: { finding: finding(), read, write, key },
    };
  });
}

/** Returns whether the mode promises that a read has its place in one order of all operations. */
function promisesOrder(evidence: Evidence, findings: readonly Finding[]): (read?: RecordedOperation) => boolean {
  // If faults may roll data back, only the separate searches between them can tell a violation from an allowed loss.
  if (allowedRollbacks(evidence).length > 0) return () => false;
  const scopes = evidence.topology.promises.flatMap((promise) =>
    promise.property === "linearizable" && promise.between === undefined && isBinding(promise, evidence)
      ? (promise.of ?? "all")
      : [],
  );
  // A primary's read may look stale only in comparison with a replica's read, which a promise about the primary does
  // not cover. So it counts only if the search has also found that promise broken.
  const isPrimaryBroken = scopes.includes("primary") && findings.some(({ kind }) => kind === "nonlinearizable");
  return (read) => {
    if (read !== undefined && isJudgedByLevel(read, evidence.topology)) return false;
    return scopes.includes("all") || (isPrimaryBroken && read?.role === "primary");
  };
}

/** Finds the harms that need no search. The clearest instance of each comes first. */
function shownByReads(evidence: Evidence, registers: readonly Operation[]): Instances {
  const { operations } = evidence;
  const flaws = readFlaws(operations, registers);
  const foreign = flaws.filter(({ kind }) => kind === "foreign");
  // Only a flawed read of the verifier can show that something is missing at the end.
  const isEndFlawed = flaws.some(({ read }) => operations[read.index]?.by === "verifier");
  // A sum that is too high means that a change was applied twice, so it is not counted as a loss.
  const tooHigh = new Set(foreign.flatMap(({ read, value }) => (typeof value === "number" ? read.index : [])));
  const lost = (
    isEndFlawed || evidence.healing?.hasReadRemains === true
      ? lostChanges(withUnreadableAsMissing(operations, evidence.healing?.hasReadRemains), evidence)
      : []
  )
    .filter(({ operation }) => operation === undefined || !tooHigh.has(operation))
    .map((finding) => withErrorOfRead(finding, operations))
    .map((finding) => instanceOf(finding, operations, finding.related?.[0]));
  const undone = (isEndFlawed ? undoneReads("async", evidence) : [])
    .map((finding) => instanceOf(finding, operations, finding.related?.[0]))
    .filter(({ write }) => itemAt(operations, write)?.outcome !== "ok");
  const provesLoss = new Set(lost.map(({ read }) => read));
  const stale = flaws.filter(({ kind, read }) => kind === "stale" && !provesLoss.has(read.index));
  const ofFlaw = (flaw: ReadFlaw): Instance => ({
    read: flaw.read.index,
    write: flaw.missed?.change.index,
    key: flaw.key,
    finding: () => findingOfFlaw(flaw, operations),
  });
  return {
    "lost-writes": lost,
    "diverged-replicas": divergedReplicas(evidence).map((finding) => instanceOf(finding, operations)),
    "wrong-answers": [...foreign.map(ofFlaw), ...undone],
    "failed-reads": findFailedReads(evidence).map((read) => ({
      read: read.index,
      key: read.key,
      finding: () => refusedRead(read, evidence),
    })),
    offline: findOfflineKeys(evidence).map((finding) => instanceOf(finding, operations)),
    "stale-reads": stale.sort((a, b) => ageOf(b) - ageOf(a)).map(ofFlaw),
  };
}

/** If a final read failed, reports its error. The checker's own message would say that the read found no value. */
function withErrorOfRead(finding: Finding, operations: readonly RecordedOperation[]): Finding {
  const { error: code, key = "" } = itemAt(operations, finding.operation) ?? {};
  if (code === undefined) return finding;
  return { ...finding, message: { id: "finding-lost-unreadable", params: { host: finding.host, key, code } } };
}

function instanceOf(finding: Finding, operations: readonly RecordedOperation[], write?: number): Instance {
  const read = finding.operation;
  // Of an operation on several keys, only the message says which is meant.
  const { account, key = account } = finding.message.params;
  return { read, write, key: itemAt(operations, read)?.key ?? key?.toString(), finding: () => finding };
}

/** How long the missed change had been acknowledged when the read began; negative if it had not been. */
function ageOf({ read, missed }: ReadFlaw): number {
  return Math.max(-1, read.invoked - (missed?.change.completed ?? Infinity));
}

function findingOfFlaw(flaw: ReadFlaw, operations: readonly RecordedOperation[]): Finding {
  const { kind, read, key, missed } = flaw;
  const [about, value] = [{ index: read.index, key }, describeValue(flaw.value)];
  if (kind === "foreign") return findingOf("foreign-value", about, operations, { value });
  const stale = (id: string, params: Readonly<Record<string, string | number>> = {}): Finding => {
    const finding = findingOf("stale-read", about, operations, { value, ...params });
    return { ...finding, message: { ...finding.message, id } };
  };
  if (missed === undefined) return stale("finding-stale-sum");
  const { change, by } = missed;
  const isAcknowledged = change.end < read.start;
  const known = isAcknowledged ? change : by;
  const id = operations[read.index]?.workload === "register" ? "finding-stale-read" : "finding-stale-element";
  const params = { newer: describeChange(change), age: read.invoked - known.completed };
  return {
    ...stale(isAcknowledged ? id : `${id}-seen`, params),
    related: isAcknowledged ? [change.index] : [change.index, by.index],
  };
}

/**
 * Counts the lost writes. Registers are counted again, because each is one instance however many writes it lost. A
 * counter counts as one lost write, and so do all accounts together.
 */
function measureLoss(lost: readonly Instance[], evidence: Evidence): Pick<FoundHarm, "count" | "all"> {
  const { operations, healing } = evidence;
  const others = lost.filter(({ read }) => itemAt(operations, read)?.workload !== "register");
  const changes = new Set(others.map(({ read, write }) => write ?? itemAt(operations, read)?.key));
  const writes = findLostWrites(withUnreadableAsMissing(operations, healing?.hasReadRemains), healing?.at);
  return { count: writes.length + changes.size, ...(isTotalLoss(writes, evidence) && { all: true }) };
}

/** Returns the harm of a run that a broken promise is about; undefined if it is about none. */
export function harmOf({ kind }: Pick<Finding, "kind">, harms: readonly FoundHarm[]): FoundHarm | undefined {
  const candidates = (propertiesOf(kind).harms ?? []).flatMap((harm) => harms.filter((each) => each.harm === harm));
  return (
    candidates.find(({ evidence }) => evidence.finding.kind === kind) ?? candidates.find(({ allowed }) => !allowed)
  );
}

/**
 * Returns a function that finds the instance that a finding is about. If only the finding proves a harm, it adds one.
 */
function placerOf(
  instances: Instances,
  operations: readonly RecordedOperation[],
  registers: readonly Operation[],
): (finding: Finding) => { readonly harm: Harm; readonly instance: Instance } | undefined {
  let byRead: Map<string, Instance> | undefined;
  return (finding) => {
    const { kind, operation, related = [] } = finding;
    byRead ??= new Map(
      HARMS.flatMap((harm) =>
        instances[harm].flatMap((each) => [
          [`${harm} ${each.read}`, each] as const,
          [`${harm} ${each.read} ${each.write}`, each] as const,
        ]),
      ),
    );
    // When several operations fit no order, any of them may be the flawed one, so try the related ones too.
    const suspects = kind === "nonlinearizable" || kind === "transaction-anomaly" ? related : [];
    for (const read of [operation, ...suspects]) {
      for (const harm of propertiesOf(kind).harms ?? []) {
        const instance = byRead.get(`${harm} ${read} ${related[0]}`) ?? byRead.get(`${harm} ${read}`);
        if (instance !== undefined) return { harm, instance };
      }
    }
    const harm = provenBy(finding, registers);
    if (harm === undefined) return undefined;
    const instance = instanceOf(finding, operations, harm === "lost-writes" ? related[0] : undefined);
    instances[harm].push(instance);
    return { harm, instance };
  };
}

/** Returns the harm that a finding proves although the reads that it concerns have no flaw by themselves. */
function provenBy({ kind, operation, message }: Finding, registers: readonly Operation[]): Harm | undefined {
  if (kind === "workload-loss") return "lost-writes";
  if (kind === "workload-violated" || kind === "partial-read" || kind === "mixed-read") return "wrong-answers";
  if (kind === "wrong-total" || kind === "transaction-anomaly") return "wrong-answers";
  // An answer whose position lags may still have the right value.
  if (kind !== "nonlinearizable" || message.id === "anomaly-position-lags") return undefined;
  return harmOfDisorder(operation, registers);
}

/**
 * Returns whether several keys are lost that were written before any fault, and no value from that time is left.
 *
 * @param lost the acknowledged writes that are missing at the end
 */
function isTotalLoss(lost: readonly Operation[], { operations, faultFreeUntil }: Evidence): boolean {
  const isOld = ({ completed }: Operation): boolean => completed < faultFreeUntil;
  if (new Set(lost.filter(isOld).map(({ key }) => key)).size < MIN_OLD_KEYS) return false;
  const left = new Map(
    operations.filter(isFinalRead).map(({ key, value, laterValues = [] }) => [key, [value, ...laterValues]]),
  );
  return !operations.some(
    (each) => each.op === "write" && isOld(each) && left.get(each.key)?.includes(each.value) === true,
  );
}

/**
 * Returns the operations, with the final reads that found no readable database as reads of nothing. That is right only
 * after a disk was destroyed: otherwise a repair may bring the files back.
 */
export function withUnreadableAsMissing(
  operations: readonly RecordedOperation[],
  hasReadRemains = false,
): readonly RecordedOperation[] {
  if (!hasReadRemains) return operations;
  const lastReads = new Map(operations.filter(isFinalRead).map((read) => [read.key, read]));
  return operations.map((read) => {
    const isUnreadable = read.error === "unreadable" || MISSING_DATA.has(read.error ?? "");
    return isUnreadable && lastReads.get(read.key) === read ? { ...read, outcome: "ok", value: null } : read;
  });
}

function isFinalRead({ by, op }: RecordedOperation): boolean {
  return by === "verifier" && op === "read";
}
