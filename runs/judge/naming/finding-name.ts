/**
 * Names findings by what happened to the data. The kind of a finding only says which check failed: a history may be
 * "nonlinearizable" because a write was lost, a replica lagged, or a change took effect twice. Expectations and the
 * identities of cases use the kind, and all text for people uses the name.
 */
import type { HistoryValue, Operation } from "../../../checkers/history.ts";
import type { ReadFlaw } from "../../../checkers/register-flaws.ts";
import { identityOf, isList } from "../../../checkers/support/identity.ts";
import { realProgramOf } from "../../../topologies/definition/real-program.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import { isEvent } from "../../events.ts";
import { accessesOf } from "../../plans/operation-table.ts";
import type { Finding, FindingName } from "../../scenario.ts";
import { nameAnomaly } from "./anomaly-name.ts";
import type { FoundHarm } from "../data-outcome.ts";
import type { Evidence } from "../evidence.ts";
import { findDirtyReads } from "../durability/healed-cluster.ts";
import { listMissedChanges } from "../durability/hidden-losses.ts";
import { readFlaws } from "../consistency/read-flaws.ts";
import { findCompaction } from "../availability/refused-reads.ts";
import { explainSum } from "./wrong-sum.ts";
import { itemAt, required } from "../../../checkers/support/lookup.ts";

/** Gives the findings of one run their names. */
export class FindingNames {
  private readonly evidence: Evidence;
  private readonly registers: readonly Operation[];
  private readonly harms: readonly FoundHarm[];
  private flawsByRead: Map<number, ReadFlaw[]> | undefined;
  private undone: ReadonlySet<number> | undefined;
  private readonly vanishedByKey = new Map<string, ReadonlySet<number>>();

  /** @param registers the register history of all operations */
  constructor(evidence: Evidence, registers: readonly Operation[], harms: readonly FoundHarm[]) {
    this.evidence = evidence;
    this.registers = registers;
    this.harms = harms;
  }

  /** Returns the finding with its name, if that says more than its kind. */
  addTo(finding: Finding): Finding {
    const name = this.choose(finding);
    return name === undefined || name === finding.kind ? finding : { ...finding, name };
  }

  private choose(finding: Finding): FindingName | undefined {
    const harm = this.harms.find(({ evidence }) => isSame(evidence.finding, finding));
    if (harm?.harm === "offline") return "offline";
    // Shrinking leaves a single lost write, so a broken promise would change its name on the way to its case.
    if (harm?.all === true && harm.allowed) return "lost-all";
    // A load may have thousands of stale reads, which are not worth examining again if the design allows them.
    if (harm?.harm === "stale-reads" && harm.allowed) return "outdated-read";
    return this.nameByKind(finding);
  }

  private nameByKind(finding: Finding): FindingName | undefined {
    const { kind, operation, host, promise } = finding;
    switch (kind) {
      case "node-crashed":
        return hasFailedToRestart(finding, this.evidence) ? "no-start" : undefined;
      case "no-convergence":
        // Nodes that differ are found by a read, or by a survey that blames no single node.
        return host !== "" && operation === undefined ? "silent-node" : undefined;
      case "table-vanished":
      case "table-stale":
        // The texts of these kinds say that one node deleted the file of another.
        return findCompaction(itemAt(this.evidence.operations, operation), this.evidence.observed)?.host === host
          ? "table-missing"
          : undefined;
      case "lost-write":
      case "lost-transfer":
        return this.nameFinalSum(finding);
      case "foreign-value":
      case "wrong-total":
        return this.nameSurplus(finding) ?? this.nameLoss(finding);
      case "transaction-anomaly":
        return this.nameTransactions(finding);
      case "session-broken":
        return this.nameLoss(finding);
      case "stale-read":
        // The text of this kind speaks of a limit, which only a promise can set.
        return this.nameLoss(finding) ?? (promise === undefined ? "outdated-read" : undefined);
      case "nonlinearizable":
        return this.nameSurplus(finding) ?? this.nameLoss(finding) ?? this.nameOldRead(finding);
      default:
        return undefined;
    }
  }

  /** A change that is lost or stored wrongly also makes cycles, but it is no matter of isolation. */
  private nameTransactions(finding: Finding): FindingName | undefined {
    const { operations } = this.evidence;
    const anomaly = nameAnomaly(finding, operations);
    if (anomaly === "uncommitted-read" && !isStillThere(finding, operations)) return anomaly;
    return this.nameSurplus(finding) ?? this.nameLoss(finding) ?? anomaly;
  }

