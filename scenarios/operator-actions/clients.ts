/** Draws the clients of scenario `operator-actions`. They work while actions are under way, and little in between. */

import { WORKLOAD_KINDS } from "../../runs/plans/plan.ts";
import { keyedOperations, type KeyedOperations } from "../../runs/plans/workload-table.ts";
import type { ClientPlan, ClientStep, Duration, RandomStream, WorkloadKind } from "../kit.ts";
import { SPREAD_KEYS } from "../schedules/schedule.ts";
import { crossed } from "../workloads/crossed.ts";
import type { ActionRound } from "./rounds.ts";

const CLIENTS = 4;

export function drawActionClients(
  random: RandomStream,
  workloads: readonly WorkloadKind[],
  rounds: readonly ActionRound[],
  pace: Duration,
): ClientPlan[] {
  const [main = "register"] = workloads;
  const drawClient = (name: string, workload: WorkloadKind, drawStep: () => ClientStep): ClientPlan => ({
    name,
    workload,
    // An impatient client leaves its change half done, whereas a patient one sends it again to the new owner.
    patience: random.pick([Math.floor(pace / 2), 4 * pace]),
    keepAlive: true,
    steps: drawTimes(random, rounds).map((at) => ({ ...drawStep(), at })),
  });
  const drawMainStep = createStepSource(random, main, keyedOperations(main), SPREAD_KEYS);
  const plain = Array.from({ length: CLIENTS }, (_, place) => drawClient(`client-${place + 1}`, main, drawMainStep));
  const supportsAll = workloads.length === WORKLOAD_KINDS.length;
  const clients = supportsAll && random.chance(1, 2) ? crossed(random, plain.map(readFromPrimary)) : plain;
  if (main === "counter" || !workloads.includes("counter")) return clients;
  // Only a counter shows that a change was carried out twice.
  const drawCounterStep = createStepSource(random, "counter", keyedOperations("counter"), ["c1", "n1"]);
  return [...clients, readFromPrimary(drawClient("counter", "counter", drawCounterStep))];
}

function drawTimes(random: RandomStream, rounds: readonly ActionRound[]): Duration[] {
  const times = rounds.flatMap(({ at, lasts }) =>
    Array.from({ length: random.between(1, 3) }, () => at + random.below(lasts)),
  );
  // The first step stores data for the first action to work on.
  return [0, ...times.sort((a, b) => a - b)];
}

function createStepSource(
  random: RandomStream,
  workload: WorkloadKind,
  { change, read }: KeyedOperations,
  keys: readonly string[],
): () => ClientStep {
  return () => {
    const key = random.pick(keys);
    if (random.chance(1, 2)) {
      const deletes = workload === "register" && random.chance(1, 5);
      return { wait: 0, operation: deletes ? { op: "delete", key } : change(key) };
    }
    const target = { role: "replica", choice: random.choice() } as const;
    return { wait: 0, operation: read(key), ...(random.chance(1, 3) && { target }) };
  };
}

function readFromPrimary(client: ClientPlan): ClientPlan {
  return { ...client, steps: client.steps.map(({ target: _target, ...step }) => step) };
}
