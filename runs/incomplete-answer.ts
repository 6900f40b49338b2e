import type { DataValue } from "../topologies/operation.ts";
import type { PlannedOperation } from "./plan.ts";

/**
 * Returns an account or a step of a request that its answer lacks. Histories record what was answered, so to a checker, an
 * account or a step that a design has dropped looks as if nobody had asked for it.
 */
export function lackOf(operation: PlannedOperation, value: DataValue): string | undefined {
  switch (operation.op) {
    case "read-accounts": {
      const balances = (value ?? {}) as Readonly<Record<string, DataValue>>;
      return operation.keys.find((key) => typeof balances[key] !== "number");
    }
    case "txn": {
      const answered = Array.isArray(value) ? (value as readonly (readonly DataValue[] | null)[]) : [];
      const step = operation.steps.find(([f, key, element], at) => {
        const [ownF, ownKey, ownElement] = answered[at] ?? [];
        return ownF !== f || ownKey !== key || (f === "append" && ownElement !== element);
      });
      return step === undefined ? undefined : JSON.stringify(step);
    }
    default:
      return undefined;
  }
}
