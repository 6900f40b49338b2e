import type { SimulatePlanOptions } from "../../runs/simulate-plan.ts";

/** Returns the options that repeat a run without invariants. Of its listeners, only the watchdog hears of that. */
export function repeatOptions(options: SimulatePlanOptions): SimulatePlanOptions {
  const { drain, databases, batch, rollBackAt, onPrepare } = options;
  return { drain, databases, batch, rollBackAt, onEvent: onPrepare, answersOnly: true };
}
