/**
 * Draws the faults of scenario `storage-faults`. Each round has a short sequence of crashes and disk errors. The first
 * hits the writes, and each further one hits what the nodes do about the one before.
 */

import { aimAtMount } from "../../runs/faults/draw-faults.ts";
import type { CallStep, Trigger } from "../../runs/faults/trigger.ts";
import type { DiskCall } from "../../sim/fs/disk-fault.ts";
import type { FaultKind, FaultModel } from "../../topologies/definition/fault-model.ts";
import type { DesignProfile } from "../profile/design-profile.ts";
import { ALL_NODES, drawFaultOf } from "../kit.ts";
import type { Duration, Fault, FaultSubject, Plan, PlannedFault, RandomStream } from "../kit.ts";
import { ALWAYS, inject } from "../schedules/schedule.ts";
import type { StorageSchedule, WriteRound } from "./rounds.ts";
import type { CountedCall, StorageProfile } from "./profile.ts";

/** The n-th disk call of a kind. */
interface CallAim extends Omit<CallStep, "edge"> {
  readonly nth: number;
}

type CallWeights = Readonly<Partial<Record<DiskCall, number>>>;
type DueTime = Pick<PlannedFault, "at" | "fromStart" | "afterPrevious">;

/** Cuts reads and writes at any byte. For a real program, `withLinuxTransfers` limits it to what Linux does. */
export const PARTIAL_WRITES: Fault = { kind: "short-transfer", perMillion: ALWAYS };
const DROPPED_PAGES: Fault = { kind: "sync-failure", mode: "marked-clean", perMillion: ALWAYS, times: 1 };
const ALL_CLIENTS: FaultSubject = { ...ALL_NODES, role: "client" };
const CRASHES = ["kill", "power-loss", "power-loss"] as const;
/** A crash matters most beside a call that changes the disk. Calls that are not listed have the weight 1. */
const FOR_CRASHES: CallWeights = { open: 3, pwrite: 5, fsync: 5, ftruncate: 10, rename: 10, link: 10, unlink: 10 };
const FOR_ERRORS: CallWeights = { open: 2, pread: 10, pwrite: 5, fsync: 8, ftruncate: 3, rename: 4, unlink: 2 };
/** The profile leaves no torn record, so it does not see the calls that repair one. */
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
  private readonly profile: StorageProfile;
  private readonly model: FaultModel;
  private readonly schedule: StorageSchedule;
  private readonly crashes: readonly (typeof CRASHES)[number][];
  /** How many of four faults are disk errors. */
  private readonly errorsInFour: number;
  /** Whether a fault hits only the node that makes the call. Otherwise no replica is spared to repair the damage. */
  private readonly sparesOthers: boolean;
  private readonly faults: PlannedFault[] = [];

  constructor(random: RandomStream, profile: DesignProfile, model: FaultModel, schedule: StorageSchedule) {
    this.random = random;
    this.profile = profile.storage;
    this.model = model;
    this.schedule = schedule;
    this.crashes = CRASHES.filter((kind) => model.within.has(kind));
    // Errors need an unbounded plan, in which a crash beyond the fault model would hit too, and excuse any loss.
    this.errorsInFour = this.crashes.every((kind) => this.isTolerated(kind)) ? random.pick([0, 1, 2, 3]) : 0;
    this.sparesOthers = profile.nodes > 1 && random.chance(1, 2);
  }

  draw(): Pick<Plan, "faults" | "unbounded"> {
    const { random, schedule, faults } = this;
    // Only a restart shows what is on a disk. This plan tells `isBeyondModel` that the scenario cannot test the design.
    if (this.crashes.length === 0) return { faults: [inject(0, this.profile.downtime, ALL_NODES, { kind: "kill" })] };
    if (random.chance(1, 2)) this.injectIntoFirstStart();
    if (this.isTolerated("short-transfer") && random.chance(1, 6))
      this.add({ at: 0 }, schedule.end, { kind: "short-transfer", perMillion: 300_000 });
    const stepsClock = this.isTolerated("clock-step") && random.chance(1, 4);
    const aimsAtDirectories = schedule.reachesCleanup && this.crashes.includes("power-loss") && random.chance(1, 5);
    for (const round of schedule.rounds) {
      if (stepsClock && random.chance(1, 2))
        this.add({ at: this.drawTime(round) }, 0, drawFaultOf(random, "clock-step"));
      if (aimsAtDirectories) this.injectIntoDirectoryChanges(round);
      else this.injectRound(round);
    }
    this.addCrash({ at: schedule.lastCrash });
    return { faults: random.chance(1, 2) ? aimAtMount(faults, "shared") : faults, unbounded: this.errorsInFour > 0 };
  }

  /**
   * Lets one sync of each round drop its pages. That excuses a server which does not start again, and would hide such a
   * bug after any other fault, so these plans try nothing else.
   */
  drawDroppedPages(): Pick<Plan, "faults"> {
    const { random, schedule } = this;
    for (const round of schedule.rounds) {
      const { at, writes } = round;
      const syncs = this.expectCalls(round).filter(({ call }) => call === "fsync");
      const aim: CallAim = syncs.length > 0 ? this.drawAim(syncs, {}) : { call: "fsync", nth: 1 };
      this.add({ at }, 2 * schedule.period, DROPPED_PAGES, this.triggerAt(aim, "begins"));
      // The next append may write the same page again. But only later writes show a log that goes on behind a hole.
      if (random.chance(2, 3)) this.addPowerLossOnReliance(at);
      else this.addPowerLoss(at + writes * schedule.period + schedule.patience);
    }
    this.addPowerLoss(schedule.lastCrash);
    return { faults: this.faults };
  }

  private addPowerLoss(at: Duration): void {
    this.add({ at }, this.profile.downtime, { kind: "power-loss" });
  }

  private injectIntoFirstStart(): void {
    const due = { at: 0, fromStart: true };
    const aim = this.drawAim(FIRST_START, {});
    if (!this.drawsError()) return this.addCrash(due, aim);
    this.addError(due, aim);
    this.addCrash({ ...due, at: this.schedule.patience });
  }

  /**
   * Only about one power loss in ten keeps a change of a directory and drops an earlier one. A missing sync between the
   * two therefore needs many more attempts than other bugs, and some runs try nothing else.
   */
  private injectIntoDirectoryChanges(round: WriteRound): void {
    const changes = this.expectCalls(round).filter(({ call }) => call === "rename" || call === "unlink");
    if (changes.length === 0) return;
    for (const afterPrevious of [false, true, true]) {
      const trigger = this.triggerAt(this.drawAim(changes, {}), "ends");
      this.add({ at: round.at, afterPrevious }, this.profile.downtime, { kind: "power-loss" }, trigger);
    }
  }

  /** Returns the calls that the writes of a round will probably cause. */
  private expectCalls({ writes }: WriteRound): CountedCall[] {
    const share = writes / Math.max(1, this.profile.writes);
    const expected = this.profile.working.map((each) => ({ ...each, count: Math.round(each.count * share) }));
    return expected.filter(({ count }) => count > 0);
  }

  private injectRound(round: WriteRound): void {
    const { random, profile, schedule } = this;
    const working = this.expectCalls(round);
    const next = { at: round.at, afterPrevious: true };
    if (working.length === 0 || random.chance(1, 5)) {
      this.addCrash({ at: this.drawTime(round) });
      if (random.chance(1, 2)) this.addAimed(next, profile.recovering);
    } else {
      this.addAimed({ at: round.at }, working);
    }
    for (let left = random.pick([0, 0, 1, 1, 3]); left > 0; left--) {
      const calls = random.pick([profile.recovering, profile.recovering, REPAIRS, working, SOON]);
      this.addAimed(next, calls);
    }
    // A store that refuses all writes after an error makes no more calls, so only a crash at a fixed time restarts it.
    const hasEndedWithError = !CRASHES.some((kind) => kind === this.faults.at(-1)?.fault.kind);
    if (hasEndedWithError && random.chance(2, 3))
      this.addCrash({ at: round.at + round.writes * schedule.period + schedule.patience });
  }

  /**
   * An error or a kill can leave data unsynced that the node takes for durable. The next sync would hide that, so the
   * power fails as soon as the node relies on the data: when it answers a client, or removes an older file.
   */
  private addPowerLossOnReliance(at: Duration): void {
    const { random, profile } = this;
    const removes = profile.working.some(({ call }) => call === "unlink") && random.chance(1, 3);
    const nth = random.pick([1, 1, 2, 3]);
    const trigger = removes
      ? this.triggerAt({ call: "unlink", nth }, "ends")
      : { step: { event: "client-answered" }, nth, by: ALL_CLIENTS };
    this.add({ at, afterPrevious: true }, this.profile.downtime, { kind: "power-loss" }, trigger);
  }

  private addAimed(due: DueTime, calls: readonly CountedCall[]): void {
    const { random } = this;
    const isError = this.drawsError();
    const aim = this.drawAim(calls.length > 0 ? calls : SOON, isError ? FOR_ERRORS : FOR_CRASHES);
    // The disk takes a part of the write, and the fault hits the rest. In a model, that tears even the smallest record.
    const tears = aim.call === "pwrite" && this.isTolerated("short-transfer") && random.chance(1, 2);
    if (tears) this.add(due, this.schedule.period, PARTIAL_WRITES, this.triggerAt(aim, "begins"));
    const ownDue = tears ? { ...due, afterPrevious: true } : due;
    const ownAim = tears ? { ...aim, nth: 1 } : aim;
    if (isError) this.addError(ownDue, ownAim);
    else this.addCrash(ownDue, ownAim);
    const keepsCache = this.faults.at(-1)?.fault.kind !== "power-loss";
    if (keepsCache && this.crashes.includes("power-loss") && random.chance(aim.call === "fsync" ? 3 : 1, 4))
      this.addPowerLossOnReliance(due.at);
  }

  private addCrash(due: DueTime, aim?: CallAim): void {
    const { random } = this;
    const crash = { kind: random.pick(this.crashes) };
    if (aim === undefined) return this.add(due, this.profile.downtime, crash);
    // The most is at stake just before a sync, and just after any other call.
    const trigger = this.triggerAt(aim, random.chance(aim.call === "fsync" ? 3 : 1, 4) ? "begins" : "ends");
    // A missing sync may do no harm until the next writes are acknowledged.
    const delay = random.chance(1, 8) && { delay: random.between(1, 3) * this.schedule.period };
    this.add(due, this.profile.downtime, crash, { ...trigger, ...delay });
  }

  private addError(due: DueTime, aim: CallAim): void {
    const { random, schedule } = this;
    // An error after a call hits the next one, which may be of a kind that the profile has not seen.
    const edge = aim.call !== "pwrite" && random.chance(1, 8) ? "ends" : "begins";
    this.add(due, random.between(2, 12) * schedule.period, this.drawError(aim.call), this.triggerAt(aim, edge));
  }

  private drawError(call: DiskCall): Fault {
    const { random } = this;
    if (call === "pwrite" && random.chance(1, 3)) return { kind: "disk-full" };
    // Most errors hit once, because a store that has ignored one would still stop at the next.
    const rate = random.chance(3, 4)
      ? { perMillion: ALWAYS, times: 1 }
      : { perMillion: random.pick([ALWAYS, 300_000]) };
    if (call === "fsync" && random.chance(3, 4)) {
      // A sync that drops its pages would excuse any loss, unless the design claims to survive it.
      const dropsPages = this.isTolerated("sync-failure") && random.chance(1, 2);
      return { kind: "sync-failure", mode: dropsPages ? "marked-clean" : "stays-dirty", ...rate };
    }
    // A full disk refuses only new pages, which small records seldom need. With copy-on-write, it can refuse any write.
    if (call === "pwrite" && random.chance(1, 2))
      return { kind: "disk-error", code: "ENOSPC", when: "before", perMillion: ALWAYS, times: 1 };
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
    return at + Math.floor((this.random.below(1000) * (writes + 1) * this.schedule.period) / 1000);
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
    this.faults.push({ ...inject(due.at, lasts, ALL_NODES, fault), ...due, ...(trigger && { trigger }) });
  }
}
