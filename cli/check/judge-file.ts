import { judge } from "../../checkers/judge-history.ts";
import { BoundError } from "../../checkers/support/bound.ts";
import { models, type CheckOptions, type CountedCheckResult, type HistoryModel } from "../../checkers/catalogue.ts";
import { HistoryFormatError } from "../../checkers/formats/format-error.ts";
import type { ParsedHistory, ReadOptions } from "../../checkers/formats/history-reader.ts";
import { findHarms, isFailedRead, MODELS_WITH_HARMS, type HarmsResult } from "../../checkers/harms.ts";
import { entryOfValue, HistoryError, type Operation } from "../../checkers/history.ts";
import { msg } from "../../host/text/translatable.ts";
import { ModelError } from "../../checkers/linearizability/model.ts";
import { OptionError } from "../../checkers/support/option-error.ts";
import type { Violation } from "../../checkers/verdict.ts";
import type {
  CheckRequest,
  FromChecker,
  HistoryJudgement,
  Witness,
  WitnessOperation,
} from "../../terminal/check-messages.ts";
import { checkedMessage } from "../../messages/english.ts";
import { readHistoryFile } from "./read-history-file.ts";
import { UsageError } from "../../terminal/usage-error.ts";

/** The maximum number of violations to report. All of them are counted. */
const MAX_VIOLATIONS = 100;

/** The maximum number of operations to report for one violation. The first ones matter most. */
const MAX_WITNESSES = 100;

/**
 * Reads and judges a history.
 *
 * @param onProgress called now and then with the number of operations read
 */
export async function judgeFile(
  request: CheckRequest,
  onProgress: (operations: number) => void,
): Promise<Exclude<FromChecker, { type: "read" }>> {
  const begun = performance.now();
  const model = models.get(request.model);
  if (model === undefined) throw new Error(`no model '${request.model}'`);
  let history: ParsedHistory | undefined;
  try {
    history = await readHistoryFile(request.file, readOptionsOf(model, request), onProgress);
    onProgress(history.operations.length);
    const judgement = judgementOf(history, model, request, begun);
    if (judgement.verdict === "invalid") await requireCertain(history, model, request);
    return { type: "judged", judgement };
  } catch (error) {
    if (error instanceof HistoryFormatError) {
      return { type: "unusable", problem: { line: error.line, reason: error.said } };
    }
    if (error instanceof UsageError) {
      return { type: "unusable", problem: { line: undefined, reason: error.said } };
    }
    if (error instanceof HistoryError) {
      return { type: "unusable", problem: { line: history?.lines[error.entry], reason: error.said } };
    }
    if (error instanceof OptionError) {
      return { type: "unusable", problem: { line: undefined, reason: msg`--${error.option}: ${error.said}` } };
    }
    if (error instanceof ModelError) {
      const operation = history?.operations[error.operation ?? -1];
      const at = operation === undefined ? -1 : entryOfValue(operation);
      return { type: "unusable", problem: { line: history?.lines[at], reason: error.said } };
    }
    throw error;
  }
}

function readOptionsOf({ takesPairs = false }: HistoryModel, request: CheckRequest): ReadOptions {
  return { ...request, takesPairs };
}

/**
 * Refuses to report a violation that may be only a misreading of the file.
 *
 * @throws HistoryFormatError if the results of reads may have been misread, or if the history might be valid with an
 *   unrecognised field taken as the key or as the success flag
 */
async function requireCertain(history: ParsedHistory, model: HistoryModel, request: CheckRequest): Promise<void> {
  const { suspectedError, possibleKey: key, possibleSuccess: success, lines } = history;
  if (suspectedError !== undefined && request.options.init === undefined) throw suspectedError;
  if (key !== undefined && (await mayBeValid(model, request, { key }))) {
    throw new HistoryFormatError(
      lines[0] ?? 1,
      msg`the history is invalid if all operations are of one object, but ${key} may tell several apart: if so, add --columns key=${key}, and otherwise --columns key=none`,
    );
  }
  if (success !== undefined && (await mayBeValid(model, request, { success }))) {
    throw new HistoryFormatError(
      lines[0] ?? 1,
      msg`the history is invalid if all operations took effect, but ${success} may say that some did not: if so, add --columns success=${success}, and otherwise --columns success=none`,
    );
  }
}

/**
 * Returns whether the history may be valid if it is read with the column mapping `meaning`. Returns false if the user
 * has already mapped that column with `--columns`.
 */
