import { checkKeys } from "../../host/check-keys.ts";
import type { RandomStream } from "../../host/random.ts";
import type { ClientPlan } from "../../runs/plans/plan.ts";
import { checkWeights, CLIENTS_KEYS, keyName, planTogether, type ClientsOptions } from "./draw.ts";

/** Options for {@link compareAndSetClients}. */
export interface CompareAndSetOptions extends ClientsOptions {
  readonly keys: number;
  /** The relative frequency of each operation. */
  readonly weights: { readonly read: number; readonly write: number; readonly cas: number };
  /** One compare-and-set in this many expects a value that nobody writes; 0 for none. */
  readonly wrongOneIn: number;
}

/**
 * Creates clients that read, write and compare-and-set a few keys. A compare-and-set expects the value that its client
 * saw last, so it must be refused if another client changed the key since. Every new value is unique.
 */
export function compareAndSetClients(random: RandomStream, options: CompareAndSetOptions): ClientPlan[] {
  checkKeys("compareAndSetClients", options, { ...CLIENTS_KEYS, keys: 0, weights: 0, wrongOneIn: 0 });
  checkWeights("compareAndSetClients", options.weights, ["read", "write", "cas"]);
  const { keys, weights, wrongOneIn } = options;
  return planTogether("cas", "register", random, options, (client, step) => {
    const key = keyName(random.below(keys));
    const draw = random.below(weights.read + weights.write + weights.cas);
    if (draw < weights.read) return { op: "read", key };
    const value = `${client}-${step}`;
    if (draw < weights.read + weights.write) return { op: "write", key, value, bytes: 0 };
    const wrong = wrongOneIn > 0 && random.below(wrongOneIn) === 0;
    if (wrong) return { op: "cas", key, from: `${client}-never`, to: value };
    return { op: "cas", key, from: null, to: value, expectsKnown: true };
  });
}
