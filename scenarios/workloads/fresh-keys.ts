import type { RandomStream } from "../../host/random.ts";
import type { ClientPlan, ClientStep } from "../../runs/plans/plan.ts";

/**
 * Gives a share of the clients' writes keys of their own, so that no later write can hide their loss.
 * The share is drawn, and with it the number of keys. A fresh key sorts right after the key that it replaces, so it
 * lies in the same range of a sharded cluster, and scans pass over it.
 */
export function withFreshKeys(random: RandomStream, clients: readonly ClientPlan[]): ClientPlan[] {
  const oneIn = random.pick([2, 4, 8]);
  let keys = 0;
  return clients.map((client) => {
    // Leave clients with compare-and-sets unchanged, because they expect the values of their own earlier writes.
    if (client.steps.some(({ operation }) => operation.op === "cas")) return client;
    // Choose every nth write, because a random choice could leave a long stretch without a fresh key.
    let writes = random.below(oneIn);
    const steps = client.steps.map((step): ClientStep => {
      const { operation } = step;
      if (operation.op !== "write" || writes++ % oneIn !== 0) return step;
      return { ...step, operation: { ...operation, key: `${operation.key}-${++keys}` } };
    });
    return { ...client, steps };
  });
}
