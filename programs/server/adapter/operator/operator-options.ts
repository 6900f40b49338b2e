/** The options `operator` and `actions` of an adapter, and what they add to its design. */
import * as v from "valibot";
import type { Design } from "../../../../topologies/definition/design.ts";
import type { StartOptions } from "../adapter.ts";

export const OPERATOR_RULES = {
  operator: [v.function(), "a function"],
  actions: [
    v.pipe(
      v.custom((given) => !Array.isArray(given)),
      v.record(v.pipe(v.string(), v.nonEmpty()), v.function()),
    ),
    "an object with a function for each action, such as { switchover(id, operator) { … } }",
  ],
} as const;

export function needsOperator({ operator, actions = {} }: StartOptions): boolean {
  return operator !== undefined || Object.keys(actions).length > 0;
}

/** Scenarios and hunts read these fields. In a run, a `ServerOperator` takes the place of their functions. */
export function declareOperator(adapter: StartOptions): Pick<Design, "onCall" | "actions"> {
  if (!needsOperator(adapter)) return {};
  const refuse = (): never => {
    throw new Error("the operator of an adapter runs only in the simulator");
  };
  const actions = Object.keys(adapter.actions ?? {}).map((name) => ({ name, description: name, run: refuse }));
  return { onCall: refuse, actions };
}
