/**
 * The two forms of an operation of a user's workload. Its name may be that of a built-in operation, such as "add", and
 * its arguments may be named like the terms of a request, so neither form can be taken for those.
 */
import { isKey, type DataValue, type OperationFields } from "./operation-fields.ts";

/** The arguments of an operation of a workload, by their names. */
export type Arguments = Readonly<Record<string, DataValue>>;

/** An operation of a workload, as plans and requests have it. */
export interface CustomOperation {
  readonly op: "custom";
  readonly name: string;
  readonly key: string;
  readonly arguments: Arguments;
  /** Whether it changes nothing. Default false. */
  readonly readOnly?: boolean;
}

/** Marks the form that designs get. A spread copies a symbol, whereas a design's own messages and files leave it out. */
const READ_ONLY = Symbol.for("faultline.readOnly");

/** Returns `{ op, key, ...arguments }`, which passes through a design and its clients like a built-in operation. */
export function flattenOperation({ name, key, arguments: given, readOnly = false }: CustomOperation): object {
  return { op: name, key, ...given, [READ_ONLY]: readOnly };
}

/** Whether an operation that a design has got is one of a workload. */
export function isFlattened(operation: object): boolean {
  return READ_ONLY in operation;
}

/** Returns the operation that {@link flattenOperation} was given; undefined for a built-in operation. */
export function customOperationOf(operation: object): CustomOperation | undefined {
  if (!isFlattened(operation)) return undefined;
  const { op: name, key, [READ_ONLY]: readOnly, ...given } = operation as Arguments & { [READ_ONLY]: boolean };
  return { op: "custom", name: name as string, key: key as string, arguments: given, readOnly };
}

/** Returns undefined if the fields of a request describe no operation of a workload. */
export function decodeCustomOperation(fields: object): CustomOperation | undefined {
  const { op, name, key, arguments: given, readOnly } = fields as OperationFields;
  if (op !== "custom" || !isKey(name) || !isKey(key) || typeof given !== "object" || given === null) return undefined;
  return { op, name, key, arguments: given as Arguments, readOnly: readOnly === true };
}
