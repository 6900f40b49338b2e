/** Classifies the damage that a key-value history shows: lost writes, wrong answers, failed reads and stale reads. */

import { SIMULATED_MODEL, type CheckOptions, type CountedCheckResult, type HistoryModel } from "./catalogue.ts";
import { dirtyReads, lostWrites } from "./final-reads.ts";
import { byKey, plainOperation, type HistoryValue, type Operation } from "./history.ts";
import { judge } from "./judge-history.ts";
import { isList } from "./support/identity.ts";
import { scansAsReads } from "./linearizability/scans.ts";
import { OptionError } from "./support/option-error.ts";
import { harmOfDisorder, MISSING_DATA, registerFlaws } from "./register-flaws.ts";
import { isAnswer, registersOf } from "./registers.ts";
import { msg } from "../host/text/translatable.ts";
import { byWorkload } from "./workloads/simulated-history.ts";

/** The linearizable models of keys. Other models accept histories whose clients share no clock. */
export const MODELS_WITH_HARMS: readonly string[] = ["register", "cas-register", "kv", SIMULATED_MODEL];

/** A harm that a history shows. */
export interface HistoryHarm {
  readonly harm: "lost-writes" | "wrong-answers" | "failed-reads" | "stale-reads";
  /** A lower bound on the number of lost writes, or of operations with this kind of answer. */
  readonly count: number;
  /** The first instance, by index: the lost write; or the read, and the change that it missed or should not show. */
  readonly operations: readonly number[];
  /**
   * For stale reads: how many acknowledged writes would count as lost if the last read of each key were marked as
   * final.
   */
  readonly possiblyLost?: number;
}

/** A verdict with the harms of its history. */
export interface HarmsResult extends CountedCheckResult {
  /** The worst first. An empty list proves nothing unless the verdict is valid. */
  readonly harms: readonly HistoryHarm[];
}

/** The operations of each instance of each harm. */
type Instances = Record<HistoryHarm["harm"], (readonly [Operation, ...Operation[]])[]>;

/**
 * Judges a history like {@link judge}, and finds its harms. Only reads that are marked as final can prove a lost write,
 * because any other read may come from a replica that lags.
 *
 * @throws OptionError if the model is not register, cas-register, kv or faultline
 */
export function findHarms(
  model: HistoryModel,
  operations: readonly Operation[],
  options: CheckOptions = {},
): HarmsResult {
  if (!MODELS_WITH_HARMS.includes(model.name)) {
    throw new OptionError("model", msg`harms are found only with these models: ${MODELS_WITH_HARMS.join(", ")}`);
  }
  const result = judge(model, operations, options);
  const failed = operations.filter((read) => isFailedRead(read) && isAboutFile(read.error ?? ""));
  const found: Instances = {
    "lost-writes": [],
    "wrong-answers": [],
    "failed-reads": failed.map((read) => [read]),
    "stale-reads": [],
  };
  let possiblyLost = 0;
  // The answers of a linearizable history have no flaw, and a long history should not be searched twice.
  if (result.verdict !== "valid") {
    const disordered = new Set(
      result.violations.flatMap(({ kind, operations: [first] }) => (kind === "nonlinearizable" ? [first] : [])),
    );
    const unexplained: (readonly [HistoryHarm["harm"], Operation])[] = [];
    for (const { key, register, initial } of registersIn(model, operations, options.init ?? null)) {
      addFlaws(found, key, register, initial);
      possiblyLost += countPossiblyLost(register, initial);
      const culprit = register.find(({ index }) => disordered.has(index));
      if (culprit !== undefined) unexplained.push([harmOfDisorder(culprit.index, register), culprit]);
    }
    // Each of these harms already makes the history non-linearizable. So a failed search counts only if none of them
    // was found.
    if (found["lost-writes"].length + found["wrong-answers"].length + found["stale-reads"].length === 0) {
      for (const [harm, culprit] of unexplained) found[harm].push([culprit]);
    }
  }
  const harms = (Object.keys(found) as HistoryHarm["harm"][]).flatMap((harm) => {
    const [first] = found[harm].sort(([a], [b]) => a.index - b.index);
    if (first === undefined) return [];
    // A scan is a read of each key that it passes, but counts once.
    const count = new Set(found[harm].map(([{ index }]) => index)).size;
    const doubt = harm === "stale-reads" && possiblyLost > 0 ? { possiblyLost } : {};
    return { harm, count, operations: first.map(({ index }) => index), ...doubt };
  });
  return { ...result, harms };
}

