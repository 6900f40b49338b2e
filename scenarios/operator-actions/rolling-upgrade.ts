/**
 * Upgrades a server from its old build to its new one, node by node. The old build first writes until it has files of
 * all kinds, because a new build may read a log well and misread a snapshot. The new build does the same before a
 * rollback. Clients go on while the builds are mixed, and upgraded nodes restart among old ones.
 */

import type { Step } from "../../runs/faults/trigger.ts";
import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";
import { listDrawnKinds } from "../../topologies/definition/fault-model.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { ALL_NODES, defineScenario, drawFaults, machines } from "../kit.ts";
import type { ClientPlan, Duration, Fault, FaultSubject, PlannedFault, RandomStream, Scenario } from "../kit.ts";
import { PRIMARY, inject } from "../schedules/schedule.ts";
import { storageClients } from "../storage-faults/clients.ts";
import { paceOfRounds, READS_PER_ROUND, type StorageSchedule, type WriteRound } from "../storage-faults/rounds.ts";
import { FOR_LARGE_LIMITS, PROFILED_KEYS, type StorageProfile } from "../storage-faults/profile.ts";

/** The nodes that go down between two rounds of reads. The operator takes them one after another. */
interface Stage {
  readonly kind: "upgrade" | "restart" | "rollback";
  readonly nodes: readonly FaultSubject[];
}

interface Filling {
  readonly at: Duration;
  /** The number of writes that are made in any case. Those of {@link RESERVE} follow. */
  readonly writes: number;
}

interface UpgradeSchedule extends StorageSchedule {
  readonly stages: readonly (Stage & { readonly at: Duration })[];
  /** The time that the cluster needs to get over the loss of a node. */
  readonly pause: Duration;
  /** The writes that bring the new build to a cleanup; undefined if there is no rollback. */
  readonly filling: Filling | undefined;
}

const MAX_WRITES_PER_ROUND = 12;
/**
 * Further writes, which are made only until the new build has cleaned up. The profile began with an empty disk, and a
 * server with more data may wait longer. In a cluster, the profile may also have ended before the first cleanup.
 */
const RESERVE = FOR_LARGE_LIMITS;
/** The calls with which a first start converts the old files. No profile has seen that start, so these are guesses. */
const CONVERTING_CALLS = ["pwrite", "fsync", "rename", "unlink"] as const;

