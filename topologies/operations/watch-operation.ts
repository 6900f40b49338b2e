import type { Host } from "../../host/host.ts";
import { similarNames } from "../../host/similar-names.ts";
import type { CommonEvent } from "../definition/events.ts";
import type { ClientOperation } from "./operation.ts";
import { isFlattened } from "./custom-operation.ts";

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
  pauses: 0,
  limit: 0,
  then: 0,
  toJSON: 0,
};

const SYNONYMS_OF_OP = ["type", "kind", "operation", "action", "method", "command"];

/**
 * Returns a function that prepares an operation for a user's handler. In a recorded run, the first read of each
 * misnamed field becomes an event.
 */
export function createOperationWatch({ recorder }: Host): (operation: ClientOperation) => ClientOperation {
  if (recorder === undefined) return (operation) => operation;
  const traced = new Set<string>();
  const get = (operation: ClientOperation, field: string | symbol): unknown => {
    if (typeof field === "string" && !(field in operation) && !traced.has(field) && isMisnamed(field, operation)) {
      traced.add(field);
      const known = Object.keys(operation).join(", ");
      recorder.trace({ kind: "unknown-field-read", field, known, place: "" } satisfies CommonEvent);
    }
    return Reflect.get(operation, field);
  };
  // The arguments of a user's other operations are not known here, and would look misspelt.
  return (operation) => (isFlattened(operation) ? operation : new Proxy(operation, { get }));
}

/** A design may treat an operation as a record of its own with optional fields, so most unknown names are no mistake. */
function isMisnamed(field: string, operation: ClientOperation): boolean {
  if (field in KNOWN) return false;
  // Too many words, such as "hop" and "ts", resemble a name of two letters.
  const names = Object.keys(operation).filter((name) => name.length > 2);
  return SYNONYMS_OF_OP.includes(field) || similarNames(field, names).length > 0;
}
