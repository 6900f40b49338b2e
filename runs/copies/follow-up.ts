/**
 * Plans the follow-up of a hint: the same run up to its moment, after which the nodes with the value fail and the others
 * must answer for it. It is an ordinary plan, so the fault model limits its faults, and the usual judges decide.
 */
import type { Duration } from "../../host/time.ts";
import { countTolerated } from "../../topologies/definition/fault-model.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Fault, PlannedFault } from "../faults/fault.ts";
import type { ClientPlan, ClientStep, Plan } from "../plans/plan.ts";
import { countBegunSteps } from "../shrink/cut-plan.ts";
import type { SimulatedRun } from "../simulate-plan.ts";
import { HintFinder, type Hint, type HintKind } from "./hints.ts";

/** What a survey has measured of a cluster. */
export interface FollowUpPace {
  readonly failover: Duration;
  /** The shortest time for which a crashed node stays down. */
  readonly downtime: Duration;
}

export interface FollowUp {
  readonly hint: HintKind;
  readonly plan: Plan;
}

/** The holders stay down for this many failovers, so that the other nodes act on their absence. */
const FAILOVERS_PER_STAGE = 3;
const KILL: Fault = { kind: "kill" };
const POWER_LOSS: Fault = { kind: "power-loss", keeps: "nothing" };
const CLIENT = "follow-up";

/** Returns at most one follow-up for each kind of hint. */
export function planFollowUps(run: SimulatedRun, pace: FollowUpPace): FollowUp[] {
  const { world, topology, copies } = run;
  const { operations, cluster } = world;
  const powerLosses = countTolerated(topology.faultModel, "power-loss", cluster.machines.size);
  const finder = new HintFinder({ copies, operations, end: world.healedAt() ?? 0, powerLosses, ...pace });
  return finder.findBest().map((hint) => ({ hint: hint.kind, plan: planFollowUp(run, hint, pace) }));
}

/** All stores crash, because one without a copy may still have the value in its memory. Only those restart at once. */
function planFollowUp(run: SimulatedRun, hint: Hint, { failover, downtime }: FollowUpPace): Plan {
  const { plan, world, topology } = run;
  const { holders, unsynced, lacking, write } = hint;
  const nodes = [...world.cluster.machines.keys()];
  const at = world.clock.convert(hint.time) - (world.faultsFrom() ?? 0);
  const stage = FAILOVERS_PER_STAGE * failover + downtime;
  const others = [...lacking, ...unsynced];
  // If the nodes without the value are no majority, they may lead only once the leader's followers are back.
  const stages = others.length > holders.length || holders.length === 1 ? [0] : [0, 1];
  const end = at + stages.length * stage;
  const crash = (node: string, fault: Fault, lasts: Duration): PlannedFault => ({
    at,
    lasts,
    duringWrite: false,
    on: { role: "node", choice: nodes.indexOf(node) },
    fault,
  });
  const [first = ""] = others;
  const via = Math.max(0, (realProgramOf(topology)?.clientNodes ?? nodes).indexOf(first));
  const writer = plan.clients[write.process] as ClientPlan;
  const readers = stages.map((place): ClientPlan => {
    const key = `${CLIENT}-${place + 1}`;
    const step = { wait: 0, target: { role: "primary", choice: 0, first, via } } as const;
    const steps: ClientStep[] = [
      { ...step, at: at + (place + 1) * stage - failover, operation: { op: "read", key: write.key as string } },
      // With a newer change, these nodes win against the holders when those return.
      { ...step, operation: { op: "write", key, value: key, bytes: 0 } },
    ];
    return { ...writer, name: key, machine: writer.machine ?? writer.name, steps };
  });
  // The verifier's timers begin at `notBefore`, so moving one that is already past would change the earlier run.
  const notBefore = (plan.healing?.notBefore ?? 0) > at && { notBefore: end + 1 };
  return {
    ...plan,
    clients: [...cutClients(run, hint.time, at), ...readers],
    faults: [
      ...cutFaults(run, hint.time),
      ...unsynced.map((node) => crash(node, POWER_LOSS, downtime)),
      ...lacking.map((node) => crash(node, KILL, downtime)),
      ...holders.map((node) => crash(node, KILL, node === holders.at(-1) ? end - at : stage)),
    ],
    healing: { core: 0, ...plan.healing, ...notBefore, after: end + stage },
    limit: plan.limit + (stages.length + 1) * stage,
  };
}

/** Keeps the faults that had been injected by a true time, and ends them just before it. */
function cutFaults({ faults, world: { clock } }: SimulatedRun, time: number): PlannedFault[] {
  return faults.flatMap(({ planned, injection }) => {
    if (injection === undefined || injection.from >= time) return [];
    return { ...planned, lasts: Math.min(planned.lasts, clock.convert(time) - 1 - clock.convert(injection.from)) };
  });
}

/**
 * Keeps the steps that had begun by a true time, and the next one if its client was already pausing for it. A timer or a
 * machine less would change the run before that time.
 *
 * @param at the same time, counted like the times of faults
 */
function cutClients({ plan, world }: SimulatedRun, time: number, at: Duration): ClientPlan[] {
  return plan.clients.flatMap((client, process) => {
    const count = countBegunSteps(client, process, world.operations, time);
    const [begun, next] = [client.steps.slice(0, count), client.steps[count]];
    const isWaiting = next !== undefined && (next.at ?? 0) <= at && (next.wait > 0 || next.aim !== undefined);
    const isNeeded = count === 0 && client.machine === undefined;
    if (next === undefined || !(isWaiting || isNeeded)) return count === 0 ? [] : { ...client, steps: begun };
    const aim = next.aim && { aim: { ...next.aim, until: Math.min(next.aim.until, at) } };
    return { ...client, steps: [...begun, { ...next, ...((next.at ?? 0) > at && { at }), ...aim }] };
  });
}
