/**
 * Draws the clients of scenario `repeated-failovers`. Their steps gather around the moments at which nodes fail and
 * return.
 */

import { MILLISECOND, SECOND } from "../kit.ts";
import type { ClientPlan, ClientStep, Duration, PlannedOperation, RandomStream, WorkloadKind } from "../kit.ts";
import { drawPercent, type PlanBuilder } from "../definition/plan-builder.ts";
import type { Schedule, Round } from "./schedule.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";

/**
 * The key that is overwritten repeatedly, to reveal stale reads. All other keys are written once, to reveal lost
 * writes.
 */
const HOT = "k0";
/** Enough changes for a node that is away to need a snapshot, in a design that keeps a short log. */
const BACKLOG = 120;

type Draw = () => PlannedOperation;
type Operations = Readonly<Record<"insert" | "overwrite" | "read", Draw>>;
type Client = Omit<ClientPlan, "workload">;

/**
 * Each run has only some kinds of clients, because an operation that shows one flaw often repairs the damage of
 * another.
 */
export function addFailoverClients(
  plan: PlanBuilder,
  random: RandomStream,
  workload: WorkloadKind,
  schedule: Schedule,
): void {
  const operations = drawOperations(random, workload);
  const late = schedule.rounds.flatMap((round, place) =>
    clientsOfOldPrimary(random, operations, round, schedule.pace).map((client, index) => ({
      ...client,
      name: `${client.name}${place + 1}-${index + 1}`,
      ...(client.machine !== undefined && { machine: `${client.machine}-${place + 1}` }),
    })),
  );
  // Clients that know which nodes are down or have restarted reach a new primary in its first moments.
  const informed = random.chance(1, 2) && { keepAlive: true, healthChecks: true };
  for (const { steps, ...client } of [...steadyClients(random, operations, schedule), ...late])
    plan.addSteps({ ...client, ...informed, workload }, ...steps);
}

function drawOperations(random: RandomStream, workload: WorkloadKind): Operations {
  // A power loss tears a write only at the end of a sector, which small values seldom cross.
  const bytes = random.chance(1, 6) ? 700 : 12;
  const { change, read } = keyedOperations(workload, bytes);
  const isMixed = workload === "register" && random.chance(1, 3);
  let serial = 0;
  return {
    insert: () => change(`f${++serial}`),
    read: () => read(HOT),
    overwrite() {
      if (!isMixed || random.chance(1, 2)) return change(HOT);
      if (random.chance(1, 2)) return { op: "delete", key: HOT };
      return { op: "cas", key: HOT, from: null, to: `c${++serial}`, bytes, expectsKnown: true };
    },
  };
}

/** Creates clients with a short timeout, which therefore find each new primary. */
function steadyClients(random: RandomStream, { insert, overwrite, read }: Operations, schedule: Schedule): Client[] {
  const { pace, rounds, end } = schedule;
  const times = (perPace: number): Duration[] =>
    Array.from(
      { length: Math.floor((end * perPace) / pace) },
      (_, place) => (place * pace + random.below(pace)) / perPace,
    );
  // The first write on a new primary can repair damage and so hide a bug. In some rounds, these clients therefore do
  // not write.
  const quiet = rounds.filter(() => random.chance(1, 5));
  const flow = (perPace: number, draw: Draw): ClientStep[] =>
    times(perPace).flatMap((at) => (quiet.some((round) => at > round.at && at < round.end) ? [] : stepAt(at, draw)));
  const beforeFailures = (draw: Draw): ClientStep[] =>
    rounds.flatMap(({ at }) =>
      [60, 25, 8, 0].map((lead) => stepAt(at - lead * MILLISECOND + random.below(4 * MILLISECOND), draw)),
    );
  const freshness = random.pick([{}, { fresh: "session" }, { fresh: pace }] as const);
  const inSession = (at: Duration): ClientStep[] => [
    stepAt(at, random.pick([overwrite, read])),
    { ...stepAt(at, read), target: { role: "replica", choice: random.choice(), ...freshness } },
  ];
  const backlogAt = random.pick(rounds).back - pace / 2;
  const kinds: [name: string, inTwelve: number, steps: ClientStep[]][] = [
    ["writer", 12, [...flow(random.pick([1, 2, 4]), insert), stepAt(end, read)]],
    ["overwriter", 7, flow(random.pick([1, 4]), overwrite)],
    ["reader", 4, times(random.pick([2, 10])).map((at) => stepAt(at, read))],
    ["session", 2, times(2).flatMap(inSession)],
    ["last-writer", 9, beforeFailures(insert)],
    ["last-overwriter", 5, beforeFailures(overwrite)],
    ["last-reader", 3, beforeFailures(read)],
    ["backlog", 1, Array.from({ length: BACKLOG }, () => stepAt(backlogAt, random.chance(1, 8) ? insert : overwrite))],
  ];
  return kinds
    .filter(([, inTwelve]) => random.chance(inTwelve, 12))
    .map(([name, , steps]) => ({
      name,
      steps,
      patience: Math.max(Math.floor(pace / random.pick([1, 4, 4])), 100 * MILLISECOND),
    }));
}

/**
 * Creates clients that find the primary before it fails, ask it again later, and wait for its answer however late it
 * comes.
 */
function clientsOfOldPrimary(
  random: RandomStream,
  operations: Operations,
  { at, back }: Round,
  pace: Duration,
): Client[] {
  const { insert, overwrite, read } = operations;
  const [patience, first] = [5 * pace + 5 * SECOND, at - 90 * MILLISECOND];
  const single = [
    stepAt(at + random.between(-3, 3) * MILLISECOND, random.pick([insert, insert, overwrite])),
    stepAt(at + drawPercent(random, back - at, 40, 100), random.pick([read, read, insert])),
    stepAt(back + random.pick([-pace / 4, -MILLISECOND, 5 * MILLISECOND]), random.pick([read, insert])),
  ].flatMap((step) => (random.chance(1, 2) ? { name: "patient", patience, steps: [stepAt(first, read), step] } : []));
  // Many requests at once leave the old primary with a longer log than its successor, and may overtake each other.
  const draws = random.pick([[insert], [overwrite, read]]);
  const crowd = Array.from({ length: random.pick([0, 0, 0, 4, 12]) }, (_, place) => {
    const step = stepAt(at - random.below(14 * MILLISECOND), random.pick(draws));
    return { name: "crowd", machine: "crowd", patience, steps: place === 0 ? [stepAt(first, read), step] : [step] };
  });
  return [...crowd, ...single];
}

function stepAt(at: Duration, draw: Draw): ClientStep {
  return { wait: 0, at: Math.max(0, Math.floor(at)), operation: draw() };
}
