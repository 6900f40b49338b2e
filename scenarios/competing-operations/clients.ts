/** Draws the clients of scenario `competing-operations`. */

import type { PlanBuilder } from "../definition/plan-builder.ts";
import { SECOND } from "../kit.ts";
import type { ClientStep, Duration, PlannedOperation, RandomStream, WorkloadKind } from "../kit.ts";
import type { CompetingSchedule, Contest } from "./schedule.ts";
import type { OperationSource } from "./operations.ts";

/** Contests take turns among this many sets of clients, because some clients still wait for an earlier answer. */
const CLIENT_SETS = 3;
/** Clients wait for two phases that time out, because a refusal says more than an unknown outcome. */
export const CLIENT_TIMEOUT: Duration = 2.5 * SECOND;

/** In each contest, some rivals begin together at different nodes, while an observer reads from one node after another. */
export function addCompetingClients(
  plan: PlanBuilder,
  random: RandomStream,
  workload: WorkloadKind,
  source: OperationSource,
  schedule: CompetingSchedule,
): void {
  const traits = { workload, patience: CLIENT_TIMEOUT, keepAlive: true, healthChecks: true };
  const add = (machine: string, set: number, steps: readonly ClientStep[]): void =>
    plan.addSteps({ ...traits, name: `${machine}-${set + 1}`, machine }, ...steps);
  for (const [place, contest] of schedule.contests.entries()) {
    const set = place % CLIENT_SETS;
    for (const [rival, steps] of drawRivals(random, source, contest, schedule.hop).entries())
      add(`rival${rival + 1}`, set, steps);
    add("observer", set, drawObservations(random, source, contest, schedule.hop));
  }
}

/** Returns the steps of each rival. */
function drawRivals(random: RandomStream, source: OperationSource, contest: Contest, hop: Duration): ClientStep[][] {
  const { at, key, nodes, interruption } = contest;
  const [first = 0, second = first] = nodes;
  const begin = (node: number, operation: PlannedOperation, from: number, to: number): ClientStep =>
    stepVia(node, operation, at + random.between(from * hop, to * hop), 0);
  // Two writes that overlap may take effect in either order, whereas a read must not undo a write.
  const changeOrRead = (): PlannedOperation => (random.chance(1, 2) ? source.change(key) : source.read(key));
  if (interruption === "acceptor-restart" || interruption === "diverted-phases") {
    const change = begin(first, source.change(key), 0, 1);
    const rival = random.chance(1, 3) ? source.change(key) : changeOrRead();
    // Rivals that hear each other both get through their first phases only if one has a head start.
    const lag = interruption === "diverted-phases" ? random.pick([0, 1, 1, 2]) : 0;
    return [[change], [begin(second, rival, lag, lag + 1)]];
  }
  // The client of the interrupted operation may never hear of the restart, so another one follows it.
  if (interruption === "coordinator-restart")
    return [
      [begin(first, source.change(key), 0, 0)],
      [begin(random.chance(3, 4) ? first : second, source.change(key), 2, 3)],
    ];
  const spread = random.pick([0, 1, 2, 3]);
  const count = random.pick(isOpenRace(contest) ? [1, 2, 2, 2, 3, 3] : [1, 1, 2]);
  return Array.from({ length: count }, (_, rival) => {
    // Operations can also compete within one node.
    const node = random.chance(1, 8) ? first : (nodes[rival % nodes.length] as number);
    const step = begin(node, rival === 0 ? source.change(key) : changeOrRead(), 0, spread);
    // The node's next operation meets the late replies to its last one.
    return random.chance(1, 4) ? [step, stepVia(node, changeOrRead(), at, random.below(hop))] : [step];
  });
}

/** Early reads meet changes that are under way. But they also complete or abort them, so most reads begin later. */
function drawObservations(
  random: RandomStream,
  source: OperationSource,
  contest: Contest,
  hop: Duration,
): ClientStep[] {
  const { at, key, nodes, interruption } = contest;
  const isEarly = random.chance(1, isOpenRace(contest) ? 2 : 8);
  const from = at + (isEarly ? random.between(hop, 5 * hop) : random.between(7 * hop, 10 * hop));
  const isHalfDone = interruption === "lost-phase";
  // A change that is half done shows first at its own node.
  const order = (isHalfDone || isEarly) && random.chance(1, 2) ? nodes : random.shuffle(nodes);
  // A change must take up what it finds half done too.
  const first = random.chance(1, isHalfDone ? 3 : 10) ? [source.change(key)] : [];
  const count = isEarly || isHalfDone ? 3 : random.pick([1, 1, 2]);
  const reads = Array.from({ length: count }, () => source.read(key));
  return [...first, ...reads].map((operation, place) =>
    stepVia(order[place % order.length] as number, operation, from, 0),
  );
}

/** Whether the faults of a contest leave the number and the times of its operations to chance. */
function isOpenRace({ interruption }: Contest): boolean {
  return interruption === "any-messages" || interruption === "stall";
}

function stepVia(via: number, operation: PlannedOperation, at: Duration, wait: Duration): ClientStep {
  return { wait, at, operation, target: { role: "primary", choice: 0, via } };
}
