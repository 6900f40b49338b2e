import type { LoadRequest, RecordedOperation } from "../clients/operation-log.ts";
import type { FullLoad } from "./load.ts";

/**
 * Turns the attempts of a load's clients into one operation for each request, for metrics. It begins when the request
 * was due and ends like its last attempt. An answer after the retry time comes too late and does not count. Requests of
 * the warm-up are left out.
 */
export function requestsOf(operations: readonly RecordedOperation[], { retry }: FullLoad): RecordedOperation[] {
  const last = new Map<LoadRequest, RecordedOperation>();
  for (const operation of operations) if (operation.request?.measured === true) last.set(operation.request, operation);
  return [...last]
    .sort(([a], [b]) => a.due - b.due)
    .map(([{ due }, operation]) => {
      const late = operation.outcome === "ok" && operation.completed - due > retry;
      return late
        ? { ...operation, invoked: due, outcome: "info", error: "too-late", completed: Infinity, end: Infinity }
        : { ...operation, invoked: due };
    });
}
