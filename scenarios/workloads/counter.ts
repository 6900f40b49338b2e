import { checkKeys } from "../../host/check-keys.ts";
import type { RandomStream } from "../../host/random.ts";
import type { ClientPlan } from "../../runs/plans/plan.ts";
import { CLIENTS_KEYS, drawn, keyName, planTogether, type ClientsOptions, type Range } from "./draw.ts";

/** Options for {@link counterClients}. */
export interface CounterOptions extends ClientsOptions {
  readonly keys: number;
  /** The amount to add, which may be negative. 0 is never added. */
  readonly delta: Range;
  /** One step in this many is a read. */
  readonly readOneIn: number;
}

/** Creates clients that add to a few counters and read them. */
export function counterClients(random: RandomStream, options: CounterOptions): ClientPlan[] {
  checkKeys("counterClients", options, { ...CLIENTS_KEYS, keys: 0, delta: 0, readOneIn: 0 });
  const { keys, delta, readOneIn } = options;
  return planTogether("counter", "counter", random, options, () => {
    const key = keyName(random.below(keys));
    if (random.below(readOneIn) === 0) return { op: "read-counter", key };
    return { op: "increment", key, delta: drawn(random, delta) || 1 };
  });
}
