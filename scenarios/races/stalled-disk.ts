import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { SMALL_ENGINE, PROFILED } from "../profile/profile-plan.ts";
import { findSyncDeadline } from "../profile/loss-bound.ts";
import { paceOfFailover } from "../profile/pace.ts";
import { ALL_NODES, defineScenario, machines, MILLISECOND, holdEverywhere } from "../kit.ts";
import type { ClientPlan, Duration, FaultSubject, PlannedFault, RandomStream, Scenario, WorkloadKind } from "../kit.ts";
import { drawPercent } from "../definition/plan-builder.ts";
import { ALL, PRIMARY, inject } from "../schedules/schedule.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";

const ALL_REPLICAS: FaultSubject = { role: "replica", choice: 0, count: ALL };
/** The first write of a client may have to find the primary and open a session. */
const WARM_UP = 200 * MILLISECOND;
/** A shared disk must have finished the stalled calls of a machine before that machine is back. */
const OUTAGE = 500 * MILLISECOND;

/** Clients write from `at` on. The nodes have recovered by `end`. */
type StallRound = Readonly<Record<"at" | "stallsAt" | "failsAt" | "end", Duration>>;

/**
 * A store that answers while its sync is still under way is wrong only for a fraction of a millisecond, which a power
 * loss hardly ever meets. A stalled disk prolongs that state until the power fails.
 *
 * A random power loss spares a small file about every second time, so even a store that never syncs would pass one run in
 * five. Every other power loss therefore takes all unsynced data. The built-in designs, which leave `failover` undefined,
 * get thousands of runs, and only random power losses.
 *
 * If a design may lose its latest writes, the first write of each round is older than that bound when the stall begins.
 */
export function stalledDiskOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  const [workload = "register"] = supportedWorkloads(design);
  const period = Math.max(MILLISECOND, 3 * profile.storage.writeTime);
  const deadline = findSyncDeadline(design);
  return defineScenario({
    name: "stalled-disk",
    summary: "disks stall while clients write and read, and the power fails before the stall ends",
    expectations: holdEverywhere(),
    createsSteps: true,

    plan(random) {
      const limits = random("limits");
      const draws = random("faults");
      const rounds = drawRounds(random("course"), profile, period, deadline);
      const faults = rounds.flatMap((round, place) =>
        drawRoundFaults(draws, profile, round, design.failover !== undefined && place % 2 === 0),
      );
      // If only the faults that the design does not tolerate remain, `isBeyondModel` sees that the scenario is of no use.
      const beyondModel = faults.filter(({ fault }) => !design.faultModel.within.has(fault.kind));
      const after = 2 * Math.max(...rounds.map(({ end }) => end));
      const hardware = machines("nvme");
      return {
        ...hardware,
        // Write-back would make up for a missing sync during the wait.
        ...(deadline > 0 && { disks: { ...hardware.disks, writesBack: false } }),
        cluster: { replicas: 2, engine: SMALL_ENGINE, settings: PROFILED.settings },
        clients: drawClients(random("clients"), workload, rounds, period),
        faults: beyondModel.length > 0 ? beyondModel : faults,
        onCall: PROFILED.onCall,
        healing: { after, core: limits.choice() },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}

function drawRounds(random: RandomStream, profile: DesignProfile, period: Duration, deadline: Duration): StallRound[] {
  const pace = paceOfFailover(profile);
  const recovery = 2 * Math.max(profile.storage.restartTime, pace);
  const rounds: StallRound[] = [];
  let at = 0;
  for (let left = random.between(2, profile.nodes === 1 ? 4 : 2); left > 0; left--) {
    const stallsAt = at + WARM_UP + deadline + drawPercent(random, period, 200, 400);
    // A long stall also outlasts the timeouts after which a store may stop waiting for its disk.
    const failsAt = stallsAt + 10 * period + (random.chance(1, 4) ? drawPercent(random, pace, 100, 400) : 0);
    const end = failsAt + OUTAGE + recovery;
    rounds.push({ at, stallsAt, failsAt, end });
    at = end + 2 * period;
  }
  return rounds;
}

function drawRoundFaults(
  random: RandomStream,
  { nodes }: DesignProfile,
  round: StallRound,
  keepsNothing: boolean,
): PlannedFault[] {
  const { stallsAt, failsAt } = round;
  const stalled = nodes === 1 ? ALL_NODES : random.pick([ALL_NODES, ALL_NODES, PRIMARY, ALL_REPLICAS]);
  return [
    inject(stallsAt, failsAt - stallsAt + MILLISECOND, stalled, { kind: "disk-stall" }),
    inject(failsAt, OUTAGE, ALL_NODES, { kind: "power-loss", ...(keepsNothing && { keepsNothing }) }),
  ];
}

/** Gives each writer a reader, which may be shown a value that the power loss then takes back. */
function drawClients(
  random: RandomStream,
  workload: WorkloadKind,
  rounds: readonly StallRound[],
  period: Duration,
): ClientPlan[] {
  const { change, read } = keyedOperations(workload, random.pick([20, 300]));
  const patience = Math.max(...rounds.map(({ at, failsAt }) => failsAt - at));
  const common = { workload, patience, keepAlive: true };
  return Array.from({ length: random.between(1, 4) }, (_, place) => {
    // Each round has its own keys, because a later write would hide the loss of an earlier one.
    const keyOf = (round: number): string => `k${round}-${place}`;
    const writes = rounds.flatMap(({ at, stallsAt }, round) =>
      [at, stallsAt + drawPercent(random, period, 0, 200) - Math.floor(period / 2)].map((time) => ({
        at: time,
        wait: 0,
        operation: change(keyOf(round)),
      })),
    );
    const reads = rounds.flatMap(({ failsAt, end }, round) =>
      [failsAt - 4 * period, end].map((at) => ({ at, wait: 0, operation: read(keyOf(round)) })),
    );
    return [
      { ...common, name: `writer-${place + 1}`, steps: writes },
      { ...common, name: `reader-${place + 1}`, steps: reads },
    ];
  }).flat();
}
