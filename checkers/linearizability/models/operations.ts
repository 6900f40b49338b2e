import type { HistoryValue, Operation } from "../../history.ts";
import { explainHuge } from "../../support/huge-integers.ts";
import { isList } from "../../support/identity.ts";
import { ModelError, type LinearizabilityModel } from "../model.ts";
import { msg } from "../../../host/text/translatable.ts";

/** Returns the value of an operation, and throws if there is none. */
export function requireValue(model: LinearizabilityModel, operation: Operation): HistoryValue {
  if (operation.value === undefined) throw new ModelError(model, operation, msg`has no value`);
  return operation.value;
}

export function numberOf(model: LinearizabilityModel, operation: Operation): number {
  const { value } = operation;
  if (typeof value !== "number") throw new ModelError(model, operation, explainHuge(value) ?? msg`needs a number`);
  return value;
}

export function listOf(model: LinearizabilityModel, operation: Operation): readonly HistoryValue[] {
  if (!isList(operation.value)) throw new ModelError(model, operation, msg`needs a list`);
  return operation.value;
}

/** Returns the expected value and the new value of a compare-and-set. */
export function pairOf(model: LinearizabilityModel, operation: Operation): readonly [HistoryValue, HistoryValue] {
  const { value } = operation;
  const [from, to] = isList(value) && value.length === 2 ? value : [undefined, undefined];
  if (from === undefined || to === undefined) throw new ModelError(model, operation, msg`needs a pair [from, to]`);
  return [from, to];
}

export function unknownFunction(
  model: LinearizabilityModel,
  operation: Operation,
  known: readonly string[],
): ModelError {
  return new ModelError(model, operation, msg`unknown function; expected one of ${known.join(", ")}`);
}
