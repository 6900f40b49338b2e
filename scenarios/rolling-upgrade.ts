/**
 * Upgrades a server from its old build to its new one, node by node. The old build first writes until it has files of
 * all kinds, because a new build may read a log well and misread a snapshot. Clients go on while the builds are mixed.
 */

import type { Step } from "../runs/faults/trigger.ts";
import { listDrawnKinds } from "../topologies/fault-model.ts";
import { DEFAULT_LIMIT } from "./define-scenario.ts";
import type { DesignSurvey, SurveyedDesign } from "./design-survey.ts";
import { ALL_NODES, defineScenario, drawFaults, machines } from "./kit.ts";
import type { Duration, Fault, FaultSubject, PlannedFault, RandomStream, Scenario } from "./kit.ts";
import { PRIMARY, strike } from "./schedules/schedule.ts";
import { storageClients } from "./storage-faults/clients.ts";
import { paceOfRounds, READS_PER_ROUND, type StorageCourse, type WriteRound } from "./storage-faults/rounds.ts";
import type { StorageSurvey } from "./storage-faults/survey.ts";

/** The nodes that change their build between two rounds of reads. The operator takes them one after another. */
interface Stage {
  readonly kind: "upgrade" | "rollback";
  readonly nodes: readonly FaultSubject[];
}

interface UpgradeCourse extends StorageCourse {
  readonly stages: readonly (Stage & { readonly at: Duration })[];
  /** The time that the cluster needs to get over the loss of a node. */
  readonly pause: Duration;
}

const MAX_WRITES_PER_ROUND = 12;
/** The calls with which a first start converts the old files. No survey has seen that start, so these are guesses. */
const CONVERTING_CALLS = ["pwrite", "fsync", "rename", "unlink"] as const;

