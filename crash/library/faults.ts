import { msg } from "../../checkers/translatable.ts";
import type { Baseline } from "./baseline.ts";
import { samePosition, type Fault } from "./case-code.ts";
import { explained } from "./crash-test-error.ts";
import type { Failure } from "./failure.ts";
import { endOf, type Recording } from "./recording.ts";
import { HangingError } from "./run-program.ts";
import { chooseAims, faultsOf, striker, type Aim } from "./strikes.ts";
import { StruckRun } from "./struck-run.ts";

/** One run with a fault is allowed for this many of the option `states`. */
const STATES_A_RUN = 10;

/**
 * Repeats the workload, and then the opening of what it has left, with a fault at one of their calls. A save may fail
 * then, but must say so, and what had been saved before must still be there.
 */
export class FaultExplorer {
  private readonly baseline: Baseline;
  private readonly posix: boolean;
  /** The sorts of faults after which a program never ended. They are not tried again: each run takes seconds. */
  private readonly hanging = new Set<string>();

  constructor(baseline: Baseline) {
    this.baseline = baseline;
    this.posix = baseline.settings.fileSystem === "posix";
  }

  /** @throws CrashTestError if most faults miss their calls */
  async explore(): Promise<Failure | undefined> {
    return (await this.strikeAll(false)) ?? (await this.strikeAll(true));
  }

  /** Tries a single case. */
  async repeat(fault: Fault): Promise<Failure | "missing" | undefined> {
    const clean = await this.withoutFault(fault.atRestart);
    const target = clean.calls.find((call) => samePosition(call, fault));
    if (target === undefined || !faultsOf(target.call, this.posix).includes(fault.name)) return "missing";
    return this.strike(clean, { target, name: fault.name }, fault.atRestart);
  }

  private async withoutFault(atRestart: boolean): Promise<Recording> {
    const { stage, recording } = this.baseline;
    return atRestart ? stage.check(stage.copy(endOf(recording).volume), "every point") : recording;
  }

  private async strikeAll(atRestart: boolean): Promise<Failure | undefined> {
    const { checks } = this.baseline;
    const clean = await this.withoutFault(atRestart);
    const { aims, all } = chooseAims(clean.calls, this.posix, this.baseline.states / STATES_A_RUN);
    if (aims.length < all) {
      checks.note(msg`a sample of ${aims.length} of ${all} faults was tried, with each kind of call at each call site`);
    }
    let missed = 0;
    for (const aim of aims) {
      if (this.hanging.has(sortOf(aim))) continue;
      const failure = await this.strike(clean, aim, atRestart);
      if (failure === "missing") missed++;
      else if (failure !== undefined) return failure;
    }
    if (missed === 0) return undefined;
    const text = msg`${missed} of ${aims.length} faults did not strike: the library makes other calls when it runs again`;
    checks.note(text);
    if (atRestart || missed * 2 <= aims.length) return undefined;
    throw explained([
      [text],
      [msg`The workload must do the same in every run: let it start from nothing but its folder.`],
    ]);
  }

  private async strike(clean: Recording, aim: Aim, atRestart: boolean): Promise<Failure | "missing" | undefined> {
    const { stage, settings, checks, recording, judge } = this.baseline;
    const { target, name } = aim;
    const strikes = striker(clean.calls, aim, this.posix);
    const plan = { strikes, after: clean.calls.indexOf(target), settles: settings.promise === "whole" };
    const saved = endOf(recording);
    const struck = await (atRestart ? stage.check(stage.copy(saved.volume), plan) : stage.repeat(plan));
    if (struck.beforeFault.length === 0) return "missing";
    checks.faults++;
    if ("error" in struck.outcome && struck.outcome.error instanceof HangingError) {
      this.hanging.add(sortOf(aim));
      checks.note(msg`the library never ends after ${name} in ${target.call.kind}: no more such faults were tried`);
    }
    const where = { crashes: [], fault: { calls: target.calls, extra: target.extra, name, atRestart } } as const;
    if (!atRestart) {
      const failure = await new StruckRun(this.baseline, struck, target).judge();
      return failure && { ...failure, where, recording: struck };
    }
    // The library may fail to open, but the next attempt must find everything.
    const point = endOf(struck);
    const problem = await judge.judge((await checks.afterKill(point.volume)).outcome, saved, saved.acknowledged);
    return (
      problem && {
        where,
        problem,
        recording: struck,
        point,
        before: point.volume,
        found: () => stage.copy(point.volume),
      }
    );
  }
}

function sortOf({ target, name }: Aim): string {
  return `${target.call.kind} ${name}`;
}
