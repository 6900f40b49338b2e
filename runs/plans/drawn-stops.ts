/** Mixes graceful stops into the plans of a server whose adapter asks for them. */
import type { RandomStream } from "../../host/random.ts";
import { MILLISECOND } from "../../host/time.ts";
import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { Fault, FaultSubject, PlannedFault } from "../faults/fault.ts";
import { findStopTimeout } from "../faults/graceful-stop.ts";
import type { Trigger } from "../faults/trigger.ts";
import type { Scenario } from "../scenario.ts";

const STOP: Fault = { kind: "graceful-stop" };
/** The other plans are the same as without the option. */
const STOPS_ONE_IN = 4;
const NODE_ROLES: readonly FaultSubject["role"][] = ["primary", "leader", "replica", "node"];
/** The calls with which a shutdown saves its state. No survey has seen one, so these are guesses. */
const SAVING_CALLS = ["pwrite", "fsync", "rename", "unlink"] as const;

export function withGracefulStops(scenario: Scenario, design: Topology): Scenario {
  if (scenario.drawsSettings !== true || realProgramOf(design)?.gracefulStop === undefined) return scenario;
  // A stop that cannot hit is only added, so that the result names it and the plan keeps all its crashes.
  const canInject = findStopTimeout(design) !== undefined && toleratesKind(design.faultModel, STOP.kind);
  return {
    ...scenario,
    plan(streams, seed) {
      const plan = scenario.plan(streams, seed);
      const { faults = [], unbounded = false } = plan;
      const random = streams("graceful-stops");
      if (faults.length === 0 || unbounded || !random.chance(1, STOPS_ONE_IN)) return plan;
      return { ...plan, faults: [...(canInject ? replaceCrashes(random, faults) : faults), drawStop(random, faults)] };
    },
  };
}

/** Draws a stop that begins while a change is under way, and no later than the last of the other faults. */
function drawStop(random: RandomStream, others: readonly PlannedFault[]): PlannedFault {
  return {
    at: random.below(Math.max(...others.map(({ at }) => at)) + 1),
    lasts: random.pick([1, 20, 500]) * MILLISECOND,
    duringWrite: true,
    on: { role: random.pick(["primary", "node"] as const), choice: random.choice() },
    fault: STOP,
  };
}

/**
 * Turns half of the crashes into stops, because a scenario aims its crashes at busy moments and reads the data after
 * them. Some of these crashes then hit the shutdown instead.
 */
function replaceCrashes(random: RandomStream, faults: readonly PlannedFault[]): PlannedFault[] {
  return faults.flatMap((planned, place) => {
    const { at, lasts, until, on, fault } = planned;
    const isCrash = fault.kind === "kill" || fault.kind === "power-loss";
    if (!isCrash || !NODE_ROLES.includes(on.role) || random.chance(1, 2)) return [planned];
    const stop = { ...planned, fault: STOP };
    // Only one fault can wait for another.
    if (faults[place + 1]?.afterPrevious === true || random.chance(1, 2)) return [stop];
    const timing = { at, lasts, ...(until !== undefined && { until }), duringWrite: false, afterPrevious: true };
    return [stop, { ...timing, trigger: drawStepOfShutdown(random), on, fault }];
  });
}

function drawStepOfShutdown(random: RandomStream): Trigger {
  // A power loss at the exit takes all that the shutdown has not synced.
  if (random.chance(1, 3)) return { step: { event: "program-exited" }, nth: 1, there: true };
  const step = { call: random.pick(SAVING_CALLS), edge: random.pick(["begins", "ends"] as const) };
  return { step, nth: random.pick([1, 1, 2, 3]), there: true };
}
