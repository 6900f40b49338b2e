import type { DataValue } from "../topologies/operation.ts";
import type { PlannedOperation } from "./plan.ts";

/**
 * Says what an answer lacks of its request; undefined if nothing. Histories record what was answered, so to a checker, an
 * account or a step that a design has dropped looks as if nobody had asked for it.
 */
export function lackOf(operation: PlannedOperation, value: DataValue): string | undefined {
  switch (operation.op) {
    case "read-accounts": {
      const balances = (value ?? {}) as Readonly<Record<string, DataValue>>;
      const account = operation.keys.find((key) => typeof balances[key] !== "number");
      return account === undefined ? undefined : `the balance of '${account}'`;
    }
    case "txn": {
      const answered = Array.isArray(value) ? (value as readonly (readonly DataValue[] | null)[]) : [];
      const step = operation.steps.find(([f, key, element], at) => {
        const [ownF, ownKey, ownElement] = answered[at] ?? [];
        return ownF !== f || ownKey !== key || (f === "append" && ownElement !== element);
      });
      return step === undefined ? undefined : `the step ${JSON.stringify(step)}`;
    }
    case "scan":
      return Array.isArray(value) ? undefined : "the list of keys and values";
    default:
      return undefined;
  }
}
