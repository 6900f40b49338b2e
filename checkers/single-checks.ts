/** The public forms of two checkers. Like `judge`, they call a history valid only if it could have shown a violation. */
import { models, type HistoryModel } from "./catalogue.ts";
import type { HistoryEntry, Operation } from "./history.ts";
import * as linearizability from "./linearizability/check-linearizable.ts";
import type { LinearizabilityOptions, LinearizabilityResult } from "./linearizability/check-linearizable.ts";
import type { LinearizabilityModel } from "./linearizability/model.ts";
import { requireEvidence, type Evidence } from "./results/require-evidence.ts";
import * as listAppend from "./transactions/list-append.ts";
import type { ListAppendOptions, ListAppendResult } from "./transactions/list-append.ts";
import type { CheckResult } from "./verdict.ts";

/**
 * Checks whether a history is linearizable: whether there is a total order in which each operation takes effect between
 * its invocation and its completion, and returns what a single sequential object would return. Positions in the
 * history, not times, decide which event came first. Each key is checked separately.
 *
 * @throws ModelError if the model does not support an operation or its value
 * @throws HistoryError if the entries do not form a valid history
 */
export function checkLinearizable(
  history: readonly HistoryEntry[] | readonly Operation[],
  model: LinearizabilityModel,
  options: LinearizabilityOptions = {},
): LinearizabilityResult & Evidence {
  const operations = linearizability.asOperations(history);
  return checkWithEvidence(model, operations, (some) => linearizability.checkLinearizable(some, model, options));
}

/**
 * Checks transactions that append to lists and read them, as Elle does. The check uses operations with the function
 * "txn" and the value [[f, key, value], ...], where f is "append" or "r".
 *
 * @throws HistoryError if an operation has another format, or an element is appended to one key twice
 * @throws BoundError if the history is too large
 */
export function checkListAppend(
  operations: readonly Operation[],
  options: ListAppendOptions = {},
): ListAppendResult & Evidence {
  const transactions = operations.filter(({ f }) => f === "txn");
  return checkWithEvidence("list-append", transactions, (some) => listAppend.checkListAppend(some, options));
}

function checkWithEvidence<Result extends CheckResult>(
  name: string,
  operations: readonly Operation[],
  check: (operations: readonly Operation[]) => Result,
): Result & Evidence {
  const result = check(operations);
  if (result.verdict !== "valid") return result;
  return { ...result, ...requireEvidence(models.get(name) as HistoryModel, operations, check) };
}
