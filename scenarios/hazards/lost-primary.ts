/**
 * The two hazards in which the primary is lost. Both have the same course: one replica drops out, then the other, then the
 * primary, and the replicas return without it. So each replica lacks other writes when a successor is chosen. Random faults
 * seldom produce this order.
 */
import type { RandomStream } from "../../host/random.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { drawFaults } from "../../runs/faults/draw-faults.ts";
import type { Fault, FaultSubject, PlannedFault } from "../../runs/faults/fault.ts";
import type { ClientPlan, ClientStep } from "../../runs/plan.ts";
import type { DrawnPlan, Expectation, Scenario } from "../../runs/scenario.ts";
import type { DrawnKind } from "../../topologies/fault-model.ts";
import { violates } from "../expectations.ts";
import { drawTarget, keyName } from "../workloads/draw.ts";
import { ANY_ROLE, busyClients, busyCluster, KEYS, type Streams } from "./busy-cluster.ts";
import { expectationsWith, outdated, WITHIN_SEEDS } from "./expectations.ts";

const PRIMARY: FaultSubject = { role: "primary", choice: 0 };
/** The first replica that is up. An operator who does not compare logs promotes the first one too. */
const REPLICA: FaultSubject = { role: "replica", choice: 0 };
const FROM_NODES: Fault = { kind: "partition", shape: "from-nodes" };

/** By then, every design that can replace its primary has done so. WAL streaming first waits 2 s for the lost one to answer. */
const REPLACED: Duration = 4 * SECOND;
/** When clients reach the former primary again. */
const RETURNS: Duration = REPLACED + 500 * MILLISECOND;
/** Clients that waited longer for the former primary would make runs longer, and test nothing more. */
const PATIENCE: Duration = 300 * MILLISECOND;
/** Memtables are flushed, but no table is replaced, so that a compaction race is never blamed on these hazards. */
const NO_COMPACTIONS = {
  writeBufferBytes: 1024,
  level0CompactionTrigger: 16,
  level0SlowdownTrigger: 24,
  level0StopTrigger: 32,
};

/** When the first replica, the second replica and the primary drop out. */
interface Course {
  readonly first: Duration;
  readonly second: Duration;
  readonly lost: Duration;
}

export const partitionHazard: Scenario = {
  name: "hazard-partition",
  summary: "the primary is cut off and replaced, and then clients reach it again",
  claims: [],
  // Replicas that cannot catch up diverge in only about a quarter of these seeds.
  expectations: expectationsOf(4 * WITHIN_SEEDS),
  plan: (random) =>
    losePrimary(random, ["partition", "swizzle-clog", "packet-loss", "connection-reset"], ({ first, second, lost }) => [
      lasting(first, lost, REPLICA, FROM_NODES),
      lasting(second, RETURNS + SECOND, PRIMARY, FROM_NODES),
      // An operator replaces a primary only if it does not answer. When clients reach it again, nobody has told it.
      lasting(lost, RETURNS, PRIMARY, { kind: "partition", shape: "isolate" }),
    ]),
};

export const crashHazard: Scenario = {
  name: "hazard-crash",
  summary: "the replicas crash, then the primary loses power; the replicas return first",
  claims: [],
  expectations: expectationsOf(WITHIN_SEEDS),
  plan(random) {
    const kinds = random("crashes");
    const crash = (): Fault => ({ kind: kinds.pick(["kill", "power-loss"] as const) });
    return losePrimary(random, ["power-loss", "kill", "disk-server-crash"], ({ first, second, lost }) => [
      lasting(first, lost + 20 * MILLISECOND, REPLICA, crash()),
      lasting(second, lost + 20 * MILLISECOND, REPLICA, crash()),
      lasting(lost, RETURNS, PRIMARY, { kind: "power-loss" }),
    ]);
  },
};

/** @param divergesWithin the seeds within which a replica that has missed entries keeps other data than the primary */
function expectationsOf(divergesWithin: number): Map<string, Expectation> {
  return expectationsWith(
    ["wal-stream:semi:as-written", outdated("lost-write", "WS-8")],
    ["raft:as-written", outdated("lost-write", "RA-9")],
    ["wal-stream:async:as-written", violates("divergence", "WS-5", divergesWithin, "no-convergence")],
  );
}

/** @param classes the kinds of random faults that strike while the successor takes its first writes */
function losePrimary(
  random: Streams,
  classes: readonly DrawnKind[],
  faultsOf: (course: Course) => PlannedFault[],
): DrawnPlan {
  const times = random("times");
  const first = times.between(100, 140) * MILLISECOND;
  const second = first + times.between(60, 100) * MILLISECOND;
  const lost = second + times.between(60, 100) * MILLISECOND;
  const span = 400 * MILLISECOND;
  const later = drawFaults(random("faults"), { classes, roles: ANY_ROLE, span, longest: span });
  const faults = [
    ...faultsOf({ first, second, lost }),
    ...later.map((fault) => ({ ...fault, at: REPLACED + fault.at })),
  ];
  const early = [...busyClients(random, lost, 8, 4), scattered(lost)].map((client) => ({
    ...client,
    patience: PATIENCE,
  }));
  return {
    ...busyCluster(
      random,
      [...early, latecomer(random("latecomer")), sleeper(random("sleeper"))],
      faults,
      NO_COMPACTIONS,
    ),
    // The shared disk as proposed tolerates neither partitions nor power losses. It would otherwise be spared them.
    unbounded: true,
  };
}

function lasting(at: Duration, until: Duration, on: FaultSubject, fault: Fault): PlannedFault {
  return { at, lasts: until - at, duringWrite: false, on, fault };
}

/** Writes at regular times until the primary is lost, and each key only once, so that no later write hides a lost one. */
function scattered(lost: Duration): ClientPlan {
  const steps = Array.from({ length: 12 }, (_, step): ClientStep => ({
    at: Math.floor((lost * (step + 4)) / 16),
    wait: 0,
    operation: { op: "write", key: keyName(KEYS + step), value: `scattered-${step + 1}`, bytes: 60 },
  }));
  return { name: "scattered", workload: "register", steps };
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

/** Reads once before the faults, and next when the former primary is back, which is still the only one that it knows. */
function sleeper(random: RandomStream): ClientPlan {
  const steps = [0, RETURNS, RETURNS, RETURNS].map((at, step): ClientStep => ({
    at,
    wait: random.between(10, 50) * MILLISECOND,
    operation: { op: "read", key: keyName(step % KEYS) },
    target: drawTarget(random, "primary"),
  }));
  return { name: "sleeper", workload: "register", steps };
}
