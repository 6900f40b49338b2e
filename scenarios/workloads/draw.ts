import { checkKeys } from "../../host/check-keys.ts";
import type { RandomStream } from "../../host/random.ts";
import type { Duration } from "../../host/time.ts";
import type { ReadTarget } from "../../topologies/clients/client-interface.ts";
import { isReadOnly } from "../../topologies/operations/operation.ts";
import type { ClientPlan, ClientStep, WorkloadKind } from "../../runs/plans/plan.ts";
import { checkSteps } from "./sizes.ts";

/** A range of numbers to draw from, including both ends. */
export type Range = readonly [low: number, high: number];

/**
 * The node that answers reads, either the primary or a replica drawn for each read, and how fresh the answer must be.
 */
export type ReadRole = ReadTarget["role"] | Pick<ReadTarget, "role" | "fresh">;

export function drawn(random: RandomStream, [low, high]: Range): number {
  return random.between(low, high);
}

export function drawTarget(random: RandomStream, from: ReadRole): ReadTarget {
  const { role, fresh } = typeof from === "string" ? { role: from } : from;
  const choice = role === "replica" ? random.choice() : 0;
  return fresh === undefined ? { role, choice } : { role, choice, fresh };
}

/** @throws TypeError if an operation has no weight, which would otherwise fail later as a random bound of NaN */
export function checkWeights(where: string, weights: object, operations: readonly string[]): void {
  checkKeys("weights", weights, operations);
  const missing = operations.find((operation) => typeof Reflect.get(weights, operation) !== "number");
  if (missing !== undefined) throw new TypeError(`${where} needs a number for weights.${missing}; 0 means never`);
}

/** Returns "k00", "k01" and so on. Names sort like their numbers, up to a hundred keys. */
export function keyName(index: number): string {
  return `k${String(index).padStart(2, "0")}`;
}

/** Options that a group of clients shares. */
export interface ClientsOptions {
  readonly clients: number;
  /** The prefix of the clients' names, followed by a number. Default: the name of the workload. */
  readonly name?: string;
  /** The number of steps of each client. */
  readonly steps: number;
  /** The pause before each step, in nanoseconds. */
  readonly pause: Range;
  /** The nodes that answer reads. */
  readonly readFrom: ReadRole;
}

/**
 * Plans several clients together: the first step of each client, then the second step of each, and so on. This is
 * roughly the order in which they run, so that a step can refer to what other clients did before.
 *
 * @param prefix the prefix of the clients' names, if the options have none
 * @param next returns the operation of one step for the client with this name; called in the order of the steps
 */
export function planTogether(
  prefix: string,
  workload: WorkloadKind,
  random: RandomStream,
  { clients, name = prefix, steps, pause, readFrom }: ClientsOptions,
  next: (client: string, step: number) => ClientStep["operation"],
): ClientPlan[] {
  checkSteps({ clients, steps });
  const plans = Array.from({ length: clients }, (_, index) => ({
    name: `${name}-${index + 1}`,
    steps: [] as ClientStep[],
  }));
  for (let step = 1; step <= steps; step++) {
    for (const plan of plans) {
      const wait = drawn(random, pause);
      const operation = next(plan.name, step);
      plan.steps.push(
        isReadOnly(operation) ? { wait, operation, target: drawTarget(random, readFrom) } : { wait, operation },
      );
    }
  }
  return plans.map((plan) => ({ ...plan, workload }));
}

/** The keys of {@link ClientsOptions}, for the check of a workload's options. */
export const CLIENTS_KEYS = { clients: 0, name: 0, steps: 0, pause: 0, readFrom: 0 } as const;

export const TO_PRIMARY = { role: "primary", choice: 0 } as const;

/** Returns the same client with all its reads directed to the primary. */
export function readingFromPrimary(client: ClientPlan): ClientPlan {
  const steps = client.steps.map((step) => (step.target === undefined ? step : { ...step, target: TO_PRIMARY }));
  return { ...client, steps };
}

/**
 * Lets the last client finally read the keys that it has written. Writers alone would leave the data untested, and a
 * healing would disturb what their scenario measures.
 */
export function withReadBack(clients: readonly ClientPlan[]): ClientPlan[] {
  return clients.map((client, place) => {
    if (place < clients.length - 1) return client;
    const keys = new Set(client.steps.flatMap(({ operation }) => (operation.op === "write" ? operation.key : [])));
    const reads = [...keys].map((key): ClientStep => ({ wait: 0, operation: { op: "read", key }, target: TO_PRIMARY }));
    return { ...client, steps: [...client.steps, ...reads] };
  });
}

/** Delays the start of a client. */
export function later(client: ClientPlan, by: Duration): ClientPlan {
  const [first, ...rest] = client.steps;
  return first === undefined ? client : { ...client, steps: [{ ...first, wait: first.wait + by }, ...rest] };
}
