/** Judges the history of a key by a user's function. */
import * as v from "valibot";
import { printable } from "../../messages/printable.ts";
import { previewValue } from "../../topologies/operations/preview-value.ts";
import type { KeyHistory, Workload } from "../../topologies/definition/workload.ts";
import type { WorkloadProblem } from "./definition.ts";
import { followsChange, toMessage } from "./judged-calls.ts";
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
  reads: ReadonlySet<string>,
): Workload["judge"] {
  return (given) => {
    const { history, isFinished } = given;
    const problems = check({ ...given, history: [...history] });
    const refuse = (remedy: string): TypeError => blame(`'check' returned ${previewValue(problems)}; ${remedy}`, check);
    if (!v.safeParse(PROBLEMS, problems).success)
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
