/**
 * Positive controls. A run that breaks no promise is sabotaged, and its checks must then object. If they never do, the
 * test would also have passed a store that does such harm by itself. Each control is a row of the ledger.
 */
import type { HistoryValue } from "../../checkers/history.ts";
import type { ModePromise } from "../../topologies/definition/promises.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import { guardOf } from "../design-guard.ts";
import { definitionOf } from "../faults/fault-table.ts";
import type { Evidence } from "../judge/evidence.ts";
import { judge, type RunJudgement } from "../judge/judge.ts";
import { isBinding, promiseStatuses } from "../judge/promise-status.ts";
import type { Control, LedgerRow } from "../results/ledger.ts";
import { total } from "../results/tested.ts";
import type { RunReport } from "../run.ts";
import type { Finding, PromiseName } from "../scenario.ts";
import { WorkloadJudgement } from "../workloads/workload-judgement.ts";

/** A run that has broken no promise, and what its controls need. */
export interface ControlledRun {
  readonly evidence: Evidence;
  readonly report: RunReport;
  /** The rows of the test so far. A control that is done there is not tried again. */
  readonly ledger: readonly LedgerRow[];
  /** Repeats the run with a rollback at this true time. */
  readonly repeat: (rollBackAt: number) => Promise<RunReport>;
}

const OF_DURABILITY: readonly PromiseName[] = ["durable", "loss-bounded", "workload"];
const OF_FRESHNESS: readonly PromiseName[] = ["linearizable", "staleness-bounded", "session-reads", "fresh-as-asked"];
/** A crash, a stall or a broken invariant after a rollback does not show that a client would have missed its data. */
const OF_DATA: readonly PromiseName[] = [...OF_DURABILITY, ...OF_FRESHNESS, "isolation", "no-dirty-reads"];

/** A short plan that is written by hand may well read back only its last change, so at least this many count as early. */
const MIN_DROPPED = 4;

/** Tries the controls that a run owes, and returns their rows. */
export async function tryControls(run: ControlledRun): Promise<LedgerRow[]> {
  return [...(await tryLostWrite(run)), ...tryDroppedWrite(run), ...tryStaleRead(run)];
}

async function tryLostWrite({ evidence, ledger, repeat }: ControlledRun): Promise<LedgerRow[]> {
  const isPromised = listBinding(OF_DATA, evidence).some(forbidsRollback);
  const crashes = (evidence.injections ?? []).filter(({ kind }) => definitionOf(kind).crash === true);
  if (!isPromised || crashes.length === 0 || isCaught(ledger, "lost-write")) return [];
  const at = Math.max(...crashes.map(({ from }) => from));
  const { findings, operations, failure } = await repeat(at);
  if (isDataBroken(findings)) return [rowOf("lost-write", true)];
  // The rollback restarts every node, and the unknown outcomes of that outage can explain an empty store. If no value has
  // outlived the rollback, the history of the original run can show instead whether its reads would have missed theirs.
  if (failure !== undefined || listReadsAcross(at, operations).size > 0) return [rowOf("lost-write", false)];
  const reads = listReadsAcross(at, evidence.operations);
  const tampered = judgeTampered(evidence, (each) => (reads.has(each) ? { ...each, value: null } : each));
  return [rowOf("lost-write", isDataBroken(tampered.findings))];
}

function isDataBroken(findings: readonly Finding[]): boolean {
  return findings.some(({ promise }) => OF_DATA.some((each) => each === promise));
}

/** Returns the reads of registers after a true time that returned a value which was acknowledged before that time. */
function listReadsAcross(at: number, operations: readonly RecordedOperation[]): Set<RecordedOperation> {
  const earlier = listChanges(operations).filter(({ op, completed }) => op === "write" && completed < at);
  const values = new Set(earlier.map(({ key, value }) => JSON.stringify([key, value])));
  const later = operations.filter(({ op, outcome, invoked }) => op === "read" && outcome === "ok" && invoked > at);
  return new Set(later.filter(({ key, value }) => values.has(JSON.stringify([key, value]))));
}

