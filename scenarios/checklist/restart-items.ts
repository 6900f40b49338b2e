/** The items in which a server completes a phase, and then has only what is on its disk. They find missing syncs. */

import { MINUTE } from "../../host/time.ts";
import { findRarestNeed, needOfFault } from "../../runs/faults/needs.ts";
import type { KeptPart } from "../../sim/fs/power-loss/kept-part.ts";
import type { Fault } from "../kit.ts";
import { findSyncDeadline } from "../profile/loss-bound.ts";
import { fill, killBeforeSync, listChanges, prepareChange, type Change } from "./activities.ts";
import { chooseHardestCrash, toleratesOnAll, type ItemPlan } from "./item-plan.ts";
import {
  awaitAnswer,
  chooseStrictestNeed,
  enterPhase,
  withReserve,
  writeAndRestart,
  type Item,
  type DiskSubject,
} from "./item.ts";
import { MAX_IDLE } from "./phase-profile.ts";
import type { Phase } from "./phases.ts";

/** Names that are counted up get a second digit, and then sort differently as text. */
const DOZEN = 12;
/** An item may cost this many times the events that the profile has spent on the idle server. */
const IDLE_FACTORS = [5, 25] as const;
/** Hourly timers fire within this time. */
const OVER_AN_HOUR = 65 * MINUTE;
const MAX_REPEATED_WRITES = 800;
const WRITES_AROUND_TIMER = 24;
const OTHER_WRITERS = ["writer-2", "writer-3", "writer-4"] as const;
const STOP: Fault = { kind: "graceful-stop" };
const SLOW_DISK: Fault = { kind: "disk-slow", factor: 20 };
const CLOCK_BACK: Fault = { kind: "clock-step", microseconds: -3_600_000_000 };

/** Returns the crashes that leave these parts, or a kill if the design tolerates no power loss. */
function listCrashes({ design }: DiskSubject, ...parts: readonly KeptPart[]): Fault[] {
  const hardest = chooseHardestCrash(design);
  if (hardest === undefined) return [];
  return hardest.kind === "kill" ? [hardest] : parts.map((keeps) => ({ kind: "power-loss", keeps }));
}

function findPhases<Kind extends Phase["kind"]>({ phases }: DiskSubject, kind: Kind): (Phase & { kind: Kind })[] {
  return phases.filter((phase): phase is Phase & { kind: Kind } => phase.kind === kind);
}

/** Each kind of change is the last before a crash, because the sync of a later change would cover it. */
export function listItemsAfterWrites(subject: DiskSubject): Item[] {
  const [hardest, ...others] = listCrashes(subject, "nothing", "names");
  if (hardest === undefined) return [];
  const changes = listChanges(subject.design);
  const canAlsoKill = hardest.kind !== "kill" && subject.design.faultModel.within.has("kill");
  // A server that need not sync each write must still cope with a damaged end of its log.
  const damaging = listCrashes(subject, "garbage", "all-but-last-sector", "all-but-first-sector");
  const damaged: Item = {
    rank: 1,
    needs: findRarestNeed(damaging.map(needOfFault)),
    plan(builder) {
      for (const crash of damaging) {
        builder.writeOldData();
        builder.write(undefined, subject.valueBytes);
        builder.restart(crash);
      }
    },
  };
  return [
    crashAfterChanges(0, hardest, changes),
    ...others.map((crash) => crashAfterChanges(1, crash, changes.slice(0, 2))),
    ...(canAlsoKill ? [crashAfterChanges(1, { kind: "kill" }, changes)] : []),
    damaged,
    { rank: 1, plan: writeTogether },
  ];
}

function crashAfterChanges(rank: Item["rank"], crash: Fault, changes: readonly Change[]): Item {
  return {
    rank,
    needs: needOfFault(crash),
    plan(builder) {
      builder.writeOldData();
      // A server that may lose its latest writes must still keep these.
      builder.now += findSyncDeadline(builder.design);
      for (const change of changes) {
        prepareChange(builder, change, builder.random.between(24, 300))();
        builder.restart(crash);
      }
    },
  };
}