export function rollingUpgradeOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  const canRollBack = realProgramOf(design)?.upgrade?.canRollBack === true;
  const ofOldBuild = { ...profile, storage: profile.oldStorage ?? profile.storage };
  return defineScenario({
    name: "rolling-upgrade",
    summary: "a server's nodes change from its old build to its new one, one after another and under faults",
    expectations: [],
    createsSteps: true,

    plan(random, seed = 0) {
      // Runs of real servers are slow, so whether a few of them have a rollback is not left to chance.
      const stages = drawStages(random("order"), profile.nodes, canRollBack && seed % 2 === 1);
      const schedule = drawSchedule(random("course"), profile, ofOldBuild.storage, stages);
      // Clients fall behind while nodes are down. The healing begins earlier if they are done.
      const after = 2 * schedule.end;
      return {
        // The schedule is paced by the profile, so it needs the same machines.
        ...machines("nvme"),
        cluster: { replicas: 2, engine: {}, build: "old" },
        clients: [
          ...storageClients(random("clients"), design, ofOldBuild, schedule),
          ...planFilling(design, profile, schedule),
        ],
        faults: [
          ...drawSteps(random("steps"), design, profile, schedule),
          ...drawOtherFaults(random("faults"), design, profile, schedule),
        ],
        healing: { after, core: random("healing").choice() },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}

/** A step spares a node that has its build already. So a step for each node can follow those that aim at roles. */
function drawStages(random: RandomStream, count: number, rollsBack: boolean): Stage[] {
  const nodes: FaultSubject[] = [];
  for (let choice = 0; choice < count; choice++) nodes.splice(random.below(choice + 1), 0, { role: "node", choice });
  const replicas = nodes.slice(1).map((_, choice): FaultSubject => ({ role: "replica", choice }));
  const singly = nodes.map((node) => [node]);
  const leaderFirst = [[PRIMARY], ...singly];
  const leaderLast = [...replicas.map((replica) => [replica]), nodes];
  // Most manuals tell the operator to upgrade the leader last.
  const order = count === 1 ? singly : random.pick([singly, leaderFirst, leaderLast, leaderLast]);
  // A second start reads what the new build has saved about its old peers. But it also clears what the first start has
  // left in memory, so some plans do without it.
  const restarts = random.chance(7, 8);
  const upgrades = order.map((each, place): Stage[] => {
    const upgrade: Stage = { kind: "upgrade", nodes: each };
    return restarts && place < order.length - 1 ? [upgrade, { kind: "restart", nodes: each }] : [upgrade];
  });
  if (!rollsBack) return upgrades.flat();
  const rollbacks = singly.map((each): Stage => ({ kind: "rollback", nodes: each }));
  return [...upgrades.slice(0, random.between(1, upgrades.length)).flat(), ...rollbacks];
}

/** Each stage has a round of writes during which its node goes down, and one after the node has returned. */
function drawSchedule(
  random: RandomStream,
  profile: DesignProfile,
  oldStorage: StorageProfile,
  stages: readonly Stage[],
): UpgradeSchedule {
  const { period, patience, pause } = paceOfRounds(profile);
  const rounds: WriteRound[] = [];
  let at = 0;
  const addRound = (writes: number, rest: Duration): void => {
    const readsAt = at + writes * period + rest;
    rounds.push({ at, writes, readsAt });
    at = readsAt + READS_PER_ROUND * period;
  };
  // If the profile saw no cleanup, the old build may still have one a little later.
  const { writes: profiled, writesUntilCleanup = profiled } = oldStorage;
  // Long runs are costly, and a log that no snapshot has replaced yet is a case of its own.
  const reachesCleanup = random.chance(2, 3);
  const enough = random.between(writesUntilCleanup + 1, 2 * writesUntilCleanup + MAX_WRITES_PER_ROUND);
  addRound(reachesCleanup ? enough : random.between(3, MAX_WRITES_PER_ROUND), patience);
  let filling: Filling | undefined;
  const timed = stages.map((stage) => {
    if (stage.kind === "rollback" && filling === undefined) {
      // The first file that a build replaces may be a small one, such as a manifest, so the writes go on beyond it.
      const { writesUntilCleanup: needed = 0 } = profile.storage;
      filling = { at, writes: random.between(needed + 1, 2 * needed + MAX_WRITES_PER_ROUND) };
      // A cleanup in the background needs time to finish. The round after it leaves records in the new build's log.
      at += (filling.writes + RESERVE.writes) * period + pause;
      addRound(random.between(1, MAX_WRITES_PER_ROUND), patience);
    }
    // A round without writes lets the reads see exactly what the other build has left.
    const writes = random.pick([0, random.between(1, MAX_WRITES_PER_ROUND)]);
    const due = at + random.below(writes * period + 1);
    addRound(writes, pause);
    addRound(random.between(1, MAX_WRITES_PER_ROUND), patience);
    return { ...stage, at: due };
  });
  return { period, patience, pause, reachesCleanup, rounds, filling, stages: timed, lastCrash: at, end: at + pause };
}

/**
 * Returns the client that writes until the new build has cleaned up. It writes as the profile did, because the other
 * clients may have tiny values or mostly delete. It has its own keys, so it hides no loss of what the old build wrote.
 */
function planFilling(
  design: ProfiledDesign,
  { storage }: DesignProfile,
  { filling, period, patience }: UpgradeSchedule,
): ClientPlan[] {
  if (filling === undefined) return [];
  const [workload = "register"] = supportedWorkloads(design);
  const [usual, large] = [keyedOperations(workload, storage.valueBytes), keyedOperations(workload, RESERVE.valueBytes)];
  const steps = Array.from({ length: filling.writes + RESERVE.writes }, (_, place) => {
    const timing = { at: filling.at + place * period, wait: 0 };
    // Each of the two sources counts its values from 1, and a key must not get the same value twice.
    return place < filling.writes
      ? { ...timing, operation: usual.change(`fill${place % PROFILED_KEYS}`) }
      : { ...timing, untilCleanup: true, operation: large.change(`reserve${place % PROFILED_KEYS}`) };
  });
  return [{ name: "filler", workload, patience, keepAlive: true, steps }];
}

/** Returns the steps of the rollout. In half of the plans, crashes interrupt some starts of the other build. */
function drawSteps(
  random: RandomStream,
  design: ProfiledDesign,
  { storage }: DesignProfile,
  { stages, pause }: UpgradeSchedule,
): PlannedFault[] {
  const crashes = random.chance(1, 2) ? listCrashes(design) : [];
  return stages.flatMap(({ kind, nodes, at }) =>
    nodes.flatMap((on) => {
      // A node that returns before the others notice has to catch up with less than one that was replaced as leader.
      const lasts = random.pick([storage.downtime, Math.max(storage.downtime, Math.floor(pause / 2))]);
      if (kind === "restart") return [{ ...inject(at, lasts, on, { kind: "kill" }), inRollout: true }];
      const step = inject(at, lasts, on, { kind });
      // A role moves on when its node goes down, so only a step for a certain node can name the victim of a crash.
      if (crashes.length === 0 || on.role !== "node" || !random.chance(2, 3)) return [step];
      const started: Step = { event: kind === "upgrade" ? "new-build-started" : "old-build-started" };
      const converts: Step = { call: random.pick(CONVERTING_CALLS), edge: random.pick(["begins", "ends"] as const) };
      const trigger = random.chance(1, 4)
        ? { step: started, nth: 1, delay: random.below(storage.restartTime + 1) }
        : { step: converts, nth: random.pick([1, 1, 2, 3]) };
      return [step, { ...inject(at, storage.downtime, on, random.pick(crashes)), afterPrevious: true, trigger }];
    }),
  );
}

/** Returns the faults for the mixed cluster, and a last crash, after which the nodes have only their converted files. */
function drawOtherFaults(
  random: RandomStream,
  design: ProfiledDesign,
  { storage }: DesignProfile,
  { stages, pause, lastCrash }: UpgradeSchedule,
): PlannedFault[] {
  // Earlier faults would test only the old build.
  const from = stages[0]?.at ?? 0;
  const classes = listDrawnKinds(design.faultModel);
  const swarm = { classes, roles: ["primary", "replica", "node"], span: lastCrash - from, longest: pause } as const;
  const drawn = classes.length > 0 && random.chance(1, 2) ? drawFaults(random, swarm) : [];
  const faults = drawn.map((fault) => ({ ...fault, at: from + fault.at }));
  const crashes = listCrashes(design).filter(({ kind }) => design.faultModel.within.get(kind) === "any");
  if (crashes.length === 0 || !random.chance(1, 2)) return faults;
  return [...faults, inject(lastCrash, storage.downtime, ALL_NODES, random.pick(crashes))];
}

function listCrashes({ faultModel }: ProfiledDesign): Fault[] {
  const crashes: Fault[] = [{ kind: "kill" }, { kind: "power-loss" }];
  return crashes.filter(({ kind }) => faultModel.within.has(kind));
}
