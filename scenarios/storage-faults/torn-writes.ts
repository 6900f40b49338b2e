/**
 * Draws the runs of scenario `storage-faults` in which crashes tear writes to each kind of file in turn. A cluster gets
 * few runs of that scenario, and faults at any call would hardly ever tear a small record, such as an edit of a manifest.
 */

import type { FaultModel } from "../../topologies/definition/fault-model.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import { ALL_NODES, type Fault, type PlannedFault, type RandomStream } from "../kit.ts";
import { inject } from "../schedules/schedule.ts";
import { PARTIAL_WRITES } from "./faults.ts";
import { scheduleRounds, type StorageSchedule } from "./rounds.ts";
import type { CountedCall } from "./profile.ts";

const ROUNDS = 6;
const WRITES_PER_ROUND = 20;

function listWrittenFiles({ storage }: DesignProfile): CountedCall[] {
  return storage.working.filter(({ call }) => call === "pwrite");
}

/** A kill keeps the written part in the cache. But the machine of a killed process sends the rest to a shared disk. */
function chooseCrash({ storage }: DesignProfile): Fault {
  return { kind: storage.isShared === true ? "power-loss" : "kill" };
}

export function canTearWrites(profile: DesignProfile, { within }: FaultModel): boolean {
  const isTolerated = within.get("short-transfer") === "any" && within.get(chooseCrash(profile).kind) === "any";
  return isTolerated && profile.nodes > 1 && listWrittenFiles(profile).length > 0;
}

/** The writes of each round show whether the nodes have repaired the file that was torn in the round before. */
export function planTornSchedule(profile: DesignProfile): StorageSchedule {
  const writes = Array.from({ length: ROUNDS }, () => WRITES_PER_ROUND);
  return { ...scheduleRounds(profile, writes), reachesCleanup: true };
}

export function drawTornWrites(
  random: RandomStream,
  profile: DesignProfile,
  schedule: StorageSchedule,
): PlannedFault[] {
  const { downtime, writeTime, isShared = false } = profile.storage;
  const files = random.shuffle(listWrittenFiles(profile));
  const crash = chooseCrash(profile);
  const tears = schedule.rounds.map(({ at }, round): PlannedFault => {
    const { count: _count, ...file } = files[round % files.length] as CountedCall;
    // A write leaves for a shared disk only with the next sync.
    const delay = isShared && { delay: random.between(1, writeTime) };
    const trigger = { step: { ...file, edge: "ends" }, nth: random.between(1, 2), ...delay } as const;
    return { ...inject(at, downtime, ALL_NODES, crash), trigger };
  });
  return [
    inject(0, schedule.lastCrash, { ...ALL_NODES, mount: isShared ? "shared" : "local" }, PARTIAL_WRITES),
    ...tears,
    inject(schedule.lastCrash, downtime, ALL_NODES, crash),
  ];
}