/** All other items begin with the files of the first start on the disk, so only these show a sync that it lacks. */
export function listItemsAfterFirstStart(subject: DiskSubject): Item[] {
  if (!subject.design.faultModel.within.has("power-loss")) return [];
  return listCrashes(subject, "nothing", "names").map((crash, place) => ({
    rank: 2,
    // On ext4, the sync of any file also makes the names of all files durable.
    needs: place === 0 ? chooseStrictestNeed(subject) : "power-loss",
    plan(builder) {
      builder.testsFirstStart = true;
      builder.writeOldData();
      builder.restart(crash);
    },
  }));
}

/** Several clients change each key at once. The log must have them in the order that readers have seen. */
function writeTogether(builder: ItemPlan): void {
  for (let left = DOZEN; left > 0; left--) {
    const key = builder.createKey();
    for (const client of OTHER_WRITERS)
      builder.addStep({ at: builder.now, wait: 0, operation: builder.createChange(key) }, client);
    builder.now += OTHER_WRITERS.length * builder.period;
    builder.perform(builder.createRead(key));
  }
  builder.restart();
}

export function listItemsAfterCompactions(subject: DiskSubject): Item[] {
  return findPhases(subject, "compaction").flatMap((phase, place): Item[] => {
    const crashes = listCrashes(subject, "nothing", "names");
    if (crashes.length === 0) return [];
    const afterAnswer: Item = {
      rank: place === 0 ? 0 : 1,
      needs: findRarestNeed(crashes.map(needOfFault)),
      plan(builder) {
        for (const [round, crash] of crashes.entries()) {
          // The first answer is that of the write which has caused the compaction, and the next may rely on its files.
          const trigger = awaitAnswer(round === 0 ? 2 : 1, phase.last);
          enterPhase(builder, subject, phase, () => builder.crash(crash, { trigger }));
          builder.awaitRecovery();
        }
      },
    };
    if (place > 0) return [afterAnswer];
    const losesPower = subject.design.faultModel.within.has("power-loss");
    return [
      afterAnswer,
      repeatCompactions(phase, "restart at the end"),
      repeatCompactions(phase, "restart each time"),
      // A later compaction may be of a kind that the profile has not seen, and lack a sync.
      ...(losesPower ? [repeatCompactions(phase, "power loss each time")] : []),
      overlapCompaction(subject, phase),
    ];
  });
}

/**
 * Old data passes through several compactions, which must neither drop it nor bring back what was deleted. With a restart
 * after each, a recovery also meets every number that the files get on the way.
 */
function repeatCompactions(
  phase: Phase & { kind: "compaction" },
  crashes: "restart at the end" | "restart each time" | "power loss each time",
): Item {
  const rounds = Math.max(2, Math.min(DOZEN, Math.floor(MAX_REPEATED_WRITES / phase.filling.writes)));
  return {
    rank: 1,
    needs: crashes === "power loss each time" ? "power-loss" : "kill-or-network",
    plan(builder) {
      builder.settings = phase.settings;
      for (let round = 1; round <= rounds; round++) {
        // Files that a recovery reads in the wrong order do harm only to a key that is in both.
        const key = builder.write();
        builder.writeOldData();
        fill(builder, phase.filling);
        builder.write(key);
        if (crashes === "power loss each time") builder.losePower();
        else if (crashes === "restart each time" || round === rounds) builder.restart();
      }
    },
  };
}

/** On a slow disk, other clients write and read while a compaction is under way. */
function overlapCompaction(subject: DiskSubject, phase: Phase & { kind: "compaction" }): Item {
  const { writes, bytes } = phase.filling;
  return {
    rank: 1,
    plan(builder) {
      const lasts = 4 * writes * builder.period;
      builder.settings = phase.settings;
      builder.writeOldData();
      const oldKey = builder.lastKey;
      if (toleratesOnAll(subject.design, SLOW_DISK.kind)) builder.injectIntoStores(SLOW_DISK, lasts);
      // Any fault ends the writes of `fill`, so they begin after this one has hit.
      builder.now += builder.period;
      for (let place = 0; place < writes; place++) {
        const step = { at: builder.now, wait: 0 };
        const writer = OTHER_WRITERS[place % OTHER_WRITERS.length];
        builder.addStep({ ...step, operation: builder.createChange(builder.createKey(), bytes) }, writer);
        builder.addStep({ ...step, operation: builder.createRead(oldKey) }, "reader");
      }
      fill(builder, withReserve(phase.filling), 0);
      builder.now += lasts;
      builder.restart();
    },
  };
}

