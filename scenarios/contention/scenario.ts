import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { PROFILED } from "../profile/profile-plan.ts";
import { defineScenario, machines, SECOND, type Scenario, holdEverywhere } from "../kit.ts";
import { drawShape, drawTransactions } from "./transactions.ts";

/** Clients may fall behind their rounds by this much, because many stores take a second to detect a deadlock. */
export const MAX_LAG = 120 * SECOND;

/** A rare anomaly needs thousands of transactions, and each run of a real server must first pay for its start. */
const TRANSACTIONS = { real: 400, model: 100 };

/** An anomaly of isolation needs no fault, and a fault would only keep transactions from overlapping. */
export function contentionOf(_design: ProfiledDesign, { storage, traffic }: DesignProfile): Scenario {
  return defineScenario({
    name: "contention",
    summary: "many transactions overlap on a few lists, without faults",
    expectations: holdEverywhere(),
    createsSteps: true,
    drawsTransactions: false,

    plan(random) {
      const limits = random("limits");
      const count = TRANSACTIONS[traffic === undefined ? "model" : "real"];
      const { clients, end } = drawTransactions(random("clients"), drawShape(limits), count, storage.writeTime);
      const after = end + MAX_LAG;
      return {
        ...machines("nvme"),
        cluster: { replicas: 2, engine: {}, settings: PROFILED.settings },
        clients,
        onCall: PROFILED.onCall,
        healing: { notBefore: end, after, core: limits.choice() },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}
