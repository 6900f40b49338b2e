/** What the judges of workloads have in common. */
import type { HistoryValue, Operation } from "../../checkers/history.ts";
import type { Message } from "../../host/text/message.ts";
import { printable } from "../../messages/printable.ts";
import { withoutPadding } from "../../runs/plans/plan.ts";
import type { WorkloadCall } from "../../topologies/definition/workload.ts";

/** Whether a successful call that shows the data began after a client's change had been acknowledged. */
export function followsChange(
  history: readonly WorkloadCall[],
  reads: ReadonlySet<string>,
  showsData: (call: WorkloadCall) => boolean,
): boolean {
  const succeeded = history.filter(({ outcome }) => outcome === "ok");
  const changed = Math.min(...succeeded.flatMap(({ op, final, end }) => (final || reads.has(op) ? [] : end)));
  return succeeded.some((call) => call.start > changed && showsData(call));
}

/** Makes a message safe to print, because its parameters have the texts of users and of their stores. */
export function toMessage(message: string | Message): Message {
  const { id, params } = typeof message === "string" ? { id: "workload-reported", params: { text: message } } : message;
  const shown = Object.entries<string | number>(params).map(
    ([name, value]) => [name, typeof value === "string" ? printable(withoutPadding(value)) : value] as const,
  );
  return { id, params: Object.fromEntries(shown) };
}

/** Returns a call as an operation of "faultline/checkers", with the function and the values that a checker expects. */
export function toOperation(call: WorkloadCall, f: string, input: HistoryValue, result = input): Operation {
  const value = call.outcome === "ok" ? result : input;
  return { ...call, f, input, value, error: undefined, node: undefined, position: undefined };
}

/** Returns the calls that a checker has named by their indices. */
export function callsAt(history: readonly WorkloadCall[], indices: readonly number[]): WorkloadCall[] {
  return indices.flatMap((index) => history.find((call) => call.index === index) ?? []);
}
