import {
  defineScenario,
  drawTarget,
  FOR_GOOD,
  hold,
  keyName,
  machines,
  MILLISECOND,
  SECOND,
  violates,
  holdEverywhere,
} from "../kit.ts";
import type { ClientPlan, Duration, Fault, FaultSubject, RandomStream, TimedFault } from "../kit.ts";
import { registerClients, WRITES_ALONE } from "../workloads/register.ts";
import { leaderClients } from "../raft/leader-clients.ts";
import { FROM_NODES } from "../schedules/schedule.ts";

/** Clients go on for longer than several elections take, so that a missed failover is not just a late one. */
const SPAN: Duration = 5 * SECOND;
/** When clients reach an isolated primary again: long after it has been replaced. */
const RETURNS: Duration = 5 * SECOND;
/** A client that waits longer for the old primary would never write to the new one in time. */
const CLIENT_TIMEOUT: Duration = 500 * MILLISECOND;
const KEYS = 3;
const PRIMARY: FaultSubject = { role: "primary", choice: 0 };
const ISOLATED: Fault = { kind: "partition", shape: "isolate" };

/**
 * The failovers in which acknowledged writes get lost and reads get stale, with the same plans for WAL streaming and
 * Raft. Random faults seldom produce them: a replica must lag at the right moment, and clients must be on both sides of
 * a cut.
 */
export const hardFailover = defineScenario({
  name: "hard-failover",
  summary: "a replica lags; then the primary is deposed or lost, or all nodes lose power",
  claims: ["RA-2", "RA-9", "Q3-2", "Q3-6"],
  expectations: [
    ...hold("wal-stream:async"),
    ...holdEverywhere(),
    ["raft:local-reads", violates("nonlinearizable", "RA-2", 20)],
    ["raft:read-index+RF-17", violates("nonlinearizable", "RA-2", 20)],
    ["raft:as-written", violates("lost-write", "RA-9", 20, "nonlinearizable", "resurrected-value")],
  ],

  plan(random) {
    const faults = random("faults");
    const at = faults.between(300, 500) * MILLISECOND;
    return {
      cluster: { replicas: 2, engine: {} },
      ...machines(random("limits").pick(["nvme", "ssd"])),
      clients: [
        // With few keys, a stale read soon meets a newer write.
        ...leaderClients(random, {
          keys: KEYS,
          writers: { clients: 1, steps: 24, pause: 400 * MILLISECOND },
          readers: { clients: 2, steps: 40 },
          latecomers: { clients: 12, within: SPAN, weights: { read: 1, write: 2, delete: 0 } },
        }).map((client) => ({ ...client, patience: CLIENT_TIMEOUT })),
        ...sleepers(random("sleepers")),
        // With many keys, no later write hides a lost one.
        ...registerClients(random("scattered"), {
          name: "scattered",
          clients: 3,
          keys: 1000,
          steps: 25,
          pause: [0, 50 * MILLISECOND],
          bytes: [20, 100],
          weights: WRITES_ALONE,
          readFrom: "primary",
        }),
      ],
      faults: [...(faults.chance(2, 3) ? [lagging(faults, at)] : []), ...failure(faults, at)].sort(
        (a, b) => a.at - b.at,
      ),
      onCall: { reaction: 200 * MILLISECOND },
      healing: { after: 3 * SPAN, core: faults.choice() },
    };
  },
});

/**
 * Clients that read once before the failure, and next when an isolated primary is back. They still take that node for
 * the primary.
 */
function sleepers(random: RandomStream): ClientPlan[] {
  return Array.from({ length: KEYS }, (_, key) => ({
    name: `sleeper-${key + 1}`,
    workload: "register",
    steps: [0, RETURNS + random.below(500 * MILLISECOND)].map((wait) => ({
      wait,
      operation: { op: "read", key: keyName(key) },
      target: drawTarget(random, "primary"),
    })),
  }));
}

/** Cuts a replica off before the failure, so that it lacks acknowledged writes when a successor is chosen. */
function lagging(random: RandomStream, failure: Duration): TimedFault {
  const before = random.between(120, 250) * MILLISECOND;
  const lasts = before + random.between(0, 400) * MILLISECOND;
  const on = { role: "replica", choice: random.choice() } as const;
  return { at: failure - before, lasts, on, fault: FROM_NODES };
}

function failure(random: RandomStream, at: Duration): TimedFault[] {
  const common = { duringWrite: false, on: PRIMARY };
  switch (random.pick(["replaced", "lost", "blackout"] as const)) {
    case "replaced":
      return [
        { ...common, at, lasts: RETURNS - at + SECOND, fault: FROM_NODES },
        // An operator replaces only a primary that does not answer, so cut it off from clients too. When clients reach
        // it again, it does not know that it was replaced.
        ...(random.chance(2, 3) ? [{ ...common, at, lasts: RETURNS - at, fault: ISOLATED }] : []),
      ];
    case "lost": {
      const cut = random.between(10, 100) * MILLISECOND;
      return [
        // Lasts beyond the loss, so that what is still waiting to be sent never arrives.
        { ...common, at: at - cut, lasts: cut + 20 * MILLISECOND, fault: FROM_NODES },
        { ...common, at, lasts: FOR_GOOD, fault: { kind: random.pick(["kill", "power-loss", "wipe"] as const) } },
      ];
    }
    case "blackout": {
      const on = { role: "node", choice: 0, count: 3 } as const;
      return [{ at, lasts: random.between(1, 50) * MILLISECOND, duringWrite: true, on, fault: { kind: "power-loss" } }];
    }
  }
}
