/** A stored plan has a field for each thing that a fault can wait for. All other code reads them as one {@link Timing}. */
import type { Padded } from "../events.ts";
import type { ShardChange } from "../shard-changes.ts";
import type { PlannedFault } from "./fault.ts";
import type { Moment } from "./moment.ts";
import type { Trigger } from "./trigger.ts";

/** What a fault waits for once it is due. */
export type Timing = Padded<
  | { readonly awaits: "nothing" | "write" }
  | { readonly awaits: "change"; readonly duringChange: ShardChange }
  | { readonly awaits: "step"; readonly trigger: Trigger }
  | { readonly awaits: "step"; readonly moment: Moment }
>;

/** Reads the timing of a fault. A plan may set several of the fields, and then the first one in this order counts. */
export function timingOf({ duringChange, trigger, moment, duringWrite }: PlannedFault): Timing {
  if (duringChange !== undefined) return { awaits: "change", duringChange };
  if (trigger !== undefined) return { awaits: "step", trigger };
  if (moment !== undefined) return { awaits: "step", moment };
  return { awaits: duringWrite ? "write" : "nothing" };
}

/** Returns a fault that has this timing, and no field of another. */
export function withTiming(planned: PlannedFault, { awaits, duringChange, trigger, moment }: Timing): PlannedFault {
  const { duringChange: _change, trigger: _trigger, moment: _moment, ...rest } = planned;
  return {
    ...rest,
    duringWrite: awaits === "write",
    ...(duringChange && { duringChange }),
    ...(trigger && { trigger }),
    ...(moment && { moment }),
  };
}
