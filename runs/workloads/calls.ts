/** The recorded operations of a user's workload, as the workload and people see them. */
import type { HistoryValue } from "../../checkers/history.ts";
import { describeValue } from "../../checkers/support/describe-value.ts";
import { fieldsOf, type MessageName, type SentMessage } from "../../host/message-name.ts";
import { decodeCustomOperation, type Arguments } from "../../topologies/operations/custom-operation.ts";
import type { WorkloadCall } from "../../topologies/definition/workload.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import { withoutPadding } from "../plans/plan.ts";
import { copyData } from "./plain-data.ts";

const MAX_TEXT = 120;

/**
 * Copies the data, because a workload may change what it gets, as `sort` does.
 *
 * @param firstFinal the index of the first call of `finish`
 */
export function toCall(operation: RecordedOperation, firstFinal = Infinity): WorkloadCall {
  const { index, process, f: op, key = "", input, outcome, value = null, invoked, completed, start, end } = operation;
  const times = { invoked, completed, start, end };
  const result = { outcome, value: outcome === "ok" ? copyData(value) : null };
  return {
    index,
    process,
    op,
    key,
    arguments: copyData(input as Arguments),
    ...result,
    ...times,
    final: index >= firstFinal,
  };
}

/** Formats a value for a trace or a sentence. */
export function describeData(value: HistoryValue): string {
  const text = withoutPadding(describeValue(value));
  return text.length > MAX_TEXT ? `${text.slice(0, MAX_TEXT)}…` : text;
}

/** Formats a call as "add k1 {item: pen, count: 2}". */
export function describeCall({ op, key, arguments: given }: Pick<WorkloadCall, "op" | "key" | "arguments">): string {
  return Object.keys(given).length === 0 ? `${op} ${key}` : `${op} ${key} ${describeData(given)}`;
}

/** Names a client's request for an operation of a workload. Its type stays "custom", since "read" means ours. */
export function nameCustomRequest({ value, request }: SentMessage): MessageName | undefined {
  const operation = request === undefined ? decodeCustomOperation(fieldsOf(value)) : undefined;
  return operation && { name: `${operation.name} ${operation.key}`, about: { type: operation.op, key: operation.key } };
}
