import type { RandomStream } from "../../host/random.ts";
import type { ClientPlan } from "../../runs/plans/plan.ts";
import { compareAndSetClients } from "./compare-and-set.ts";
import { counterClients } from "./counter.ts";
import type { Range, ReadRole } from "./draw.ts";
import { registerClients } from "./register.ts";

/** Options shared by the clients of a plan, whose workloads differ. */
export interface MixedOptions {
  /** The number of registers, which all clients share. */
  readonly keys: number;
  /** The number of steps of each client. */
  readonly steps: number;
  /** The pause before each step, in nanoseconds. */
  readonly pause: Range;
  /** The size of a value in bytes. */
  readonly bytes: Range;
}

/** The random streams by purpose, and the one that draws the limits of a plan. */
export interface MixedStreams {
  readonly random: (purpose: string) => RandomStream;
  readonly limits: RandomStream;
}

/**
 * Returns a function that creates groups of register clients. Each group has its own name and way of reading, and some
 * groups also delete.
 */
export function registerGroups(
  { random, limits }: MixedStreams,
  common: MixedOptions,
): (name: string, clients: number, reads: number, readFrom: ReadRole) => ClientPlan[] {
  return (name, clients, reads, readFrom) =>
    registerClients(random(name), {
      ...common,
      name,
      clients,
      weights: { read: reads, write: 2, delete: limits.pick([0, 0, 1]) },
      readFrom,
    });
}

/**
 * Creates clients whose changes depend on the current value: compare-and-set on the shared registers, and a counter.
 * There are at most `max` clients of each kind.
 */
export function dependentClients(
  { random, limits }: MixedStreams,
  { keys, steps, pause }: MixedOptions,
  max: number,
): ClientPlan[] {
  const common = { steps, pause, readFrom: "primary" } as const;
  return [
    ...compareAndSetClients(random("compare-and-set"), {
      ...common,
      keys,
      clients: limits.between(0, max),
      weights: { read: 1, write: 1, cas: 3 },
      wrongOneIn: 10,
    }),
    ...counterClients(random("counter"), {
      ...common,
      clients: limits.between(0, max),
      keys: 1,
      delta: [1, 5],
      readOneIn: 4,
    }),
  ];
}
