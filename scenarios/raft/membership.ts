import { CHAOS_FAULTS, defineScenario, drawChaos, drawCluster, hold, MILLISECOND, SECOND } from "../kit.ts";
import type { PlannedFault, RandomStream } from "../kit.ts";
import { dependentClients, registerGroups } from "../workloads/mixed.ts";
import { CAREFUL } from "./expectations.ts";

const MACHINES = 5;
/**
 * The longest pause before a step of a client. The average is half of it, which leaves enough time for the operator's
 * steps.
 */
const PAUSE = 100 * MILLISECOND;

/**
 * An operator grows a cluster from one node to five and shrinks it again, under load and with faults. The order is
 * random, and includes useless steps, leadership transfers and replacements.
 */
export const membership = defineScenario({
  name: "membership",
  summary: "an operator grows a cluster from one node to five and back, under load, among all other faults",
  expectations: hold(...CAREFUL),

  plan(random) {
    const limits = random("limits");
    const steps = limits.between(40, 120);
    const keys = limits.between(1, 4);
    const pause = [0, PAUSE] as const;
    const bytes = [8, limits.pick([20, 200, 2000])] as const;
    const common = { keys, steps, pause, bytes } as const;
    const registers = registerGroups({ random, limits }, common);
    const drawn = drawCluster(limits);
    const keptBytes = limits.pick([512, 4_096, 262_144]);
    const chaos = drawChaos(random("faults"), {
      steps,
      pause: PAUSE,
      classes: limits.chance(1, 4) ? ["slow-link"] : [...CHAOS_FAULTS, "wipe", "wipe", "bit-rot", "disk-full"],
      rest: true,
    });
    return {
      ...drawn,
      cluster: {
        ...drawn.cluster,
        replicas: MACHINES - 1,
        settings: {
          founders: limits.pick([1, 1, 1, 2, 3]),
          keptBytes,
          segmentBytes: Math.min(limits.pick([256, 4_096]), keptBytes),
          chunkBytes: limits.pick([256, 32_768]),
        },
      },
      clients: [
        ...registers("register", limits.between(1, 3), 2, "primary"),
        ...registers("session", limits.between(0, 2), 3, { role: "replica", fresh: "session" }),
        ...dependentClients({ random, limits }, common, 1),
      ],
      ...chaos,
      faults: [...chaos.faults, ...drawSteps(random("operator"), (steps * PAUSE) / 2)].sort((a, b) => a.at - b.at),
      limit: 400 * SECOND,
    };
  },
});

/** Draws the operator's steps: add every machine, then remove all but one, with other steps now and then. */
function drawSteps(random: RandomStream, span: number): PlannedFault[] {
  const machines = Array.from({ length: MACHINES }, (_, index) => index);
  const [grown, shrunk] = [random.shuffle(machines), random.shuffle(machines).slice(1)];
  const planned = [
    ...grown.map((choice) => ({ action: "add-node", choice })),
    ...shrunk.map((choice) => ({ action: "remove-node", choice })),
  ].flatMap((step) => (random.chance(1, 3) ? [step, drawAnother(random)] : [step]));
  return planned.map(({ action, choice }, index) => ({
    at: Math.floor((span * (index + 1)) / (planned.length + 1)),
    lasts: 0,
    duringWrite: random.chance(1, 3),
    on: { role: "node", choice },
    fault: { kind: "operator", action },
  }));
}

function drawAnother(random: RandomStream): { readonly action: string; readonly choice: number } {
  const action = random.pick(["transfer-leader", "transfer-leader", "replace-node", "add-node", "remove-node"]);
  return { action, choice: random.below(MACHINES) };
}
