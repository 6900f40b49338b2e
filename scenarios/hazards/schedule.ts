/**
 * The three ways to lose the primary. All have the same schedule: one replica drops out, then the other, then the
 * primary, and the replicas return without it. So each replica lacks other writes when a successor is chosen. Random
 * faults seldom produce this order.
 */
import { keyName, MILLISECOND, SECOND } from "../kit.ts";
import type { ClientPlan, ClientStep, DrawnPlan, Duration, Fault, FaultSubject, PlannedFault } from "../kit.ts";
import { FROM_NODES } from "../schedules/schedule.ts";
import { busyCluster, KEYS, type Streams } from "./busy-cluster.ts";

const PRIMARY: FaultSubject = { role: "primary", choice: 0 };
/** The first replica that is up. An operator who does not compare logs promotes the first one too. */
export const REPLICA: FaultSubject = { role: "replica", choice: 0 };

/** Clients that waited longer for the former primary would make runs longer, and test nothing more. */
const CLIENT_TIMEOUT: Duration = 300 * MILLISECOND;
/** Memtables are flushed, but no table is replaced, so that a compaction race is never blamed on these hazards. */
const NO_COMPACTIONS = {
  writeBufferBytes: 1024,
  level0CompactionTrigger: 16,
  level0SlowdownTrigger: 24,
  level0StopTrigger: 32,
};

/** When the first replica, the second replica and the primary drop out, and when clients reach the primary again. */
export interface Schedule {
  readonly first: Duration;
  readonly second: Duration;
  readonly lost: Duration;
  readonly returns: Duration;
}

/** Plans the faults of one way to lose the primary. */
export type PrimaryLoss = (schedule: Schedule, random: Streams) => PlannedFault[];

/**
 * Draws the times of the failures.
 *
 * @param calm the minimum time before the first failure
 */
export function drawSchedule(random: Streams, faultFree: Duration, returns: Duration): Schedule {
  const times = random("times");
  const first = faultFree + times.between(0, 40) * MILLISECOND;
  const second = first + times.between(60, 100) * MILLISECOND;
  return { first, second, lost: second + times.between(60, 100) * MILLISECOND, returns };
}

export const isolatePrimary: PrimaryLoss = ({ first, second, lost, returns }) => [
  lasting(first, lost, REPLICA, FROM_NODES),
  lasting(second, returns + SECOND, PRIMARY, FROM_NODES),
  // An operator replaces only a primary that does not answer, so cut it off from clients too. When clients reach it
  // again, it does not know that it was replaced.
  lasting(lost, returns, PRIMARY, { kind: "partition", shape: "isolate" }),
];

export const crashPrimary: PrimaryLoss = ({ first, second, lost, returns }, random) => {
  const kinds = random("crashes");
  const crash = (): Fault => ({ kind: kinds.pick(["kill", "power-loss"] as const) });
  return [
    lasting(first, lost + 20 * MILLISECOND, REPLICA, crash()),
    lasting(second, lost + 20 * MILLISECOND, REPLICA, crash()),
    lasting(lost, returns, PRIMARY, { kind: "power-loss" }),
  ];
};

/** The disk is the primary's own, or the shared one. Its machine returns with an empty disk. */
export const destroyDisk: PrimaryLoss = ({ first, second, lost, returns }) => [
  lasting(first, lost, REPLICA, FROM_NODES),
  lasting(second, lost + 20 * MILLISECOND, PRIMARY, FROM_NODES),
  lasting(lost, returns, { role: "disk", choice: 0 }, { kind: "wipe" }),
];

function lasting(at: Duration, until: Duration, on: FaultSubject, fault: Fault): PlannedFault {
  return { at, lasts: until - at, duringWrite: false, on, fault };
}

/**
 * Returns the plan of a cluster that loses its primary. Its faults also hit a design that does not tolerate them.
 */
export function planLoss(random: Streams, clients: readonly ClientPlan[], faults: readonly PlannedFault[]): DrawnPlan {
  return { ...busyCluster(random, clients, faults, NO_COMPACTIONS), unbounded: true };
}

export function withShortTimeout(client: ClientPlan): ClientPlan {
  return { ...client, patience: CLIENT_TIMEOUT };
}

export function clientOf(name: string, steps: readonly ClientStep[]): ClientPlan {
  return { name, workload: "register", steps };
}

export function writeAt(at: Duration, key: string, value: string, bytes = 60): ClientStep {
  return { at, wait: 0, operation: { op: "write", key, value, bytes } };
}

/** Writes at regular times, and each key only once, so that no later write hides a lost one. */
export function scattered(from: Duration, until: Duration): ClientPlan {
  const steps = Array.from({ length: 12 }, (_, step) =>
    writeAt(from + Math.floor(((until - from) * step) / 12), keyName(KEYS + step), `scattered-${step + 1}`),
  );
  return clientOf("scattered", steps);
}
