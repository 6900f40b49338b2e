import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { networkProfiles } from "../../sim/network/profile.ts";
import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { PROFILED } from "../profile/profile-plan.ts";
import { paceOfFailover } from "../profile/pace.ts";
import { defineScenario, hold, machines, MILLISECOND, holdEverywhere } from "../kit.ts";
import type { ClientPlan, ClientStep, Duration, RandomStream, ReadTarget, Scenario, WorkloadKind } from "../kit.ts";
import { drawPercent } from "../definition/plan-builder.ts";
import { anyOf, PRIMARY, inject } from "../schedules/schedule.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";

/** On this network, a read spends most of its time between nodes, so a pause finds its messages under way. */
const NETWORK = "region";
/** A read that a node forwards to the primary, which asks a quorum, crosses the network six times. */
const READ_TIME = 6 * networkProfiles[NETWORK].latency;
const KEY = "k0";
const TARGETS: readonly ReadTarget[] = [
  { role: "primary", choice: 0 },
  { role: "replica", choice: 0 },
  { role: "replica", choice: 1 },
  { role: "replica", choice: 2 },
];

/** Clients find the nodes at `at`, and one of the nodes is paused from `pausesAt` to `wakesAt`. */
type PauseRound = Readonly<Record<"at" | "pausesAt" | "wakesAt", Duration>>;

/**
 * A node that wakes from a pause finds old confirmations and new requests side by side. It must not answer the new
 * requests on the strength of a lease, a quorum or a cached value from before the pause.
 */
export function pausedReadsOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  const [workload = "register"] = supportedWorkloads(design);
  const pace = paceOfFailover(profile);
  return defineScenario({
    name: "paused-reads",
    summary: "a node pauses during reads, misses newer writes, and is asked again before it wakes",
    expectations: [...hold("shared-disk:careful"), ...holdEverywhere()],
    createsSteps: true,

    plan(random) {
      const draws = random("faults");
      const rounds = drawRounds(random("course"), pace);
      const after = Math.max(...rounds.map(({ wakesAt }) => wakesAt)) + 2 * pace;
      return {
        ...machines("nvme", NETWORK),
        cluster: { replicas: 2, engine: {}, settings: PROFILED.settings },
        clients: drawClients(random("clients"), workload, rounds, pace),
        faults: rounds.map(({ pausesAt, wakesAt }) => {
          const on = profile.movesPrimary && draws.chance(5, 6) ? PRIMARY : anyOf(draws, "node");
          return inject(pausesAt, wakesAt - pausesAt, on, { kind: "pause" });
        }),
        onCall: PROFILED.onCall,
        healing: { after, core: draws.choice() },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}

function drawRounds(random: RandomStream, pace: Duration): PauseRound[] {
  const rounds: PauseRound[] = [];
  let at = 0;
  for (let left = random.between(2, 5); left > 0; left--) {
    const pausesAt = at + random.between(200, 300) * MILLISECOND;
    const wakesAt = pausesAt + drawPercent(random, pace, 180, 280);
    rounds.push({ at, pausesAt, wakesAt });
    at = wakesAt + drawPercent(random, pace, 30, 60);
  }
  return rounds;
}

function drawClients(
  random: RandomStream,
  workload: WorkloadKind,
  rounds: readonly PauseRound[],
  pace: Duration,
): ClientPlan[] {
  const { change, read } = keyedOperations(workload);
  const readers = TARGETS.flatMap((target, place) => {
    // The first read of a round opens the connection. The reader is then idle, so it stays with the node that pauses.
    const reader = (name: string, drawTime: (round: PauseRound) => Duration): ClientPlan => ({
      name: `${name}-${place + 1}`,
      workload,
      patience: 3 * pace,
      steps: rounds
        .flatMap((round) => [round.at, drawTime(round)])
        .map((at) => ({ at, wait: 0, operation: read(KEY), target })),
    });
    return [
      reader("early", ({ pausesAt }) => pausesAt - random.below(READ_TIME)),
      reader("late", ({ wakesAt }) => wakesAt - drawPercent(random, pace, 0, 10)),
    ];
  });
  // A write may be lost on the paused node, so several clients try, each with time for a second attempt.
  const patience = Math.floor(pace / 5);
  const write = (at: Duration): ClientStep => ({ at, wait: 0, operation: change(KEY) });
  const writers = [1, 2].map((number) => {
    const times = rounds.flatMap(({ wakesAt }) => [3, 2, 1].map((left) => wakesAt - left * patience));
    return { name: `writer-${number}`, workload, patience, steps: [0, ...times].map(write) };
  });
  return [...writers, ...readers];
}
