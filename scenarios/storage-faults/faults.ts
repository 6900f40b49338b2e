/**
 * Draws the faults of scenario `storage-faults`. Each round has a short sequence of crashes and disk errors. The first
 * strikes the writes, and each further one strikes what the nodes do about the one before.
 */

import { aimAtMount } from "../../runs/faults/draw-faults.ts";
import type { CallStep, Trigger } from "../../runs/faults/trigger.ts";
import type { DiskCall } from "../../sim/fs/disk-fault.ts";
import type { FaultKind, FaultModel } from "../../topologies/fault-model.ts";
import type { DesignSurvey } from "../design-survey.ts";
import { ALL_NODES, drawFaultOf, MILLISECOND } from "../kit.ts";
import type { Duration, Fault, Plan, PlannedFault, RandomStream } from "../kit.ts";
import { strike } from "../schedules/schedule.ts";
import type { StorageCourse, WriteRound } from "./rounds.ts";
import type { CountedCall, StorageSurvey } from "./survey.ts";

/** The n-th disk call of a kind. */
interface CallAim extends Omit<CallStep, "edge"> {
  readonly nth: number;
}

type CallWeights = Readonly<Partial<Record<DiskCall, number>>>;
type DueTime = Pick<PlannedFault, "at" | "fromStart" | "afterPrevious">;

const ALWAYS = 1_000_000;
const CRASHES = ["kill", "power-loss", "power-loss"] as const;
/** A crash matters most beside a call that changes the disk. Calls that are not listed have the weight 1. */
const FOR_CRASHES: CallWeights = { open: 3, pwrite: 5, fsync: 4, ftruncate: 10, rename: 10, link: 10, unlink: 10 };
const FOR_ERRORS: CallWeights = { open: 2, pread: 5, pwrite: 5, fsync: 5, ftruncate: 3, rename: 4, unlink: 2 };
/** The survey leaves no torn record, so it does not see the calls that repair one. */
const REPAIRS: readonly CountedCall[] = [
  { call: "ftruncate", count: 1 },
  { call: "pwrite", count: 2 },
];
/** The calls of the next few writes. A crash there comes before a compaction can replace a damaged file. */
const SOON: readonly CountedCall[] = [
  { call: "pwrite", count: 6 },
  { call: "fsync", count: 6 },
];
const FIRST_START: readonly CountedCall[] = [...SOON, { call: "open", count: 6 }, { call: "rename", count: 1 }];

export class StorageFaults {
  private readonly random: RandomStream;
  private readonly survey: StorageSurvey;
  private readonly model: FaultModel;
  private readonly course: StorageCourse;
  private readonly crashes: readonly (typeof CRASHES)[number][];
  /** How many of four faults are disk errors. */
  private readonly errorsInFour: number;
  /** Whether a fault strikes only the node that makes the call. Otherwise no replica is spared to repair the damage. */
  private readonly sparesOthers: boolean;
  private readonly faults: PlannedFault[] = [];

  constructor(random: RandomStream, survey: DesignSurvey, model: FaultModel, course: StorageCourse) {
    this.random = random;
    this.survey = survey.storage;
    this.model = model;
    this.course = course;
    this.crashes = CRASHES.filter((kind) => model.within.has(kind));
    // Errors need an unbounded plan, in which a crash beyond the fault model would strike too, and excuse any loss.
    this.errorsInFour = this.crashes.every((kind) => this.isTolerated(kind)) ? random.pick([0, 0, 1, 2, 3]) : 0;
    this.sparesOthers = survey.nodes > 1 && random.chance(1, 2);
  }

  draw(): Pick<Plan, "faults" | "unbounded"> {
    const { random, course, faults } = this;
    // Only a restart shows what is on a disk. This plan tells `isBeyondModel` that the scenario cannot test the design.
    if (this.crashes.length === 0) return { faults: [strike(0, MILLISECOND, ALL_NODES, { kind: "kill" })] };
    if (random.chance(1, 2)) this.strikeFirstStart();
    if (this.isTolerated("short-transfer") && random.chance(1, 6))
      this.add({ at: 0 }, course.end, { kind: "short-transfer", perMillion: 300_000 });
    const stepsClock = this.isTolerated("clock-step") && random.chance(1, 4);
    for (const round of course.rounds) {
      if (stepsClock && random.chance(1, 2))
        this.add({ at: this.drawTime(round) }, 0, drawFaultOf(random, "clock-step"));
      this.strikeRound(round);
    }
    this.addCrash({ at: course.lastCrash });
    return { faults: random.chance(1, 2) ? aimAtMount(faults, "shared") : faults, unbounded: this.errorsInFour > 0 };
  }

  private strikeFirstStart(): void {
    const due = { at: 0, fromStart: true };
    if (this.drawsError()) this.addError(due, this.drawAim(FIRST_START, FOR_ERRORS));
    else this.addCrash(due, this.drawAim(FIRST_START, {}));
  }

