/** Checks a history against one model of the catalogue, and decides whether a valid history proves anything. */
import { msg, type Translatable } from "../host/text/translatable.ts";
import { models, SIMULATED_MODEL, type CheckOptions, type CountedCheckResult, type HistoryModel } from "./catalogue.ts";
import { returnsCounts } from "./counter.ts";
import { HistoryError, plainOperation, type Operation } from "./history.ts";
import { judgeResults } from "./results/judge-results.ts";
import { refuseSimilarKeys } from "./support/same-but-for-type.ts";
import { isTransaction, microOperationsOf } from "./transactions/micro-operation.ts";

/**
 * Checks a history against a model.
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
  const result = model.check(known, options);
  if (result.verdict === "valid") return provenValid(model, known, options, result.brokenModels);
  const { verdict, violations, unknown, counts, brokenModels } = result;
  const count = counts === undefined ? violations.length : Object.values(counts).reduce((sum, some) => sum + some, 0);
  return { verdict, violations, unknown, count, brokenModels };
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

/** Returns whether an operation is a transaction with a step that reads. */
function readsInSteps(operation: Operation): boolean {
  return operation.f === "txn" && microOperationsOf(operation).some(({ f }) => f === "read");
}

/** Returns whether an operation shows what the store holds, if it succeeds. */
export function isEvidence(model: HistoryModel, operation: Operation): boolean {
  const { evidence } = model;
  if (evidence === undefined || evidence.includes(nameIn(model, operation.f))) return true;
  return evidence.includes("read") && readsInSteps(operation);
}

/**
 * Returns the final verdict for a history in which the model found no violation. The values that writes returned may
 * still show a violation. If no operation counts as evidence, the verdict is unknown, because a test that never reached
 * the store must not pass.
 */
function provenValid(
  model: HistoryModel,
  operations: readonly Operation[],
  options: CheckOptions,
  brokenModels: CountedCheckResult["brokenModels"],
): CountedCheckResult {
  const { name, evidence, lacks } = model;
  const { judged, ignored, ...result } = judgeResults(name, operations, options);
  const found = { ...result, count: result.violations.length, brokenModels, ignoredResults: ignored || undefined };
  if (judged || (name === "counter" && returnsCounts(operations))) return found;
  const counts = (operation: Operation): boolean => operation.outcome === "ok" && isEvidence(model, operation);
  if (operations.some(counts)) {
    const lacking = lacks?.(operations.filter(counts), options);
    return lacking === undefined ? found : { ...found, verdict: "unknown", unknown: lacking };
  }
  const unknown =
    evidence !== undefined && operations.some(({ outcome }) => outcome === "ok")
      ? { id: "check-no-evidence-of", params: { functions: evidence.join(", ") } }
      : { id: "check-no-evidence", params: {} };
  return { ...found, verdict: "unknown", unknown };
}
