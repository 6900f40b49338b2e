import type { SimulatePlanOptions } from "../../runs/simulate-plan.ts";

/** Returns the options that repeat a run without invariants. Of its listeners, only the watchdog hears of that. */
export function repeatOptions({ drain, databases, batch, onPrepare }: SimulatePlanOptions): SimulatePlanOptions {
  return { drain, databases, batch, onEvent: onPrepare, answersOnly: true };
}
