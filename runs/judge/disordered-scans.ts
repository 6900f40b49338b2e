import type { Violation } from "../../checkers/verdict.ts";
import { compareKeys } from "../../topologies/key-order.ts";
import type { RecordedOperation } from "../operation-log.ts";

/**
 * Finds scans whose keys are out of order, repeated, before the start or more than the limit. Checkers of registers see a scan
 * as one read for each key, and would miss all of these.
 */
export function disorderedScans(operations: readonly RecordedOperation[]): Violation[] {
  return operations.flatMap(({ op, outcome, input, value, index }): Violation[] => {
    if (op !== "scan" || outcome !== "ok") return [];
    const { from, limit } = input as { readonly from: string; readonly limit: number };
    const keys = (value as readonly (readonly [string, string])[]).map(([key]) => key);
    const isOrdered = keys.every((key, at) =>
      at === 0 ? compareKeys(key, from) >= 0 : compareKeys(key, keys[at - 1] as string) > 0,
    );
    if (isOrdered && keys.length <= limit) return [];
    const message = { id: "finding-disordered-scan", params: { from, limit, keys: keys.join(", ") } };
    return [{ kind: "nonlinearizable", operations: [index], message }];
  });
}
