import type { AssertionCount } from "../../runs/results/tested.ts";
import type { Assertion } from "../../topologies/definition/assertion.ts";

/** An assertion inside a server that a hunt has not satisfied, and that is no finding. */
export interface UnmetAssertion extends Assertion {
  readonly reason: "never-reached" | "never-held" | "broken-beyond-model";
}

/** Lists the assertions that the runs have not satisfied, although none of them is a finding. */
export function listUnmetAssertions(assertions: readonly AssertionCount[] = []): UnmetAssertion[] {
  return assertions.flatMap((count) => {
    const { reached: _reached, held: _held, excused: _excused, ...assertion } = count;
    const reason = findReason(count);
    return reason === undefined ? [] : { ...assertion, reason };
  });
}

function findReason({ type, reached, held, excused }: AssertionCount): UnmetAssertion["reason"] | undefined {
  if (excused > 0) return "broken-beyond-model";
  if (type === "Unreachable" || type === "AlwaysOrUnreachable") return undefined;
  if (reached === 0) return "never-reached";
  return type === "Sometimes" && held === 0 ? "never-held" : undefined;
}
