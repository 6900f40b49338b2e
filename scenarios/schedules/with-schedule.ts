import { MILLISECOND, SECOND } from "../kit.ts";
import type { ClientPlan, DrawnPlan, Duration, PlannedFault, RandomStream } from "../kit.ts";
import type { Scheduled } from "./schedule.ts";

/** Supervisors replace a primary within seconds, instead of half a minute. */
const SHORT_LEASES = { leaseTerm: 3 * SECOND, leaseInterval: SECOND, leasePatience: SECOND };
/** The most steps that a client keeps. Schedules take longer than random faults, and runs should not cost more. */
const MAX_STEPS = 24;

/**
 * Adds a schedule to a plan, and spreads the steps of the plan's clients over the schedule. The plan's operator actions
 * are shifted to a random event of the schedule. One plan in three also keeps its other faults, shifted in the same
 * way.
 */
export function withSchedule(plan: DrawnPlan, scheduled: Scheduled, random: RandomStream): DrawnPlan {
  const { span, faults, clients = [], replicas = 0 } = scheduled;
  const { cluster, healing, faults: own = [] } = plan;
  const events = faults.flatMap(({ at, lasts }) => [at, at + lasts]).filter((time) => time < span);
  const shift = random.pick(events) - (own[0]?.at ?? 0);
  const kept = random.chance(1, 3) ? own : own.filter(({ fault }) => fault.kind === "operator");
  const shifted = kept.map((fault): PlannedFault => ({ ...fault, at: Math.max(0, fault.at + shift) }));
  const rest = scheduled.rest ?? healing?.rest ?? false;
  return {
    ...plan,
    cluster: {
      replicas: Math.max(cluster.replicas, replicas),
      engine: { ...cluster.engine, ...scheduled.engine },
      settings: { ...SHORT_LEASES, ...cluster.settings, ...scheduled.settings },
    },
    clients: [...clients, ...plan.clients.map((client) => spread(client, span, events, random))],
    faults: [...faults, ...shifted].sort((a, b) => a.at - b.at),
    healing: { after: span + SECOND, core: healing?.core ?? 0, rest },
  };
}

/**
 * Spreads a client's steps over a span, with about half of them close to events. The first step keeps its time, since
 * it may prepare data for the others.
 */
function spread(client: ClientPlan, span: Duration, events: readonly Duration[], random: RandomStream): ClientPlan {
  const steps = client.steps.slice(0, MAX_STEPS);
  const draw = (): Duration =>
    random.chance(1, 2)
      ? random.below(span)
      : Math.max(0, random.pick(events) + random.between(-20 * MILLISECOND, 60 * MILLISECOND));
  const times = steps.map((_, place) => (place === 0 ? 0 : place === 1 ? span : draw())).sort((a, b) => a - b);
  return {
    // Half of the clients soon turn to another node. The others wait, and may get an old answer.
    ...(random.chance(1, 2) ? { patience: SECOND } : {}),
    ...client,
    steps: steps.map((step, place) => (place === 0 ? step : { ...step, wait: 0, at: times[place] ?? span })),
  };
}
