import {
  CHAOS_FAULTS,
  defineScenario,
  drawChaos,
  drawCluster,
  holdEverywhere,
  violates,
  withOperatorSteps,
} from "../kit.ts";
import type { ClientPlan, RandomStream } from "../kit.ts";
import { MILLISECOND } from "../../host/time.ts";
import { bankClients } from "../workloads/bank.ts";
import { counterClients } from "../workloads/counter.ts";
import { listAppendClients } from "../workloads/list-append.ts";
import { registerGroups } from "../workloads/mixed.ts";
import { setClients } from "../workloads/set.ts";
import { raftModes } from "../raft/expectations.ts";
import { asWritten } from "../sharded/expectations.ts";

/** A replica that misses entries never notices, so it keeps other data than the primary. */
const DIVERGES = violates(
  "divergence",
  "WS-5",
  20,
  "no-convergence",
  "nonlinearizable",
  "transaction-anomaly",
  "wrong-total",
  "lost-element",
  "lost-transfer",
  "lost-write",
  "resurrected-value",
);

/**
 * Random faults with an operator on call: the primary fails, loses its disk or is partitioned, a replica is promoted,
 * and the old primary returns. Clients read from the primary and from replicas, with and without session guarantees and
 * staleness bounds, so that every promise of a replicated design is tested.
 */
export const failover = defineScenario({
  name: "failover",
  summary: "machines, networks and disks fail, and an operator promotes replicas",
  expectations: [
    ...holdEverywhere(),
    ["wal-stream:async:as-written", DIVERGES],
    ...raftModes("nonlinearizable", "transaction-anomaly", "wrong-total", "lost-element", "lost-transfer"),
    asWritten(12),
  ],

  plan(random) {
    const limits = random("limits");
    const size = random("size");
    const hands = random("operator");
    const steps = limits.between(10, 40);
    const pause = limits.pick([1, 10, 50]) * MILLISECOND;
    const keys = limits.between(1, 4);
    const bytes = [8, limits.pick([20, 200, 2000])] as const;
    const reaction = limits.pick([50, 200, 1000]) * MILLISECOND;
    const common = { keys, steps, pause: [0, pause], bytes } as const;
    const registers = registerGroups({ random, limits }, common);
    const bound = limits.pick([20, 200, 2000]) * MILLISECOND;
    const drawn = drawCluster(limits);
    return {
      ...drawn,
      cluster: {
        ...drawn.cluster,
        replicas: size.pick([2, 2, 4]),
        // With short logs, a replica that returns late needs a copy of all data.
        settings: size.chance(1, 3)
          ? { keptBytes: 512, mostKeptBytes: 2_048, segmentBytes: 256, chunkBytes: size.pick([256, 32_768]) }
          : {},
      },
      clients: [
        ...registers("register", limits.between(1, 3), 2, "primary"),
        ...registers("session", limits.between(0, 2), 3, { role: "replica", fresh: "session" }),
        ...registers("bounded", limits.between(0, 1), 5, { role: "replica", fresh: bound }),
        ...registers("lenient", limits.between(0, 1), 5, "replica"),
        ...others(random("others"), steps, pause),
      ],
      // Also promote without a reason. The cluster must refuse this, or survive it.
      ...withOperatorSteps(
        hands,
        drawChaos(random("faults"), { steps, pause, classes: [...CHAOS_FAULTS, "wipe", "disk-full"] }),
        {
          oneIn: 4,
          max: 2,
          draw: () => ({
            on: { role: hands.pick(["replica", "primary", "node"]), choice: hands.choice() },
            fault: { kind: "operator", action: hands.pick(["promote", "promote", "failover"]) },
          }),
        },
      ),
      onCall: { reaction },
    };
  },
});

/** Adds clients of at most one more workload. */
function others(random: RandomStream, steps: number, pause: number): ClientPlan[] {
  const common = { clients: random.between(1, 3), steps, pause: [0, pause], readFrom: "primary" } as const;
  switch (random.pick(["set", "counter", "bank", "list-append", "none"])) {
    case "set":
      return setClients(random, { ...common, keys: 1, readOneIn: 5 });
    case "counter":
      return counterClients(random, { ...common, keys: 1, delta: [1, 5], readOneIn: 4 });
    case "bank":
      return bankClients(random, {
        ...common,
        accounts: random.between(2, 5),
        balance: 20,
        amount: [1, 10],
        readOneIn: 3,
        headStart: 20 * MILLISECOND,
      });
    case "list-append":
      return listAppendClients(random, {
        ...common,
        keys: random.between(1, 3),
        steps: Math.min(steps, 20),
        length: [1, 3],
        readOneIn: 3,
        appendsPerKey: 10,
      });
    default:
      return [];
  }
}