  /** The check of durability reports every counter or balance that is out of range, also one that has too much. */
  private nameFinalSum({ operation, message: { params } }: Finding): FindingName | undefined {
    const read = itemAt(this.evidence.operations, operation);
    const key = read?.key ?? params["account"];
    if (read === undefined || key === undefined) return undefined;
    const cause = explainSum(read, String(key), this.evidence.operations);
    return cause === "missing" ? undefined : cause;
  }

  /** Names a read that shows more than the changes allow. */
  private nameSurplus(finding: Finding): FindingName | undefined {
    const { operations } = this.evidence;
    for (const read of this.suspectsOf(finding)) {
      if (showsRepeatedAppend(read, operations)) return "twice";
      for (const { kind, key, value } of this.flawsOf(read)) {
        const isSum = read.workload === "counter" || read.workload === "bank";
        const cause = isSum ? explainSum(read, key, operations) : undefined;
        if (cause === "twice" || cause === "refused-but-stored") return cause;
        // A stale sum is told from a loss later on, but a sum that no changes can reach is neither.
        if (cause === "wrong-sum" && kind === "foreign") return cause;
        if (isSum || kind !== "foreign" || value === undefined) continue;
        const writers = listWriters(key, value, operations).filter(({ start }) => start < read.end);
        if (writers.length > 0 && writers.every(({ outcome }) => outcome === "fail")) return "refused-but-stored";
      }
    }
    return undefined;
  }

  /** Names a read that lacks a change, if the run shows that the change is gone. */
  private nameLoss(finding: Finding): FindingName | undefined {
    const flaws = this.staleFlawsOf(finding);
    const lost = flaws.find(
      (flaw) => !this.hasSurvived(flaw) && (this.isMissingAtEnd(flaw) || this.isMissingAfterRestart(flaw)),
    );
    const read = lost && this.evidence.operations[lost.read.index];
    if (lost === undefined || read === undefined) return undefined;
    if (read.workload === "register") return this.undoesDeletion(lost) ? "resurrected-value" : "lost-write";
    if (read.workload === "set" || read.workload === "list-append") return "lost-element";
    const cause = explainSum(read, lost.key, this.evidence.operations);
    if (cause !== "missing") return cause;
    return read.workload === "bank" ? "lost-transfer" : "lost-write";
  }

  private nameOldRead(finding: Finding): FindingName | undefined {
    const [flaw] = this.staleFlawsOf(finding);
    if (flaw !== undefined && this.wasUndone(flaw)) return "dirty-read";
    if (flaw !== undefined) return this.undoesDeletion(flaw) ? "resurrected-value" : "outdated-read";
    const isStale = this.harms.some(
      ({ harm, evidence }) => harm === "stale-reads" && isSame(evidence.finding, finding),
    );
    return isStale ? "outdated-read" : undefined;
  }

  /** Whether the missed change was read without being acknowledged, and is missing at the end. */
  private wasUndone({ missed }: ReadFlaw): boolean {
    const { operations, healing } = this.evidence;
    if (missed === undefined || missed.by === missed.change || healing === undefined) return false;
    this.undone ??= new Set(findDirtyReads(operations, healing.at).map(({ change }) => change.index));
    return healing.reads?.differing === undefined && this.undone.has(missed.change.index);
  }

  /** Whether a read returned a value, although the last acknowledged change before it had deleted the key. */
  private undoesDeletion({ read, key, value = null }: ReadFlaw): boolean {
    const last = this.evidence.operations.findLast(
      (each) => each.key === key && !each.readOnly && each.outcome === "ok" && each.end < read.start,
    );
    return last?.op === "delete" && value !== null;
  }

  /** Whether a later read shows that the store still had the change that a read of a register has missed. */
  private hasSurvived({ read, key }: ReadFlaw): boolean {
    if (this.evidence.operations[read.index]?.workload !== "register") return false;
    let vanished = this.vanishedByKey.get(key);
    if (vanished === undefined) {
      const register = this.registers.filter((each) => each.key === key);
      const missed = listMissedChanges(key, register).filter(({ hasSurvived }) => !hasSurvived);
      vanished = new Set(missed.map((each) => each.read.index));
      this.vanishedByKey.set(key, vanished);
    }
    return !vanished.has(read.index);
  }

  /** Whether the run has lost writes, and every final read of the key lacks the missed change too. */
  private isMissingAtEnd({ key, missed }: ReadFlaw): boolean {
    if (!this.harms.some(({ harm }) => harm === "lost-writes")) return false;
    const finals = this.evidence.operations.filter(
      (each) => each.by === "verifier" && each.outcome === "ok" && hasRead(each, key),
    );
    const lacksIt = (read: RecordedOperation): boolean =>
      read.laterValues === undefined &&
      this.flawsOf(read).some(
        (flaw) =>
          flaw.key === key && flaw.kind === "stale" && (flaw.missed?.change.start ?? 0) <= (missed?.change.start ?? 0),
      );
    return finals.length > 0 && finals.every(lacksIt);
  }

