import { checkKeys } from "../../host/check-keys.ts";
import type { RandomStream } from "../../host/random.ts";
import type { Duration } from "../../host/time.ts";
import type { ClientPlan, ClientStep } from "../../runs/plans/plan.ts";
import {
  checkWeights,
  CLIENTS_KEYS,
  drawn,
  drawTarget,
  keyName,
  planTogether,
  type ClientsOptions,
  type Range,
  type ReadRole,
} from "./draw.ts";
import { checkSteps } from "./sizes.ts";

/** Options for {@link writer}. */
export interface WriterOptions {
  readonly keys: number;
  readonly steps: number;
  /** The pause before each step, in nanoseconds. */
  readonly pause: Range;
  /** The size of a value in bytes. */
  readonly bytes: Range;
  /** One step in this many is a delete; 0 for none. */
  readonly deleteOneIn: number;
}

/**
 * Creates a client that overwrites a few keys in random order. Every value is unique, so that a read shows which write
 * it returned.
 */
export function writer(name: string, random: RandomStream, options: WriterOptions): ClientPlan {
  checkKeys("writer", options, { keys: 0, steps: 0, pause: 0, bytes: 0, deleteOneIn: 0 });
  checkSteps({ clients: 1, steps: options.steps }, options.bytes[0]);
  const steps: ClientStep[] = [];
  for (let step = 1; step <= options.steps; step++) {
    const wait = drawn(random, options.pause);
    const key = keyName(random.below(options.keys));
    const bytes = drawn(random, options.bytes);
    const remove = options.deleteOneIn > 0 && random.below(options.deleteOneIn) === 0;
    if (remove) steps.push({ wait, operation: { op: "delete", key } });
    else steps.push({ wait, operation: { op: "write", key, value: `${name}-${step}`, bytes } });
  }
  return { name, workload: "register", steps };
}

/** Options for {@link canaryClient}. */
export interface CanaryOptions {
  readonly keys: number;
  /** The time over which its writes are spread, in nanoseconds. The first comes at once. */
  readonly span: Duration;
}

/**
 * Creates a client that writes each of its own keys once. No overwrite can hide the loss of such a write, so the final
 * reads show it.
 */
export function canaryClient(options: CanaryOptions): ClientPlan {
  checkKeys("canaryClient", options, { keys: 0, span: 0 });
  const { keys, span } = options;
  checkSteps({ clients: 1, steps: keys });
  const steps = Array.from({ length: keys }, (_, place): ClientStep => {
    const key = `canary-${place + 1}`;
    return { wait: place === 0 ? 0 : Math.floor(span / keys), operation: { op: "write", key, value: key, bytes: 16 } };
  });
  return { name: "canary", workload: "register", steps };
}

/** Options for {@link reader}. */
export interface ReaderOptions {
  readonly keys: number;
  readonly steps: number;
  readonly pause: Range;
  /** Default: a replica. */
  readonly readFrom?: ReadRole;
}

/**
 * Creates a client that reads the keys of {@link writer} in random order, by default from a random replica each time.
 */
export function reader(name: string, random: RandomStream, options: ReaderOptions): ClientPlan {
  checkKeys("reader", options, { keys: 0, steps: 0, pause: 0, readFrom: 0 });
  checkSteps({ clients: 1, steps: options.steps });
  const { keys, pause, readFrom = "replica" } = options;
  const steps: ClientStep[] = [];
  for (let step = 0; step < options.steps; step++) {
    const wait: Duration = drawn(random, pause);
    const key = keyName(random.below(keys));
    steps.push({ wait, operation: { op: "read", key }, target: drawTarget(random, readFrom) });
  }
  return { name, workload: "register", steps };
}

/** The relative frequency of each operation. */
export interface RegisterWeights {
  readonly read: number;
  readonly write: number;
  readonly delete: number;
}

export const READS_ALONE: RegisterWeights = { read: 1, write: 0, delete: 0 };
export const WRITES_ALONE: RegisterWeights = { read: 0, write: 1, delete: 0 };

/** Options for {@link registerClients}. */
export interface RegisterOptions extends ClientsOptions {
  readonly keys: number;
  /** The size of a value in bytes. */
  readonly bytes: Range;
  readonly weights: RegisterWeights;
}

/** Creates clients that read, overwrite and delete a few keys in random order. Every value is unique. */
export function registerClients(random: RandomStream, options: RegisterOptions): ClientPlan[] {
  checkKeys("registerClients", options, { ...CLIENTS_KEYS, keys: 0, bytes: 0, weights: 0 });
  checkWeights("registerClients", options.weights, ["read", "write", "delete"]);
  const { keys, bytes, weights } = options;
  checkSteps(options, weights.write > 0 ? bytes[0] : 0);
  return planTogether("register", "register", random, options, (client, step) => {
    const key = keyName(random.below(keys));
    const draw = random.below(weights.read + weights.write + weights.delete);
    if (draw < weights.read) return { op: "read", key };
    if (draw < weights.read + weights.delete) return { op: "delete", key };
    return { op: "write", key, value: `${client}-${step}`, bytes: drawn(random, bytes) };
  });
}
