/** Checks a history against one model of the catalogue, and decides whether a valid history proves anything. */
import { msg, type Translatable } from "../host/text/translatable.ts";
import { models, SIMULATED_MODEL, type CheckOptions, type CountedCheckResult, type HistoryModel } from "./catalogue.ts";
import { returnsCounts } from "./counter.ts";
import { HistoryError, plainOperation, type Operation } from "./history.ts";
import { judgeResults } from "./results/judge-results.ts";
import type { Row } from "./results/ledger.ts";
import { observes, requireEvidence } from "./results/require-evidence.ts";
import { refuseSimilarKeys } from "./support/same-but-for-type.ts";
import { isTransaction } from "./transactions/micro-operation.ts";
import type { CheckResult } from "./verdict.ts";

/**
 * Checks a history against a model. A history without a violation is valid only if the model rejects a tampered copy of
 * it, and if its final reads have succeeded. Otherwise the verdict is unknown.
 *
 * @throws HistoryError or ModelError if the model does not support an operation, or its value does not fit the model
 * @throws OptionError if an option has an invalid value
 * @throws BoundError if the history is too large to check
 */
export function judge(
  model: HistoryModel,
  operations: readonly Operation[],
  options: CheckOptions = {},
): CountedCheckResult {
  const known = withNamesOf(model, model.functions.includes("txn") ? asTransactions(operations) : operations);
  const foreign = known.find(({ f }) => !model.functions.includes(f));
  if (foreign !== undefined) throw new HistoryError(foreign.start, unsupported(model, foreign.f, known));
  if (model.functions.includes("txn")) refuseSimilarKeys(known);
  const { verdict, violations, unknown, counts, brokenModels, allowed } = model.check(known, options);
  const seen = Object.entries(allowed ?? {}).filter(([, count]) => count > 0);
  const details = { brokenModels, allowed: seen.length === 0 ? undefined : Object.fromEntries(seen) };
  if (verdict === "valid") return { ...judgeWithoutViolation(model, known, options), ...details };
  const count = counts === undefined ? violations.length : Object.values(counts).reduce((sum, some) => sum + some, 0);
  return { verdict, violations, unknown, count, ...details };
}

/** Judges a history in which the model has found no violation. The values that writes returned may still show one. */
function judgeWithoutViolation(
  model: HistoryModel,
  operations: readonly Operation[],
  options: CheckOptions,
): CountedCheckResult {
  const { judged, ignored, ...result } = judgeResults(model.name, operations, options);
  const found = { ...result, count: result.violations.length, ignoredResults: ignored || undefined };
  if (result.verdict !== "valid") return found;
  const checkCopy = (copy: readonly Operation[]): CheckResult => {
    const ofModel = model.check(copy, options);
    if (!judged || ofModel.verdict !== "valid") return ofModel;
    return judgeResults(model.name, copy, { ...options, results: "check" });
  };
  const named: Row[] = [];
  if (options.results === "check") {
    const done = returnsCounts(operations) || operations.some(({ result: returned }) => returned !== undefined);
    named.push({ kind: "setting", name: "results", done });
  }
  return { ...found, ...requireEvidence(model, operations, checkCopy, named) };
}

/** Says that a model lacks a function, and which models have all functions of the history. */
function unsupported(model: HistoryModel, f: string, operations: readonly Operation[]): Translatable {
  const used = new Set(operations.map((operation) => operation.f));
  const all = [...models.values()].filter((other) =>
    [...used].every((each) => other.functions.includes(nameIn(other, each))),
  );
  // The model for simulated runs supports many functions, so suggest it only if no other model fits.
  const fitting = all.length > 1 ? all.filter(({ name }) => name !== SIMULATED_MODEL) : all;
  const problem = msg`model ${model.name} does not support '${f}', only ${model.functions.join(", ")}`;
  return fitting.length === 0
    ? msg`${problem}: rename it if it is one of these; --skip ${f} leaves it out, which is right only if no read depends on it`
    : msg`${problem}; these models support all functions of the history: ${fitting.map(({ name }) => name).join(", ")}`;
}

/** What key-value stores call the functions of a register. */
const OF_REGISTERS: ReadonlyMap<string, string> = new Map([
  ["get", "read"],
  ["put", "write"],
]);

/** Returns the name by which a model knows a function, or the same name if it does not know it. */
function nameIn({ functions }: HistoryModel, f: string): string {
  const other = functions.includes(f) ? undefined : OF_REGISTERS.get(f);
  return other !== undefined && functions.includes(other) ? other : f;
}

/**
 * Renames get and put to read and write if the model needs that, so that weaker models can check key-value histories.
 */
function withNamesOf(model: HistoryModel, operations: readonly Operation[]): readonly Operation[] {
  if (operations.every(({ f }) => nameIn(model, f) === f)) return operations;
  return operations.map((operation) => ({ ...plainOperation(operation), f: nameIn(model, operation.f) }));
}

/** Some recorders name transactions by what they do, such as :f :read. The value shows that it is a transaction. */
function asTransactions(operations: readonly Operation[]): readonly Operation[] {
  // `value` may be a slow getter, so test the function first.
  const isMisnamed = (operation: Operation): boolean => operation.f !== "txn" && isTransaction(operation.value);
  if (!operations.some(isMisnamed)) return operations;
  return operations.map((operation) =>
    isMisnamed(operation) ? { ...plainOperation(operation), f: "txn" } : operation,
  );
}

/** Returns whether an operation shows what the store holds, if it succeeds. */
export function isEvidence(model: HistoryModel, operation: Operation): boolean {
  return observes(model, { ...plainOperation(operation), f: nameIn(model, operation.f) });
}
