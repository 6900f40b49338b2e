import { CHAOS_FAULTS, defineScenario, drawChaos, drawCluster, hold, MILLISECOND, withOperatorSteps } from "../kit.ts";
import type { Duration, Fault, RandomStream, TimedFault } from "../kit.ts";
import { dependentClients, registerGroups } from "../workloads/mixed.ts";
import { UPGRADES } from "./upgrade-to-raft.ts";

/**
 * Random faults while an operator moves the cluster to Raft and repeats the command until it succeeds, sometimes with a
 * second operator at the same time. Others promote replicas and fail over meanwhile. Logs are short, so nodes that fall
 * behind need full copies, in both protocols.
 */
export const upgradeChaos = defineScenario({
  name: "upgrade-chaos",
  summary: "machines, networks and disks fail while operators move the cluster from WAL streaming to Raft",
  expectations: hold(...UPGRADES),

  plan(random) {
    const limits = random("limits");
    const hands = random("operator");
    const steps = limits.between(20, 60);
    const pause = limits.pick([10, 50, 100]) * MILLISECOND;
    const keys = limits.between(1, 4);
    const bytes = [8, limits.pick([20, 200, 2000])] as const;
    const common = { keys, steps, pause: [0, pause], bytes } as const;
    const registers = registerGroups({ random, limits }, common);
    const drawn = drawCluster(limits);
    const keptBytes = limits.pick([512, 4_096, 262_144]);
    const span = steps * (4 * MILLISECOND + Math.floor(pause / 2));
    const upgrades = Array.from({ length: hands.between(1, 3) }, () =>
      upgradeWithin(hands, hands.pick([span, 2 * span, 3 * span])),
    ).flat();
    const chaos = drawChaos(random("faults"), {
      steps,
      pause,
      classes: [...CHAOS_FAULTS, "wipe", "disk-full"],
      rest: true,
    });
    const { faults, ...rest } = withOperatorSteps(hands, chaos, {
      oneIn: 3,
      max: 3,
      draw: () => ({
        on: { role: hands.pick(["replica", "primary", "node"]), choice: hands.choice() },
        fault: {
          kind: "operator",
          action: hands.pick(["promote", "failover", "transfer-leader"]),
        },
      }),
    });
    return {
      ...drawn,
      cluster: {
        ...drawn.cluster,
        replicas: limits.pick([2, 2, 2, 3, 4]),
        settings: {
          keptBytes,
          mostKeptBytes: 4 * keptBytes,
          segmentBytes: Math.min(limits.pick([256, 4_096]), keptBytes),
          chunkBytes: limits.pick([256, 32_768]),
        },
      },
      clients: [
        ...registers("register", limits.between(1, 3), 2, "primary"),
        ...registers("session", limits.between(0, 2), 3, { role: "replica", fresh: "session" }),
        ...registers("bounded", limits.between(0, 1), 5, { role: "replica", fresh: 200 * MILLISECOND }),
        ...dependentClients({ random, limits }, common, 2),
      ],
      ...rest,
      faults: [...faults, ...upgrades].sort((a, b) => a.at - b.at),
      onCall: { reaction: limits.pick([50, 200, 1000]) * MILLISECOND },
    };
  },
});

/** Starts or continues an upgrade; in half of the cases a machine fails shortly afterwards. */
function upgradeWithin(random: RandomStream, span: Duration): TimedFault[] {
  const at = random.below(span);
  const upgrade: TimedFault = {
    at,
    lasts: 0,
    duringWrite: random.chance(1, 2),
    on: { role: random.pick(["primary", "node"]), choice: random.choice() },
    fault: { kind: "operator", action: "upgrade-to-raft" },
  };
  if (!random.chance(1, 2)) return [upgrade];
  const failure: TimedFault = {
    at: at + random.below(random.pick([20, 100, 1000]) * MILLISECOND),
    lasts: random.between(1, 2000) * MILLISECOND,
    on: { role: random.pick(["primary", "node"]), choice: random.choice() },
    fault: random.pick<Fault>([
      { kind: "kill" },
      { kind: "power-loss" },
      { kind: "wipe" },
      { kind: "partition", shape: "isolate" },
    ]),
  };
  return [upgrade, failure];
}
