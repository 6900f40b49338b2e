import { checkKeys } from "../../host/check-keys.ts";
import type { RandomStream } from "../../host/random.ts";
import type { ClientPlan } from "../../runs/plans/plan.ts";
import { CLIENTS_KEYS, drawn, keyName, planTogether, type ClientsOptions, type Range } from "./draw.ts";

/** Options for {@link scanClients}. */
export interface ScanOptions extends ClientsOptions {
  /** The number of keys at which a scan may start. They have the same names as in the other register workloads. */
  readonly keys: number;
  /** The maximum number of registers in a scan. */
  readonly limit: Range;
}

/**
 * Creates clients that read registers in key order, starting at a random key. Other clients must write these registers.
 */
export function scanClients(random: RandomStream, options: ScanOptions): ClientPlan[] {
  checkKeys("scanClients", options, { ...CLIENTS_KEYS, keys: 0, limit: 0 });
  const { keys, limit } = options;
  return planTogether("scan", "register", random, options, () => ({
    op: "scan",
    from: keyName(random.below(keys)),
    limit: drawn(random, limit),
  }));
}
