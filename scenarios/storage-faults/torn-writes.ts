/**
 * Draws the runs of scenario `storage-faults` in which crashes tear writes to each kind of file in turn. A cluster gets
 * few runs of that scenario, and faults at any call would hardly ever tear a small record, such as an edit of a manifest.
 */

import type { FaultModel } from "../../topologies/definition/fault-model.ts";
import type { DesignSurvey } from "../survey/design-survey.ts";
import { ALL_NODES, type Fault, type PlannedFault, type RandomStream } from "../kit.ts";
import { strike } from "../schedules/schedule.ts";
import { PARTIAL_WRITES } from "./faults.ts";
import { scheduleRounds, type StorageCourse } from "./rounds.ts";
import type { CountedCall } from "./survey.ts";

const ROUNDS = 6;
const WRITES_PER_ROUND = 20;

function listWrittenFiles({ storage }: DesignSurvey): CountedCall[] {
  return storage.working.filter(({ call }) => call === "pwrite");
}

/** A kill keeps the written part in the cache. But the machine of a killed process sends the rest to a shared disk. */
function chooseCrash({ storage }: DesignSurvey): Fault {
  return { kind: storage.isShared === true ? "power-loss" : "kill" };
}

export function canTearWrites(survey: DesignSurvey, { within }: FaultModel): boolean {
  const isTolerated = within.get("short-transfer") === "any" && within.get(chooseCrash(survey).kind) === "any";
  return isTolerated && survey.nodes > 1 && listWrittenFiles(survey).length > 0;
}

/** The writes of each round show whether the nodes have repaired the file that was torn in the round before. */
export function planTornCourse(survey: DesignSurvey): StorageCourse {
  const writes = Array.from({ length: ROUNDS }, () => WRITES_PER_ROUND);
  return { ...scheduleRounds(survey, writes), reachesCleanup: true };
}

export function drawTornWrites(random: RandomStream, survey: DesignSurvey, course: StorageCourse): PlannedFault[] {
  const { downtime, writeTime, isShared = false } = survey.storage;
  const files = random.shuffle(listWrittenFiles(survey));
  const crash = chooseCrash(survey);
  const tears = course.rounds.map(({ at }, round): PlannedFault => {
    const { count: _count, ...file } = files[round % files.length] as CountedCall;
    // A write leaves for a shared disk only with the next sync.
    const delay = isShared && { delay: random.between(1, writeTime) };
    const trigger = { step: { ...file, edge: "ends" }, nth: random.between(1, 2), ...delay } as const;
    return { ...strike(at, downtime, ALL_NODES, crash), trigger };
  });
  return [
    strike(0, course.lastCrash, { ...ALL_NODES, mount: isShared ? "shared" : "local" }, PARTIAL_WRITES),
    ...tears,
    strike(course.lastCrash, downtime, ALL_NODES, crash),
  ];
}
