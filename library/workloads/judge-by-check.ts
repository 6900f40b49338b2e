/** Judges the history of a key by a user's function. */
import * as v from "valibot";
import type { HistoryValue, Operation } from "../../checkers/history.ts";
import type { Message } from "../../host/text/message.ts";
import { printable } from "../../messages/printable.ts";
import { withoutPadding } from "../../runs/plans/plan.ts";
import { previewValue } from "../../topologies/preview-value.ts";
import type { KeyHistory, Workload, WorkloadCall, WorkloadOperation } from "../../topologies/workload.ts";
import type { WorkloadProblem } from "./definition.ts";
import { blame } from "../../runs/workloads/mistakes.ts";

const PROBLEMS = v.array(
  v.strictObject({
    message: v.union([
      v.string(),
      v.object({ id: v.string(), params: v.record(v.string(), v.union([v.string(), v.number()])) }),
    ]),
    calls: v.optional(v.array(v.looseObject({ index: v.number() }))),
    kind: v.optional(v.string()),
    lost: v.optional(v.boolean()),
    undecided: v.optional(v.boolean()),
  }),
);

export function judgeByCheck(
  check: (history: KeyHistory) => readonly WorkloadProblem[],
  operations: readonly WorkloadOperation[],
): Workload["judge"] {
  const reads = new Set(operations.flatMap(({ name, readOnly }) => (readOnly ? name : [])));
  return (given) => {
    const { history, isFinished } = given;
    const problems = check({ ...given, history: [...history] });
    const refuse = (remedy: string): TypeError => blame(`'check' returned ${previewValue(problems)}; ${remedy}`, check);
    if (!v.is(PROBLEMS, problems as unknown))
      throw refuse("return a list of { message, calls }, which is empty if all is well");
    const violations = problems
      .filter(({ undecided = false, lost = false }) => !undecided && (isFinished || !lost))
      .map(({ message, calls = [], kind = "problem", lost = false }) => {
        const indices = [...new Set(calls.map(({ index }) => index))];
        if (indices.length === 0 || !indices.every((index) => history.some((call) => call.index === index)))
          throw refuse("'calls' must list the calls of the history that show the problem");
        return { anomaly: printable(kind), operations: indices, message: toMessage(message), isLoss: lost };
      });
    return {
      violations,
      undecided: problems.flatMap(({ message, undecided }) => (undecided === true ? toMessage(message) : [])),
      hasEvidence: followsChange(history, reads, ({ op, value }) => reads.has(op) || value !== null),
    };
  };
}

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
