import { defineScenario, FOR_GOOD, hold, later, machines, MILLISECOND, registerClients, SECOND } from "../kit.ts";
import type { ClientPlan, ClientStep, Duration, RandomStream } from "../kit.ts";
import { keysOf } from "../../topologies/operations/operation.ts";
import { COMMON, divergedPrimary, PRIMARY } from "./diverged-primary.ts";
import { CAREFUL } from "./expectations.ts";

/** By this time, the old primary has returned and learned of the new one. */
const SETTLED: Duration = 1_400 * MILLISECOND;

/**
 * An old primary returns with log entries that no other node has. They must not count as copies of the new primary's
 * entries with the same numbers. A mistake shows when the new primary loses its replicas, accepts writes, and is lost
 * too.
 */
export const returningPrimary = defineScenario({
  name: "returning-primary",
  summary: "an old primary returns with a diverged log; then the new primary loses its replicas, and is lost too",
  claims: ["WS-8"],
  expectations: hold(...CAREFUL),

  plan(random) {
    // One stream for the times of both faults and clients.
    const moments = random("moments");
    const first = moments.between(50, 80) * MILLISECOND;
    const cut = SETTLED + moments.between(0, 20 * MILLISECOND);
    const old = divergedPrimary(random("early"), first, moments.between(500, 700) * MILLISECOND);
    const late = registerClients(random("late"), {
      ...COMMON,
      name: "late",
      clients: 6,
      steps: 8,
      pause: [0, 5 * MILLISECOND],
      weights: { read: 0, write: 1, delete: 0 },
    });
    return {
      cluster: { replicas: 2, engine: {} },
      ...machines("nvme"),
      clients: [
        ...old.clients.map((client) => withSession(moments, client)),
        ...late.map((client) => later(client, cut)),
      ],
      faults: [
        ...old.faults,
        { ...PRIMARY, at: cut, lasts: 100 * MILLISECOND, fault: { kind: "partition", shape: "from-nodes" } },
        {
          ...PRIMARY,
          at: cut + moments.between(20, 60) * MILLISECOND,
          lasts: FOR_GOOD,
          fault: { kind: moments.pick(["kill", "power-loss"] as const) },
        },
      ],
      onCall: { reaction: 20 * MILLISECOND },
      healing: { after: 60 * SECOND, core: 0 },
    };
  },
});

/**
 * Makes a client read its own write from a replica, often after writing another key. If only the old primary had the
 * first write, the replica must refuse the read.
 */
function withSession(random: RandomStream, client: ClientPlan): ClientPlan {
  const key = client.steps.flatMap(({ operation }) => keysOf(operation))[0] ?? "";
  const wait = random.between(600, 900) * MILLISECOND;
  const others: ClientStep[] = random.chance(1, 2)
    ? [{ wait, operation: { op: "write", key: `${key}-other`, value: client.name, bytes: 0 } }]
    : [];
  const read: ClientStep = {
    wait: others.length > 0 ? 0 : wait,
    operation: { op: "read", key },
    target: { role: "replica", choice: random.choice(), fresh: "session" },
  };
  return { ...client, steps: [...client.steps, ...others, read] };
}
