import type { OperatorAction } from "../definition/topology.ts";

/**
 * Returns an action with more permitted refusal codes. Before or after an upgrade, a healthy cluster refuses the
 * actions of the design that it is not running.
 */
export function alsoRefused(action: OperatorAction, ...codes: readonly string[]): OperatorAction {
  return { ...action, refusals: [...(action.refusals ?? []), ...codes] };
}