  private strikeRound(round: WriteRound): void {
    const { random, survey } = this;
    const share = round.writes / Math.max(1, survey.writes);
    const expected = survey.working.map((each) => ({ ...each, count: Math.round(each.count * share) }));
    const working = expected.filter(({ count }) => count > 0);
    if (working.length === 0 || random.chance(1, 5)) this.addCrash({ at: this.drawTime(round) });
    else this.addAimed({ at: round.at }, working);
    for (let left = random.pick([0, 1, 1, 2, 3]); left > 0; left--) {
      const due = { at: round.at, afterPrevious: true };
      const calls = random.pick([survey.recovering, survey.recovering, REPAIRS, working, SOON]);
      this.addAimed(due, calls.length > 0 ? calls : SOON);
    }
  }

  private addAimed(due: DueTime, calls: readonly CountedCall[]): void {
    const isError = this.drawsError();
    const addFault = (when: DueTime, aim: CallAim): void =>
      isError ? this.addError(when, aim) : this.addCrash(when, aim);
    const aim = this.drawAim(calls, isError ? FOR_ERRORS : FOR_CRASHES);
    if (aim.call !== "pwrite" || !this.isTolerated("short-transfer") || this.random.chance(1, 2))
      return addFault(due, aim);
    // The disk takes a part of the write, and the fault strikes the rest. That tears even the smallest record.
    this.add(due, this.course.period, { kind: "short-transfer", perMillion: ALWAYS }, this.triggerAt(aim, "begins"));
    addFault({ at: due.at, afterPrevious: true }, { ...aim, nth: 1 });
  }

  private addCrash(due: DueTime, aim?: CallAim): void {
    const { random } = this;
    // The end of a write or sync is seldom more dangerous than its start, unlike that of a change to a directory.
    const beginsInFour = aim?.call === "pwrite" || aim?.call === "fsync" ? 2 : 1;
    const trigger = aim && this.triggerAt(aim, random.chance(beginsInFour, 4) ? "begins" : "ends");
    this.add(due, MILLISECOND, { kind: random.pick(this.crashes) }, trigger);
  }

  private addError(due: DueTime, aim: CallAim): void {
    const { random, course } = this;
    // A trigger cannot tell the sync of a directory from other syncs, but that sync is the call after a rename.
    const edge = random.chance(1, aim.call === "rename" ? 2 : 8) ? "ends" : "begins";
    this.add(due, random.between(2, 12) * course.period, this.drawError(aim.call), this.triggerAt(aim, edge));
  }

  private drawError(call: DiskCall): Fault {
    const { random } = this;
    if (call === "pwrite" && random.chance(1, 3)) return { kind: "disk-full" };
    // Most errors strike once, because a store that has ignored one would still stop at the next.
    const rate = random.chance(3, 4)
      ? { perMillion: ALWAYS, times: 1 }
      : { perMillion: random.pick([ALWAYS, 300_000]) };
    if (call === "fsync" && random.chance(3, 4)) {
      // A sync that drops its pages would excuse any loss, unless the design claims to survive it.
      const dropsPages = this.isTolerated("sync-failure") && random.chance(1, 2);
      return { kind: "sync-failure", mode: dropsPages ? "marked-clean" : "stays-dirty", ...rate };
    }
    const when = random.chance(1, 4) ? "after" : "before";
    return { kind: "disk-error", code: "EIO", when, ...rate, ...(call === "pread" && { calls: "reads" }) };
  }

  /** Draws the kind of call without regard to its frequency, so that the appends to a log do not get all faults. */
  private drawAim(calls: readonly CountedCall[], weights: CallWeights): CallAim {
    const { random } = this;
    const weighted = calls.flatMap((each) => Array.from({ length: weights[each.call] ?? 1 }, () => each));
    const { count, ...kind } = random.pick(weighted);
    return { ...kind, nth: random.chance(1, 3) ? 1 : random.between(1, count) };
  }

  /** Draws a time during the writes of a round, or just after them. */
  private drawTime({ at, writes }: WriteRound): Duration {
    return at + Math.floor((this.random.below(1000) * (writes + 1) * this.course.period) / 1000);
  }

  private drawsError(): boolean {
    return this.random.chance(this.errorsInFour, 4);
  }

  private triggerAt({ nth, ...kind }: CallAim, edge: CallStep["edge"]): Trigger {
    return { step: { ...kind, edge }, nth, ...(this.sparesOthers && { there: true }) };
  }

  private isTolerated(kind: FaultKind): boolean {
    return this.model.within.get(kind) === "any";
  }

  private add(due: DueTime, lasts: Duration, fault: Fault, trigger?: Trigger): void {
    this.faults.push({ ...strike(due.at, lasts, ALL_NODES, fault), ...due, ...(trigger && { trigger }) });
  }
}
