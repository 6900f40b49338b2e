import { defineScenario, machines, MILLISECOND, registerClients, SECOND, stepOf, holdEverywhere } from "../kit.ts";

/** The steps of all designs. Each design ignores those that it does not have. */
const STEPS = [
  "promote",
  "failover",
  "resync",
  "transfer-leader",
  "add-node",
  "remove-node",
  "replace-node",
  "split-shard",
  "merge-shards",
  "move-shard",
  "move-replica",
  "drain-node",
] as const;
/** Long enough for a step, and for the cluster to settle before the next. */
const INTERVAL = 3 * SECOND;

/** Nothing fails, so each of an operator's steps must succeed, unless the state of the cluster does not allow it. */
export const calmSteps = defineScenario({
  name: "calm-steps",
  summary: "nothing fails; an operator carries out each step that the design has",
  expectations: holdEverywhere(({ actions }) => actions.some(({ name }) => STEPS.some((step) => step === name))),

  plan(random) {
    const hands = random("operator");
    const clients = 2;
    const steps = 30;
    return {
      cluster: { replicas: 3, engine: {}, settings: { founders: hands.pick([3, 4]) } },
      ...machines("nvme"),
      clients: registerClients(random("clients"), {
        name: "client",
        clients,
        keys: 8,
        steps,
        pause: [0, Math.floor((2 * INTERVAL * STEPS.length) / steps)],
        bytes: [20, 100],
        weights: { read: 1, write: 1, delete: 0 },
        readFrom: "primary",
      }),
      faults: hands.shuffle(STEPS).map((action, index) => {
        const at = index * INTERVAL + hands.below(100 * MILLISECOND);
        // A node that leads no group has no range to change.
        return stepOf(at, action.includes("shard") ? "leader" : "node", hands.choice(), action);
      }),
      healing: { after: (STEPS.length + 4) * INTERVAL, core: 0 },
    };
  },
});