async function mayBeValid(
  model: HistoryModel,
  request: CheckRequest,
  meaning: Readonly<Record<string, string>>,
): Promise<boolean> {
  if (Object.keys(meaning).some((column) => request.columns?.[column] !== undefined)) return false;
  // Standard input can be read only once.
  if (request.file === "-") return true;
  const columns = { ...request.columns, ...meaning };
  const { operations } = await readHistoryFile(
    request.file,
    { ...readOptionsOf(model, request), columns },
    () => undefined,
  );
  return judgeWithinBounds(model, operations, request.options).verdict !== "invalid";
}

function judgementOf(
  history: ParsedHistory,
  model: HistoryModel,
  request: CheckRequest,
  begun: number,
): HistoryJudgement {
  const { operations, format, clients, timed, ignored, outOfOrder, orderedByTime, skipped, uninvoked, possibleKey } =
    history;
  if (history.anonymous && model.needsProcesses === true) {
    throw new HistoryFormatError(history.lines[0] ?? 1, msg`no entry names its process, which ${model.name} needs`);
  }
  const result = judgeWithinBounds(model, operations, request.options);
  const { verdict, violations, unknown, count, brokenModels, ignoredResults, harms } = result;
  const keys = new Set<string>();
  for (const { key } of operations) if (key !== undefined) keys.add(key);
  const witnesses = violations.slice(0, MAX_VIOLATIONS).map((violation) => witness(violation, history));
  return {
    format,
    operations: operations.length,
    succeeded: operations.reduce((sum, { outcome }) => sum + (outcome === "ok" ? 1 : 0), 0),
    clients,
    keys: keys.size === 0 ? undefined : keys.size,
    timed,
    lineOf: timed ? new Map() : linesIn(witnesses, history.lines),
    ignored,
    outOfOrder,
    orderedByTime,
    orderedByIndex: history.orderedByIndex || undefined,
    skipped,
    ignoredResults,
    leftOut: history.leftOut,
    scans: operations.filter(({ f, outcome }) => f === "scan" && outcome === "ok").length || undefined,
    uninvoked,
    assumedColumns: history.assumedColumns,
    possibleKey: verdict === "invalid" ? possibleKey : undefined,
    verdict,
    unknown,
    control: result.control,
    readBack: result.readBack,
    owed: result.owed,
    allowed: result.allowed,
    harms: harms?.map((harm) => ({ ...harm, operations: witnessOperations(harm.operations, history) })),
    failedReads: operations.filter(isFailedRead).length || undefined,
    violations: witnesses,
    violationCount: count,
    brokenModels,
    elapsed: performance.now() - begun,
  };
}

/** Judges a history. The verdict is unknown if the history is too large for the model. */
function judgeWithinBounds(
  model: HistoryModel,
  operations: readonly Operation[],
  options: CheckOptions,
): CountedCheckResult & Partial<HarmsResult> {
  try {
    return (MODELS_WITH_HARMS.includes(model.name) ? findHarms : judge)(model, operations, options);
  } catch (error) {
    if (!(error instanceof BoundError)) throw error;
    const { what, size, bound } = error;
    const unknown = checkedMessage("check-bound", { what, size, bound });
    return { verdict: "unknown", violations: [], unknown, count: 0 };
  }
}

function witness({ kind, operations, message, cycle }: Violation, history: ParsedHistory): Witness {
  return { kind, message, cycle, operations: witnessOperations(operations, history) };
}

function witnessOperations(indexes: readonly number[], history: ParsedHistory): WitnessOperation[] {
  return indexes.slice(0, MAX_WITNESSES).flatMap((index) => {
    const operation = history.operations[index];
    return operation === undefined ? [] : [witnessOperation(operation, history)];
  });
}

/**
 * Returns the line of each entry whose position may appear in a message. Every number in a message may be a position,
 * so there may be more lines than necessary.
 */
function linesIn(told: readonly Witness[], lines: readonly number[]): Map<number, number> {
  const found = new Map<number, number>();
  for (const { message, cycle = [] } of told) {
    for (const { params } of [message, ...cycle.map((step) => step.message)]) {
      for (const value of Object.values(params)) {
        const line = typeof value === "number" ? lines[value] : undefined;
        if (line !== undefined) found.set(value as number, line);
      }
    }
  }
  return found;
}

function witnessOperation(operation: Operation, { lines, names }: ParsedHistory): WitnessOperation {
  const { index, process, f, key, input, value, outcome, invoked, completed, start, end } = operation;
  return {
    index,
    process,
    processName: names[process],
    f,
    key,
    input,
    value,
    outcome,
    invoked,
    completed: completed === Infinity ? undefined : completed,
    line: lines[start] ?? 0,
    endLine: lines[end],
  };
}
