/**
 * The only experiment for a real program. Its code takes no simulated time, so it has neither a latency nor a throughput.
 * But its outage follows from its timers, which a plan without a load can show.
 */

import { MILLISECOND, MINUTE, SECOND, type Duration } from "../host/time.ts";
import { fitToDesign } from "../runs/fit-to-design.ts";
import { drawPlan } from "../runs/plans/draw-plan.ts";
import type { ClientPlan, ClientStep, Plan } from "../runs/plans/plan.ts";
import type { Scenario } from "../runs/scenario.ts";
import { withSyncedFirstStart } from "../scenarios/definition/synced-first-start.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import { quantileOf, retryOf, type Conditions, type Experiment } from "./experiment.ts";
import { hardwareOf } from "./hardware.ts";

/** Each client has its own key. With this many, some probably belong to the shard that loses its primary. */
const CLIENTS = 12;
/** A run waits this long for writes to work again, as the runs of models do. */
const WATCHED: Duration = MINUTE;
const MIN_INTERVAL: Duration = 50 * MILLISECOND;
/** A long outage needs less resolution, so a client pauses for this share of the time since the failure. */
const RESOLUTION = 0.03;

/** Lets the experiment in which the primary's machine fails measure real programs too. */
export function withRealPrograms(ofModels: Experiment): Experiment {
  const isReal = ({ topology }: Conditions): boolean => realProgramOf(topology) !== undefined;
  return {
    ...ofModels,
    plan: (conditions) => (isReal(conditions) ? planOutage(conditions) : ofModels.plan(conditions)),
    values(metrics, conditions) {
      if (!isReal(conditions)) return ofModels.values(metrics, conditions);
      // A server that answered no write in time even before the failure has shown nothing about its outage.
      if (quantileOf(metrics, "write-latency", 1) === undefined) return { down: null };
      const back = quantileOf(metrics, "write-return-time", 1);
      return { down: back ?? conditions.system.repair.machine, assumed: Number(back === undefined) };
    },
  };
}

function planOutage({ system, topology, seed }: Conditions): Plan {
  // The clients of models give each attempt as much time.
  const patience = Math.floor(retryOf(topology, system) / 4);
  const scenario: Scenario = {
    name: "failure-of-machine",
    summary: "the primary's machine loses power, and clients repeat a write until it succeeds",
    claims: [],
    expectations: new Map(),
    plan(random) {
      // Failure detectors run periodically, so each seed fails at another moment.
      const at = SECOND + random("failure").below(SECOND);
      const failure = { on: { role: "primary", choice: 0 }, fault: { kind: "power-loss" } } as const;
      return {
        ...hardwareOf(system),
        cluster: { replicas: system.machines.copies - 1, engine: {} },
        clients: Array.from({ length: CLIENTS }, (_, place) => planProbe(`probe-${seed}-${place}`, at, patience)),
        faults: [{ ...failure, at, lasts: system.repair.machine, duringWrite: false }],
        unbounded: true,
        limit: 10 * WATCHED,
      };
    },
  };
  return drawPlan(fitToDesign(withSyncedFirstStart(scenario, topology), topology), topology.id, seed);
}

/** Plans a client that writes once before the failure, and after it until a write succeeds. */
function planProbe(name: string, failure: Duration, patience: Duration): ClientPlan {
  const write = (at: Duration): ClientStep => ({
    at,
    wait: 0,
    operation: { op: "write", key: name, value: `v${at}`, bytes: 60 },
  });
  const steps = [write(0), write(failure + MILLISECOND)];
  for (let since = MIN_INTERVAL; since < WATCHED; since += Math.max(MIN_INTERVAL, Math.round(since * RESOLUTION)))
    steps.push({ ...write(failure + since), untilSuccess: true });
  return { name, workload: "register", patience, keepAlive: true, healthChecks: true, steps };
}
