import { defineScenario, hold, machines, MILLISECOND, registerClients, SECOND, stepOf } from "../kit.ts";

const ROUNDS = 3;
const INTERVAL = 400 * MILLISECOND;

/** Operators who do not talk to each other promote different nodes at once. Only one of them may get the next epoch. */
export const rivalPromotions = defineScenario({
  name: "rival-promotions",
  summary: "several operators promote different nodes at the same moment, while clients write",
  expectations: hold("shared-disk:careful"),

  plan(random) {
    const moments = random("moments");
    return {
      cluster: { replicas: 2, engine: { writeBufferBytes: 1_024 }, settings: { lease: 400 * MILLISECOND } },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "register",
        clients: 3,
        steps: 25,
        keys: 4,
        bytes: [20, 200],
        pause: [0, 100 * MILLISECOND],
        weights: { read: 1, write: 3, delete: 0 },
        readFrom: "primary",
      }),
      faults: Array.from({ length: ROUNDS }, (_, round) => {
        const apart = moments.pick([1, 5, 30]) * MILLISECOND;
        // The node that is the primary refuses.
        return [0, 1, 2].map((node) =>
          stepOf((round + 0.5) * INTERVAL + moments.below(apart), "node", node, "promote"),
        );
      })
        .flat()
        .sort((a, b) => a.at - b.at),
      onCall: { reaction: 500 * MILLISECOND },
      healing: { after: ROUNDS * INTERVAL + 2 * SECOND, core: moments.choice(), rest: true },
    };
  },
});
