import { checkKeys } from "../../host/check-keys.ts";
import type { RandomStream } from "../../host/random.ts";
import type { ClientPlan } from "../../runs/plans/plan.ts";
import { CLIENTS_KEYS, keyName, planTogether, type ClientsOptions } from "./draw.ts";

/** Options for {@link setClients}. */
export interface SetOptions extends ClientsOptions {
  readonly keys: number;
  /** One step in this many is a read. */
  readonly readOneIn: number;
}

/** Creates clients that add elements to a few sets and read whole sets. Each element is added once, by one client. */
export function setClients(random: RandomStream, options: SetOptions): ClientPlan[] {
  checkKeys("setClients", options, { ...CLIENTS_KEYS, keys: 0, readOneIn: 0 });
  const { keys, readOneIn } = options;
  let element = 0;
  return planTogether("set", "set", random, options, () => {
    const key = keyName(random.below(keys));
    if (random.below(readOneIn) === 0) return { op: "read-set", key };
    return { op: "add", key, element: ++element };
  });
}
