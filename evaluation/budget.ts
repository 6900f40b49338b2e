/**
 * How much one run of a measurement may cost. A design that repeats a request for ever would otherwise be simulated for
 * hours. A run that exhausts its budget gives no value, and says nothing against the design.
 */

import { SECOND } from "../host/time.ts";
import { ENTRY_OVERHEAD, expectedOperations, fullLoad } from "../runs/load/load.ts";
import type { Plan } from "../runs/plans/plan.ts";

/** The events that do not depend on the load, such as heartbeats, for each replica of each shard. */
const EVENTS_PER_REPLICA = 250_000;
/** A run with a failure lasts minutes of simulated time, during which a cluster without a majority holds elections. */
const EVENTS_PER_REPLICA_IN_OUTAGE = 2_000_000;
/** The further events of each node for each operation. */
const EVENTS_PER_OPERATION = 50;
/** A usual processor simulates about twice as many events in a second, and a usual run needs a tenth of its events. */
const EVENTS_PER_SECOND = 30_000;
/** The same holds for the data that a design writes while its database is prepared. */
const BYTES_PER_SECOND = 256 * 1024;
/** This is longer than the watchdog waits, which can name the place of an endless loop. */
const MIN_SECONDS = 60;

/** Later times would lose their nanoseconds. */
const MAX_TIME = 2 ** 52;

/** Events and simulated time are the same on every machine. CPU time stops a design whose events are costly. */
export const LIMITS = ["events", "simulated-time", "processor-time"] as const;

export type Limit = (typeof LIMITS)[number];

/** Times are in seconds. CPU time includes the preparation of the database. */
export type Budget = Readonly<Record<Limit, number>>;

/** Returns the budget of a plan, and the plan with its simulated time. @param factor multiplies the default budget */
export function applyBudget(usual: Plan, factor: number): { readonly plan: Plan; readonly budget: Budget } {
  const plan = isTimedByFaults(usual) ? usual : { ...usual, limit: Math.min(MAX_TIME, factor * usual.limit) };
  const [nodes, load] = [plan.cluster.replicas + 1, plan.load && fullLoad(plan.load)];
  const { shards = 1, copies = 1 } = plan.cluster.settings ?? {};
  const replicas = Math.max(nodes, Number(shards) * Number(copies));
  const operations = load === undefined ? 0 : expectedOperations(load);
  const perReplica = isTimedByFaults(plan) ? EVENTS_PER_REPLICA_IN_OUTAGE : EVENTS_PER_REPLICA;
  const events = replicas * perReplica + nodes * operations * EVENTS_PER_OPERATION;
  const bytes = load === undefined ? 0 : nodes * load.keys * (load.bytes + ENTRY_OVERHEAD);
  const seconds = Math.ceil(events / EVENTS_PER_SECOND + bytes / BYTES_PER_SECOND);
  const budget = {
    events: factor * events,
    "simulated-time": Math.floor(plan.limit / SECOND),
    "processor-time": factor * Math.max(MIN_SECONDS, seconds),
  };
  return { plan, budget };
}

interface EndedRun {
  readonly events: number;
  /** The simulated time at its end. */
  readonly time: number;
  readonly isOutOfCpuTime?: boolean;
}

/** Returns the limit at which a run was ended; undefined if it stayed within its budget. */
export function findExhaustedLimit(plan: Plan, budget: Budget, run: EndedRun): Limit | undefined {
  if (run.isOutOfCpuTime === true) return "processor-time";
  if (run.events >= budget.events) return "events";
  return run.time >= plan.limit && !isTimedByFaults(plan) ? "simulated-time" : undefined;
}

/** A run with a failure watches the design for a stated time, and it is a result if the design stays down so long. */
function isTimedByFaults({ faults }: Plan): boolean {
  return faults.length > 0;
}