/** A promise that excepts the unreplicated tail, or holds only between failovers, lets a new primary begin without data. */
function forbidsRollback(promise: ModePromise): boolean {
  if (promise.property === "durable") return promise.except === undefined;
  if (promise.property === "linearizable") return promise.between === undefined;
  return OF_DURABILITY.includes(promise.property);
}

/** Final reads see only the last change of each register, so they alone would miss a store that drops some changes. */
function tryDroppedWrite({ evidence, report, ledger }: ControlledRun): LedgerRow[] {
  // The judge of a user's workload need not expect a history that no run can produce.
  const changes = listChanges(evidence.operations).filter(({ op }) => op !== "delete" && op !== "custom");
  if (changes.length === 0 || listBinding(OF_DATA, evidence).length === 0 || isCaught(ledger, "dropped-write"))
    return [];
  const early = new Set(changes.slice(0, Math.max(MIN_DROPPED, changes.length / 2)));
  const { findings, harms } = judgeTampered(evidence, (each) =>
    early.has(each) ? { ...each, outcome: "fail" } : each,
  );
  const isWorse = total(harms, ({ count }) => count) > total(report.data.harms, ({ count }) => count);
  return [rowOf("dropped-write", findings.length > 0 || isWorse)];
}

/** Has one row for each promise that covers the clients' reads, so that one promise cannot vouch for another. */
function tryStaleRead({ evidence, report, ledger }: ControlledRun): LedgerRow[] {
  const { topology, operations } = evidence;
  const ofClients = operations.filter(({ by }) => by === "client");
  const isMeant = ofClients.some((each) => emptyAnswerOf(each) !== undefined) && listChanges(ofClients).length > 0;
  if (!isMeant || listBinding(OF_FRESHNESS, evidence).length === 0) return [];
  const listJudged = (rows: RunReport["tested"]["promises"]): PromiseName[] =>
    OF_FRESHNESS.filter((name) => rows.some(({ property, status }) => property === name && status === "judged"));
  if (listJudged(report.tested.promises).length === 0) return [rowOf("stale-read", false)];
  const open = listJudged(promiseStatuses({ ...evidence, operations: ofClients }, new WorkloadJudgement(evidence)))
    // The user has not chosen the bound of a built-in design, and its own scenarios are long enough to test it.
    .filter((promise) => promise !== "staleness-bounded" || guardOf(topology) !== undefined)
    .filter((promise) => !isCaught(ledger, "stale-read", promise));
  if (open.length === 0) return [];
  const { findings } = judgeTampered(evidence, (each) => {
    const value = each.by === "client" ? emptyAnswerOf(each) : undefined;
    return value === undefined ? each : { ...each, value };
  });
  const rows = open.map((of) => ({
    ...rowOf(
      "stale-read",
      findings.some(({ promise }) => promise === of),
    ),
    of,
  }));
  return rows.some(({ done }) => done) ? [rowOf("stale-read", true), ...rows] : rows;
}

/** Returns what a successful read would have returned from a store without data; undefined for any other operation. */
function emptyAnswerOf({ op, outcome }: RecordedOperation): HistoryValue | undefined {
  const empty: Partial<Record<typeof op, HistoryValue>> = { read: null, "read-counter": 0, "read-set": [], scan: [] };
  return outcome === "ok" ? empty[op] : undefined;
}

function judgeTampered(evidence: Evidence, tamper: (operation: RecordedOperation) => RecordedOperation): RunJudgement {
  return judge({ ...evidence, operations: evidence.operations.map(tamper) });
}

function listBinding(properties: readonly PromiseName[], evidence: Evidence): ModePromise[] {
  return evidence.topology.promises.filter((each) => properties.includes(each.property) && isBinding(each, evidence));
}

/** Returns the changes of clients that were acknowledged. */
function listChanges(operations: readonly RecordedOperation[]): RecordedOperation[] {
  return operations.filter(({ by, readOnly, outcome }) => by === "client" && !readOnly && outcome === "ok");
}

function isCaught(ledger: readonly LedgerRow[], control: Control, promise?: PromiseName): boolean {
  return ledger.some(({ kind, name, of, done }) => kind === "control" && name === control && of === promise && done);
}

function rowOf(name: Control, done: boolean): LedgerRow {
  return { kind: "control", name, done };
}
