import { CHAOS_FAULTS, defineScenario, drawChaos, drawCluster, MILLISECOND, stepOf } from "../kit.ts";
import type { ClientPlan, Needs, RandomStream, TimedFault } from "../kit.ts";
import { bankClients } from "../workloads/bank.ts";
import { listAppendClients } from "../workloads/list-append.ts";
import { dependentClients, registerGroups } from "../workloads/mixed.ts";
import { scanClients } from "../workloads/scan.ts";
import { CARRIED_OUT, OVERLAPS } from "../../runs/metrics/shard-changes.ts";
import { SHARD_CHANGES, type ShardChange } from "../../runs/shard-changes.ts";
import { CAREFUL } from "./expectations.ts";

/**
 * The longest pause of a client before each step. The average is half of this, which leaves time for an operator's
 * steps.
 */
const PAUSE = 50 * MILLISECOND;
/** Keys at which ranges may end. In the workloads, accounts begin with "a", registers with "k" and lists with "l". */
const BOUNDARIES = ["a1", "a2", "k01", "k02", "l1", "l2"] as const;

/** The operators' steps that make each change of the shards and their members. */
const STEPS: Readonly<Record<ShardChange, string>> = {
  split: "split-shard",
  merge: "merge-shards",
  move: "move-shard",
  membership: "move-replica",
};
/** Further steps of operators, which take longer or do more at once. */
const OTHERS = ["add-node", "drain-node", "transfer-leader"] as const;

/**
 * Most published bugs need two changes at once: half of the runs must have that, and each pair must occur. Each kind of
 * change must be carried out too, because a cluster that aborts every change would break no promise.
 */
const OVERLAPPING: Needs = {
  withinSeeds: 60,
  situations: [
    { metric: "overlaps", share: 0.5 },
    ...OVERLAPS.map((metric) => ({ metric, share: 0 })),
    ...CARRIED_OUT.map((metric) => ({ metric, share: 0.1 })),
  ],
};

/**
 * Splits, merges and moves ranges all the time, several at once, while leaders hand over and faults of all kinds
 * hit: most published bugs of sharded systems need two of these at the same moment.
 */
export const shardChaos = defineScenario({
  name: "shard-chaos",
  summary: "ranges are split, joined and moved all the time, under load, while everything fails",
  expectations: CAREFUL.map((mode) => [mode, { kind: "holds", meets: OVERLAPPING }]),

  plan(random) {
    const limits = random("limits");
    const steps = limits.between(15, 40);
    const keys = limits.between(4, 7);
    const pause = [0, PAUSE] as const;
    const common = { keys, steps, pause, bytes: [8, limits.pick([20, 200])] } as const;
    const registers = registerGroups({ random, limits }, common);
    const drawn = drawCluster(limits);
    const keptBytes = limits.pick([1_024, 262_144]);
    const chaos = drawChaos(random("faults"), {
      steps,
      pause: PAUSE,
      classes: limits.chance(1, 3) ? ["slow-link"] : [...CHAOS_FAULTS, "wipe", "disk-full"],
      // It takes more than ten seconds to notice that a client has vanished, which not every run can afford.
      rest: random("rest").chance(1, 4),
    });
    return {
      ...drawn,
      cluster: {
        ...drawn.cluster,
        // A replica can only move if there are more nodes than copies.
        replicas: limits.pick([2, 3, 3, 4]),
        settings: {
          placement: limits.pick(["ranges", "ranges", "slots", "ring"]),
          shards: limits.pick([3, 3, 4]),
          boundaries: BOUNDARIES.filter(() => limits.chance(2, 5)).join(" "),
          virtualNodes: 4,
          // In some runs the balancer is active too, with limits so low that it finds a change to make at every look.
          balanceEvery: limits.pick([0, 100]) * MILLISECOND,
          hotAbove: limits.pick([5, 20]),
          keptBytes,
          segmentBytes: Math.min(4_096, keptBytes),
          // In some runs, even a small range moves in several parts.
          partBytes: random("parts").pick([1, 1_024, 65_536]),
        },
      },
      clients: [
        ...registers("register", limits.between(1, 2), 2, "primary"),
        ...registers("session", limits.between(0, 1), 3, { role: "replica", fresh: "session" }),
        ...dependentClients({ random, limits }, common, 1),
        ...scanClients(random("scan"), {
          keys,
          steps,
          pause,
          clients: limits.between(0, 1),
          limit: [1, 5],
          readFrom: "primary",
        }),
        ...transactions(random("transactions"), steps),
      ],
      ...chaos,
      faults: [...chaos.faults, ...drawSteps(random("operator"), (steps * PAUSE) / 2)].sort((a, b) => a.at - b.at),
    };
  },
});

/** Clients whose changes affect several ranges. */
function transactions(random: RandomStream, steps: number): ClientPlan[] {
  const common = {
    clients: random.between(1, 3),
    steps,
    pause: [0, PAUSE],
    readFrom: "primary",
    readOneIn: 3,
  } as const;
  return random.chance(1, 2)
    ? bankClients(random, {
        ...common,
        accounts: random.between(2, 5),
        balance: 20,
        amount: [1, 10],
        headStart: 20 * MILLISECOND,
      })
    : listAppendClients(random, { ...common, keys: random.between(2, 3), length: [1, 3], appendsPerKey: 10 });
}

/**
 * The steps that operators take within a span of time. Each time, one of them begins a change. While it is under way,
 * other operators make different changes elsewhere, and the coordinator often fails.
 */
function drawSteps(random: RandomStream, span: number): TimedFault[] {
  return Array.from({ length: random.between(3, 5) }, () => {
    const at = random.below(span);
    const choice = random.choice();
    const changes = [...SHARD_CHANGES];
    const drawChange = (): ShardChange => changes.splice(random.below(changes.length), 1)[0] as ShardChange;
    const first = drawChange();
    const steps = [stepOf(at, "leader", choice, STEPS[first])];
    for (let others = random.between(1, 2); others > 0; others--) {
      // The next node probably leads other groups. A group takes part in one change at a time.
      steps.push({ ...stepOf(at, "leader", choice + steps.length, STEPS[drawChange()]), duringChange: first });
    }
    if (random.chance(1, 3)) steps.push(stepOf(at, "node", random.choice(), random.pick(OTHERS)));
    if (random.chance(1, 2)) return steps;
    const failure: TimedFault = {
      at,
      lasts: random.between(100, 1_000) * MILLISECOND,
      duringChange: first,
      // Without its coordinator, or without the group's leader, a change takes as long as an election.
      on: random.pick([
        { role: "coordinator", choice: 0 },
        { role: "leader", choice },
      ]),
      fault: { kind: random.pick(["kill", "pause"] as const) },
    };
    return [...steps, failure];
  }).flat();
}