/** Returns whether an operation is a read that ended with an error. */
export function isFailedRead({ f, outcome, error }: Operation): boolean {
  const isRead = f === "read" || f === "get" || f === "scan";
  return isRead && (outcome === "fail" || (outcome === "info" && error !== undefined));
}

/**
 * Returns whether an error says that a file is missing or damaged. Real stores pass on the system's name or text of the
 * error. A client that finds no Unix socket reports ENOENT too, but that says only that the server is down.
 */
function isAboutFile(error: string): boolean {
  const ofFile = /\b(ENOENT|ESTALE|no such file or directory|stale (NFS )?file handle|corruption)\b/i;
  return MISSING_DATA.has(error) || (ofFile.test(error) && !/connect|socket|dial unix/i.test(error));
}

/** Yields the keys that are only read, written and deleted, one at a time so that few operations are copied at once. */
function* registersIn(
  { name }: HistoryModel,
  operations: readonly Operation[],
  init: HistoryValue,
): Generator<{ readonly key: string; readonly register: readonly Operation[]; readonly initial: HistoryValue }> {
  // As in the model kv, where a client that uses `get` may return the empty string for a missing key.
  const isEmptyNothing = name === "kv" && operations.some(({ f }) => f === "get");
  const plain = (value: HistoryValue = null): HistoryValue => (isEmptyNothing && value === "" ? null : value);
  const asOfRegister = (operation: Operation): Operation => {
    const { f, value } = operation;
    if (!isEmptyNothing && f !== "get" && f !== "put") return operation;
    return {
      ...plainOperation(operation),
      f: f === "get" ? "read" : f === "put" ? "write" : f,
      value: f === "cas" && isList(value) ? value.map(plain) : plain(value),
    };
  };
  const ofKeys = name === SIMULATED_MODEL ? byWorkload(operations).register : operations;
  for (const same of byKey(scansAsReads(ofKeys)).values()) {
    for (const [key, register] of registersOf(same.map(asOfRegister))) yield { key, register, initial: plain(init) };
  }
}

function addFlaws(found: Instances, key: string, register: readonly Operation[], initial: HistoryValue): void {
  const finalState = { marked: true, initial };
  const lost = lostWrites(register, finalState);
  for (const write of lost) found["lost-writes"].push([write]);
  const undone = dirtyReads(register, finalState).filter(({ change }) => change.outcome !== "ok");
  for (const { read, change } of undone) found["wrong-answers"].push([read, change]);
  const takenBack = new Set(undone.map(({ change }) => change));
  for (const { kind, read, missed } of registerFlaws(key, register, initial)) {
    if (kind === "foreign" || missed === undefined) found["wrong-answers"].push([read]);
    // A read is not stale if it missed an unacknowledged write that was undone, or if it is a final read that proves a
    // lost write.
    else if (!takenBack.has(missed.change) && !(read.final === true && lost.length > 0)) {
      found["stale-reads"].push([read, missed.change]);
    }
  }
}

/** Counts the writes that would be lost if the last read were marked as final, unless a read has that mark. */
function countPossiblyLost(register: readonly Operation[], initial: HistoryValue): number {
  const answers = register.filter(isAnswer);
  if (answers.some(({ final }) => final === true)) return 0;
  const withLastRead = register.filter((operation) => operation.f !== "read" || operation === answers.at(-1));
  return lostWrites(withLastRead, { initial }).length;
}
