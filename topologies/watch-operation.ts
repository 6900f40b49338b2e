import type { Host } from "../host/host.ts";
import type { CommonEvent } from "./events.ts";
import type { ClientOperation } from "./operation.ts";

type OperationField<Operation = ClientOperation> = Operation extends unknown ? keyof Operation : never;

/** A handler may read the fields of all operations at once. JavaScript itself looks for the last two. */
const KNOWN: Readonly<Record<OperationField | "then" | "toJSON", 0>> = {
  op: 0,
  key: 0,
  keys: 0,
  value: 0,
  pairs: 0,
  from: 0,
  to: 0,
  delta: 0,
  element: 0,
  amount: 0,
  steps: 0,
  limit: 0,
  then: 0,
  toJSON: 0,
};

/**
 * Returns a function that prepares an operation for a user's handler. In a recorded run, the first read of each field
 * that no operation has becomes an event.
 */
export function createOperationWatch({ recorder }: Host): (operation: ClientOperation) => ClientOperation {
  if (recorder === undefined) return (operation) => operation;
  const traced = new Set<string>();
  const get = (operation: ClientOperation, field: string | symbol): unknown => {
    if (typeof field === "string" && !(field in operation) && !(field in KNOWN) && !traced.has(field)) {
      traced.add(field);
      const known = Object.keys(operation).join(", ");
      recorder.trace({ kind: "unknown-field-read", field, known, place: "" } satisfies CommonEvent);
    }
    return Reflect.get(operation, field);
  };
  return (operation) => new Proxy(operation, { get });
}
