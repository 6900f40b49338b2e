import { operationsOf, type HistoryEntry, type Operation } from "../../../checkers/history.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { definitionOfOperation } from "../../../runs/plans/operation-table.ts";

const READS: ReadonlySet<string> = new Set(["read", "scan", "read-counter", "read-set", "read-accounts"]);

/**
 * Creates operations as a run records them: by clients, on registers, sent to the primary.
 *
 * @param history entries whose functions have the operations' own names
 * @param more additional or different fields of an operation
 */
export function recorded(
  history: readonly HistoryEntry[],
  more: (operation: Operation) => Partial<RecordedOperation> = () => ({}),
): RecordedOperation[] {
  return operationsOf(history).map((operation): RecordedOperation => {
    const { f, process, start, ...rest } = operation;
    const op = f as RecordedOperation["op"];
    const entry = history.findIndex((each, at) => at > start && each.process === process);
    const end = history[entry];
    return {
      ...rest,
      process,
      start,
      op,
      f: definitionOfOperation(op).f as string,
      readOnly: READS.has(f),
      by: "client",
      workload: "register",
      role: "primary",
      fresh: undefined,
      sync: undefined,
      returned: end === undefined || end.type === "invoke" ? undefined : { time: end.time, entry },
      ...more(operation),
    };
  });
}