  /**
   * A later write hides the loss of a register's value from the final reads. The loss is still shown if the node that had
   * acknowledged the change has restarted, and every node has answered without the change since. One node that was not
   * asked may still have it, and then the others only lag.
   */
  private isMissingAfterRestart({ read, key, missed }: ReadFlaw): boolean {
    const { operations, observed, nodes = [] } = this.evidence;
    const change = itemAt(operations, missed?.change.index);
    if (change?.workload !== "register" || change.outcome !== "ok") return false;
    // A run without a trace does not record the start of a machine, but the name must be the same with and without one.
    const starts = observed.filter(({ host, data }) => host === change.node && isEvent(data, "node-ready"));
    const before = starts.findLast(({ time }) => time <= change.completed)?.incarnation ?? 1;
    const restart = starts.find(({ incarnation }) => incarnation > before);
    if (restart === undefined || restart.time > read.completed) return false;
    const lacking = operations.filter(
      (each) =>
        each.completed > restart.time &&
        this.flawsOf(each).some((flaw) => flaw.key === key && flaw.missed?.change.index === change.index),
    );
    return nodes.length > 0 && nodes.every((node) => lacking.some((each) => each.node === node));
  }

  /** When several operations fit no order, any of them may be the flawed one. */
  private suspectsOf({ kind, operation, related = [] }: Finding): RecordedOperation[] {
    const others = kind === "nonlinearizable" || kind === "transaction-anomaly" ? related : [];
    return [operation, ...others].flatMap((index) => itemAt(this.evidence.operations, index) ?? []);
  }

  private staleFlawsOf(finding: Finding): ReadFlaw[] {
    return this.suspectsOf(finding).flatMap((read) => this.flawsOf(read).filter(({ kind }) => kind === "stale"));
  }

  private flawsOf({ index }: Operation): readonly ReadFlaw[] {
    if (this.flawsByRead === undefined) {
      this.flawsByRead = new Map();
      for (const flaw of readFlaws(this.evidence.operations, this.registers))
        this.flawsByRead.set(flaw.read.index, [...(this.flawsByRead.get(flaw.read.index) ?? []), flaw]);
    }
    return this.flawsByRead.get(index) ?? [];
  }
}

function isSame(one: Finding, other: Finding): boolean {
  return one.kind === other.kind && one.operation === other.operation && one.time === other.time;
}

function hasRead(operation: RecordedOperation, key: string): boolean {
  return accessesOf(operation).some((access) => access.does === "reads" && access.key === key);
}

/** Lists the operations that were to store a value in a register, a set or a list, whatever their outcome. */
function listWriters(key: string, value: HistoryValue, operations: readonly RecordedOperation[]): RecordedOperation[] {
  return operations.filter((operation) =>
    accessesOf(operation).some(
      (access) => access.does !== "reads" && access.key === key && identityOf(access.value) === identityOf(value),
    ),
  );
}

/** Whether the last reads of the run still have all that the second transaction of a finding has appended. */
function isStillThere({ related = [] }: Finding, operations: readonly RecordedOperation[]): boolean {
  const writer = required(itemAt(operations, related[0]), "the writer of an uncommitted read");
  return accessesOf(writer).every(({ does, key, value }) => {
    if (does === "reads") return true;
    const last = operations.flatMap(accessesOf).findLast((each) => each.does === "reads" && each.key === key)?.value;
    return last === undefined || (isList(last) && last.includes(value));
  });
}

/** Whether a read returned a list that has an element twice, although only one operation has appended it. */
function showsRepeatedAppend(read: RecordedOperation, operations: readonly RecordedOperation[]): boolean {
  return accessesOf(read).some(({ space, key, does, value }) => {
    if (space !== "list" || does !== "reads" || !isList(value)) return false;
    const identities = value.map(identityOf);
    const repeated = value.find((element, at) => identities.indexOf(identityOf(element)) < at);
    return repeated !== undefined && listWriters(key, repeated, operations).length === 1;
  });
}

/** Whether a real program ended in a later start, before it was ready to serve. */
function hasFailedToRestart({ host, time }: Finding, { topology, observed, crashes }: Evidence): boolean {
  if (realProgramOf(topology) === undefined) return false;
  const { incarnation = 1 } = crashes.find((crash) => crash.host === host && crash.time === time) ?? {};
  const wasReady = observed.some(
    (record) => record.host === host && record.incarnation === incarnation && isEvent(record.data, "node-ready"),
  );
  return incarnation > 1 && !wasReady;
}