export function listItemsAfterRecoveries(subject: DiskSubject): Item[] {
  return listCrashes(subject, "nothing").flatMap((crash): Item[] => [
    {
      // A start without writes has an empty log, and nothing syncs what the start before it has written.
      rank: 0,
      needs: needOfFault(crash),
      plan(builder) {
        builder.writeOldData();
        if (subject.design.faultModel.within.has("kill")) killBeforeSync(builder);
        for (const each of listCrashes(subject, "names", "nothing")) builder.restart(each);
        builder.writeOldData();
        builder.restart(crash);
      },
    },
    {
      rank: 2,
      plan(builder) {
        const key = builder.createKey();
        for (let round = 0; round < DOZEN; round++) {
          // A recovery must not take the change with the latest time of day for the latest one.
          if (round === DOZEN - 1 && toleratesOnAll(subject.design, CLOCK_BACK.kind))
            builder.injectIntoStores(CLOCK_BACK, 0);
          if (round > 0) builder.perform(builder.createRead(key));
          builder.write(key);
          builder.restart();
        }
      },
    },
  ]);
}

export function listItemsAfterStops(subject: DiskSubject): Item[] {
  return findPhases(subject, "stop").flatMap((phase): Item[] => {
    const atExit = { trigger: { step: { event: "program-exited" }, nth: 1 } };
    const losses = listCrashes(subject, "names", "nothing").filter(({ kind }) => kind === "power-loss");
    const stop = (builder: ItemPlan, crash?: Fault): void =>
      enterPhase(builder, subject, phase, (due) => crash && builder.crash(crash, { ...due, ...atExit }));
    return [
      {
        rank: 0,
        needs: findRarestNeed([STOP, ...losses].map(needOfFault)),
        plan(builder) {
          for (const loss of losses) stop(builder, loss);
          // A mark of a clean stop must not make the recovery after a later crash skip anything.
          stop(builder);
          writeAndRestart(builder);
        },
      },
      {
        rank: 1,
        isDeclared: true,
        plan(builder) {
          builder.writeOldData();
          for (const client of OTHER_WRITERS)
            for (let place = 0; place < 4; place++)
              builder.addStep(
                { at: builder.now, wait: 0, operation: builder.createChange(builder.createKey()) },
                client,
              );
          builder.crash(STOP, { trigger: awaitAnswer(builder.random.between(1, 3)) });
          builder.now += phase.lasts;
          builder.awaitRecovery();
        },
      },
    ];
  });
}

export function listItemsAfterTimers(subject: DiskSubject): Item[] {
  const { time, isBusy } = subject.idle;
  const affordable = IDLE_FACTORS.map((factor) => (isBusy ? factor * time : time));
  // Few timers lie between an hour and a day, so a wait that cannot reach the daily ones ends after an hour.
  const waits = new Set(
    affordable.map((wait, place) => (wait >= MAX_IDLE && place === 0 ? MAX_IDLE : Math.min(wait, OVER_AN_HOUR))),
  );
  const longest = [...waits].filter((wait, place, all) => wait > (all[place - 1] ?? 0));
  const waiting = longest.map((wait, place): Item => ({
    rank: place === 0 ? 0 : 4,
    plan(builder) {
      builder.writeOldData();
      builder.writeOldData();
      builder.now += wait;
      builder.write();
      builder.restart();
    },
  }));
  const relying = findPhases(subject, "timer").flatMap(({ wait, last, settings }) =>
    listCrashes(subject, "nothing").map((crash): Item => ({
      rank: 1,
      needs: needOfFault(crash),
      plan(builder) {
        builder.settings = settings;
        builder.writeOldData();
        builder.crash(crash, { trigger: awaitAnswer(1, last) });
        const pause = Math.max(builder.period, Math.floor(wait / WRITES_AROUND_TIMER));
        fill(builder, { writes: 2 * WRITES_AROUND_TIMER, keys: DOZEN, bytes: 100 }, pause);
        builder.awaitRecovery();
      },
    })),
  );
  return [...waiting, ...relying];
}