export function rollingUpgradeOf(design: SurveyedDesign, survey: DesignSurvey): Scenario {
  const canRollBack = design.wasiProgram?.upgrade?.canRollBack === true;
  const ofOldBuild = { ...survey, storage: survey.oldStorage ?? survey.storage };
  return defineScenario({
    name: "rolling-upgrade",
    summary: "a server's nodes change from its old build to its new one, one after another and under faults",
    expectations: [],
    createsSteps: true,

    plan(random) {
      const stages = drawStages(random("order"), survey.nodes, canRollBack);
      const course = drawCourse(random("course"), survey, ofOldBuild.storage, stages);
      // Clients fall behind while nodes are down. The healing begins earlier if they are done.
      const after = 2 * course.end;
      return {
        // The course is paced by the survey, so it needs the same machines.
        ...machines("nvme"),
        cluster: { replicas: 2, engine: {}, build: "old" },
        clients: storageClients(random("clients"), design, ofOldBuild, course),
        faults: [
          ...drawSteps(random("steps"), design, survey, course),
          ...drawOtherFaults(random("faults"), design, survey, course),
        ],
        healing: { after, core: random("healing").below(60) },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}

/** A step spares a node that has its build already. So a step for each node can follow those that aim at roles. */
function drawStages(random: RandomStream, count: number, canRollBack: boolean): Stage[] {
  const nodes: FaultSubject[] = [];
  for (let choice = 0; choice < count; choice++) nodes.splice(random.below(choice + 1), 0, { role: "node", choice });
  const replicas = nodes.slice(1).map((_, choice): FaultSubject => ({ role: "replica", choice }));
  const singly = nodes.map((node) => [node]);
  const leaderFirst = [[PRIMARY], ...singly];
  const leaderLast = [...replicas.map((replica) => [replica]), nodes];
  const order = count === 1 ? singly : random.pick([singly, leaderFirst, leaderLast]);
  const upgrades = order.map((each): Stage => ({ kind: "upgrade", nodes: each }));
  if (!canRollBack || !random.chance(1, 3)) return upgrades;
  const rollbacks = singly.map((each): Stage => ({ kind: "rollback", nodes: each }));
  return [...upgrades.slice(0, random.between(1, upgrades.length)), ...rollbacks];
}

/** Each stage has a round of writes during which its node goes down, and one after the node has returned. */
function drawCourse(
  random: RandomStream,
  survey: DesignSurvey,
  oldStorage: StorageSurvey,
  stages: readonly Stage[],
): UpgradeCourse {
  const { period, patience, pause } = paceOfRounds(survey);
  const rounds: WriteRound[] = [];
  let at = 0;
  const addRound = (writes: number, rest: Duration): void => {
    const readsAt = at + writes * period + rest;
    rounds.push({ at, writes, readsAt });
    at = readsAt + READS_PER_ROUND * period;
  };
  // If the survey saw no cleanup, the old build may still have one a little later.
  const { writes: surveyed, writesUntilCleanup = surveyed } = oldStorage;
  // Long runs are costly, and a log that no snapshot has replaced yet is a case of its own.
  const reachesCleanup = random.chance(2, 3);
  const enough = random.between(writesUntilCleanup + 1, 2 * writesUntilCleanup + MAX_WRITES_PER_ROUND);
  addRound(reachesCleanup ? enough : random.between(3, MAX_WRITES_PER_ROUND), patience);
  const timed = stages.map((stage) => {
    // A round without writes lets the reads see exactly what the other build has left.
    const writes = random.pick([0, random.between(1, MAX_WRITES_PER_ROUND)]);
    const due = at + random.below(writes * period + 1);
    addRound(writes, pause);
    addRound(random.between(1, MAX_WRITES_PER_ROUND), patience);
    return { ...stage, at: due };
  });
  return { period, patience, pause, reachesCleanup, rounds, stages: timed, lastCrash: at, end: at + pause };
}

/** Returns the upgrades and rollbacks. In half of the plans, crashes interrupt some of the starts that follow them. */
function drawSteps(
  random: RandomStream,
  design: SurveyedDesign,
  { storage }: DesignSurvey,
  { stages, pause }: UpgradeCourse,
): PlannedFault[] {
  const crashes = random.chance(1, 2) ? listCrashes(design) : [];
  return stages.flatMap(({ kind, nodes, at }) =>
    nodes.flatMap((on) => {
      // A node that returns before the others notice has to catch up with less than one that was replaced as leader.
      const lasts = random.pick([storage.downtime, Math.max(storage.downtime, Math.floor(pause / 2))]);
      const step = strike(at, lasts, on, { kind });
      // A role moves on when its node goes down, so only a step for a certain node can name the victim of a crash.
      if (crashes.length === 0 || on.role !== "node" || !random.chance(2, 3)) return [step];
      const started: Step = { event: kind === "upgrade" ? "new-build-started" : "old-build-started" };
      const converts: Step = { call: random.pick(CONVERTING_CALLS), edge: random.pick(["begins", "ends"] as const) };
      const trigger = random.chance(1, 4)
        ? { step: started, nth: 1, delay: random.below(storage.restartTime + 1) }
        : { step: converts, nth: random.pick([1, 1, 2, 3]) };
      return [step, { ...strike(at, storage.downtime, on, random.pick(crashes)), afterPrevious: true, trigger }];
    }),
  );
}

/** Returns the faults for the mixed cluster, and a last crash, after which the nodes have only their converted files. */
function drawOtherFaults(
  random: RandomStream,
  design: SurveyedDesign,
  { storage }: DesignSurvey,
  { stages, pause, lastCrash }: UpgradeCourse,
): PlannedFault[] {
  // Earlier faults would test only the old build.
  const from = stages[0]?.at ?? 0;
  const classes = listDrawnKinds(design.faultModel);
  const swarm = { classes, roles: ["primary", "replica", "node"], span: lastCrash - from, longest: pause } as const;
  const drawn = classes.length > 0 && random.chance(1, 2) ? drawFaults(random, swarm) : [];
  const faults = drawn.map((fault) => ({ ...fault, at: from + fault.at }));
  const crashes = listCrashes(design).filter(({ kind }) => design.faultModel.within.get(kind) === "any");
  if (crashes.length === 0 || !random.chance(1, 2)) return faults;
  return [...faults, strike(lastCrash, storage.downtime, ALL_NODES, random.pick(crashes))];
}

function listCrashes({ faultModel }: SurveyedDesign): Fault[] {
  const crashes: Fault[] = [{ kind: "kill" }, { kind: "power-loss" }];
  return crashes.filter(({ kind }) => faultModel.within.has(kind));
}
