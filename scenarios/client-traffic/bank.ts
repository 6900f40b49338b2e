import { bankClients, defineScenario, drawChaos, drawCluster, MILLISECOND, violates, holdEverywhere } from "../kit.ts";

/**
 * Clients transfer money between accounts and read all accounts together. A half-applied transfer changes the total.
 */
export const bank = defineScenario({
  name: "bank",
  summary: "transfers between accounts, whose total must never change",
  expectations: [...holdEverywhere(), ["sharded:read-index+naive-reads", violates("wrong-total", "SH-6", 10)]],

  plan(random) {
    const limits = random("limits");
    const steps = limits.between(10, 40);
    const pause = limits.pick([0, 1, 10, 50]) * MILLISECOND;
    return {
      ...drawCluster(limits),
      clients: bankClients(random("bank"), {
        clients: limits.between(2, 5),
        accounts: limits.between(2, 8),
        balance: limits.pick([5, 20, 100]),
        amount: [1, 10],
        steps,
        pause: [0, pause],
        readOneIn: limits.between(2, 5),
        readFrom: "primary",
        headStart: 20 * MILLISECOND,
      }),
      ...drawChaos(random("faults"), { steps, pause }),
    };
  },
});
