/**
 * Hunts for bugs around the loss of the primary: clients read from all nodes, and random faults follow the failover.
 */
import { defineScenario, drawFaults, drawTarget, keyName, MILLISECOND, SECOND, violates } from "../kit.ts";
import type { ClientPlan, ClientStep, DrawnKind, DrawnPlan, Duration, RandomStream } from "../kit.ts";
import { ANY_ROLE, busyClients, KEYS, type Streams } from "./busy-cluster.ts";
import {
  crashPrimary,
  destroyDisk,
  drawSchedule,
  isolatePrimary,
  planLoss,
  scattered,
  withShortTimeout,
  type PrimaryLoss,
} from "./schedule.ts";
import { DISK_LOST, expectationsWith, PRIMARY_AWAY, WITHIN_SEEDS } from "./expectations.ts";

/**
 * By then, every design that can replace its primary has done so. WAL streaming first waits 2 s for the lost one to
 * answer.
 */
const REPLACED: Duration = 4 * SECOND;
/** When clients reach the former primary again. */
const RETURNS: Duration = REPLACED + 500 * MILLISECOND;

export const partitionHazard = defineScenario({
  name: "hazard-partition",
  summary: "primary-partition for 4 s, with random faults and reads from replicas",
  // Replicas that cannot catch up diverge in only about a quarter of these seeds.
  expectations: expectationsWith(...PRIMARY_AWAY, [
    "wal-stream:async:as-written",
    violates("divergence", "WS-5", 4 * WITHIN_SEEDS, "no-convergence"),
  ]),
  plan: (random) =>
    losePrimary(random, isolatePrimary, ["partition", "swizzle-clog", "packet-loss", "connection-reset"]),
});

export const crashHazard = defineScenario({
  name: "hazard-crash",
  summary: "primary-crash for 4 s, with random faults and reads from replicas",
  expectations: expectationsWith(...PRIMARY_AWAY),
  plan: (random) => losePrimary(random, crashPrimary, ["power-loss", "kill", "disk-server-crash"]),
});

export const diskLostHazard = defineScenario({
  name: "hazard-disk-lost",
  summary: "primary-disk-lost, with random faults and reads from replicas",
  expectations: expectationsWith(...DISK_LOST),
  plan: (random) => losePrimary(random, destroyDisk, ["kill", "partition", "connection-reset"]),
});

/** @param classes the kinds of random faults that hit while the successor takes its first writes */
function losePrimary(random: Streams, loss: PrimaryLoss, classes: readonly DrawnKind[]): DrawnPlan {
  const schedule = drawSchedule(random, 100 * MILLISECOND, RETURNS);
  const { lost } = schedule;
  const span = 400 * MILLISECOND;
  const later = drawFaults(random("faults"), { classes, roles: ANY_ROLE, span, longest: span });
  const early = [...busyClients(random, lost, 8, 4), scattered(lost / 4, lost)].map(withShortTimeout);
  return planLoss(
    random,
    [...early, latecomer(random("latecomer")), sleeper(random("sleeper"))],
    [...loss(schedule, random), ...later.map((fault) => ({ ...fault, at: REPLACED + fault.at }))],
  );
}

/** Starts after the failover, and so finds the successor. It overwrites every key that the others share. */
function latecomer(random: RandomStream): ClientPlan {
  const steps = Array.from({ length: KEYS }, (_, key): ClientStep => ({
    at: REPLACED,
    wait: random.below(100 * MILLISECOND),
    operation: { op: "write", key: keyName(key), value: `latecomer-${key + 1}`, bytes: 60 },
  }));
  return { name: "latecomer", workload: "register", steps };
}

/**
 * Creates a client that reads once before the faults, and again when the former primary is back. It knows of no
 * successor.
 */
function sleeper(random: RandomStream): ClientPlan {
  const steps = [0, RETURNS, RETURNS, RETURNS].map((at, step): ClientStep => ({
    at,
    wait: random.between(10, 50) * MILLISECOND,
    operation: { op: "read", key: keyName(step % KEYS) },
    target: drawTarget(random, "primary"),
  }));
  return { name: "sleeper", workload: "register", steps };
}
