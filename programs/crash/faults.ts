import { msg } from "../../host/text/translatable.ts";
import type { Baseline } from "./baseline.ts";
import { samePosition, type Fault, type FaultyProgram } from "./case-code.ts";
import { explained } from "./crash-test-error.ts";
import { onlyReads } from "./disk/disk-call.ts";
import type { Failure } from "./failure.ts";
import { describeOutcome } from "./judge.ts";
import { sameOutcome, type ProgramOutcome } from "./outcome.ts";
import { endOf, type Plan, type RecordedCall, type ProgramRecording } from "./recording.ts";
import { HangingError } from "./run-program.ts";
import { sampleFaultSites, faultsOf, createInjector, type FaultSite } from "./injections.ts";
import { FaultyRun } from "./faulty-run.ts";

/** The cost of one run with a fault, in units of the option `states`. */
const STATES_A_RUN = 10;

/** If a full disk has refused this many calls, a library that does not finish counts as retrying, not as hanging. */
const MIN_RETRIES = 3;

/** A result counts as deterministic if this many further runs reproduce it. */
const CONTROL_RUNS = 3;

/** A failure that still lacks its case, and perhaps its disks. */
type Finding = Pick<Failure, "problem" | "point"> & Partial<Failure>;

/**
 * Injects a disk fault, such as EIO or a full disk, into one call at a time: of the workload, of reopening its files, and of a second run
 * of the workload. The affected save may fail, but the library must report that failure, and must keep all earlier saves.
 */
export class FaultExplorer {
  private readonly baseline: Baseline;
  private readonly posix: boolean;
  /** The sorts of faults after which a program kept retrying. They are not tried again: each run takes seconds. */
  private readonly retried = new Set<string>();

  constructor(baseline: Baseline) {
    this.baseline = baseline;
    this.posix = baseline.settings.fileSystem === "posix";
  }

  /** @throws CrashTestError if most faults miss their calls */
  async explore(): Promise<Failure | undefined> {
    return (await this.injectAll("workload")) ?? (await this.injectAll("restart")) ?? (await this.injectAll("again"));
  }

  /** Tries a single case. */
  async repeat(fault: Fault): Promise<Failure | "missing" | undefined> {
    const clean = await this.withoutFault(fault.run);
    const target = clean.calls.find((call) => samePosition(call, fault));
    if (target === undefined || !faultsOf(target.call, this.posix).includes(fault.name)) return "missing";
    return this.inject(clean, { target, name: fault.name }, fault.run);
  }

  private async withoutFault(run: FaultyProgram): Promise<ProgramRecording> {
    return run === "workload" ? this.baseline.recording : this.record(run, "every point");
  }

  private record(run: FaultyProgram, plan: Plan): Promise<ProgramRecording> {
    const { stage, recording } = this.baseline;
    if (run === "again") return runAgain(this.baseline, plan);
    return run === "workload" ? stage.repeat(plan) : stage.check(stage.copy(endOf(recording).volume), plan);
  }

  private async injectAll(run: FaultyProgram): Promise<Failure | undefined> {
    const { checks } = this.baseline;
    const clean = await this.withoutFault(run);
    if (run === "again" && "error" in clean.outcome) {
      checks.note(
        msg`the workload fails on the files that it has left, so read errors at a later opening were not tried`,
      );
      return undefined;
    }
    const targets = run === "again" ? readsOfOldData(clean) : clean.calls;
    const { sites, all } = sampleFaultSites(targets, this.posix, this.baseline.states / STATES_A_RUN);
    if (sites.length < all) {
      checks.note(
        msg`a sample of ${sites.length} of ${all} faults was tried, with each kind of call at each call site`,
      );
    }
    let missed = 0;
    for (const site of sites) {
      if (this.retried.has(sortOf(site))) continue;
      const failure = await this.inject(clean, site, run);
      if (failure === "missing") missed++;
      else if (failure !== undefined) return failure;
    }
    if (missed === 0) return undefined;
    const text = msg`${missed} of ${sites.length} faults could not be injected: the library makes other calls when it runs again`;
    checks.note(text);
    if (run !== "workload" || missed * 2 <= sites.length) return undefined;
    throw explained([
      [text],
      [msg`The workload must do the same in every run: let it start from nothing but its folder.`],
    ]);
  }

  private async inject(
    clean: ProgramRecording,
    site: FaultSite,
    run: FaultyProgram,
  ): Promise<Failure | "missing" | undefined> {
    const { stage, settings, checks } = this.baseline;
    const { target, name } = site;
    const affects = createInjector(clean.calls, site, this.posix);
    const plan = { affects, after: clean.calls.indexOf(target), settles: settings.promise === "whole" };
    const injected = await this.record(run, plan);
    if (injected.beforeFault.length === 0) return "missing";
    checks.faults++;
    const finding = (await this.judgeData(clean, injected, site, run)) ?? this.judgeEnd(injected, site);
    if (finding === undefined) return undefined;
    const { volume } = finding.point;
    const where = { crashes: [], fault: { calls: target.calls, extra: target.extra, name, run } } as const;
    return { before: volume, found: () => stage.copy(volume), ...finding, where, recording: injected };
  }

  private async judgeData(
    clean: ProgramRecording,
    injected: ProgramRecording,
    { target }: FaultSite,
    run: FaultyProgram,
  ): Promise<Finding | undefined> {
    if (run === "workload") return new FaultyRun(this.baseline, injected, target).judge();
    if (run === "again") return findForgottenData(this.baseline, clean, injected);
    // The library may fail to open, but the next attempt must find everything.
    const { checks, recording, judge } = this.baseline;
    const [point, saved] = [endOf(injected), endOf(recording)];
    const problem = await judge.judge((await checks.afterKill(point.volume)).outcome, saved, saved.acknowledged);
    return problem && { problem, point };
  }

  private judgeEnd(injected: ProgramRecording, site: FaultSite): Finding | undefined {
    const { outcome } = injected;
    const seconds = "error" in outcome && outcome.error instanceof HangingError ? outcome.error.seconds : undefined;
    if (seconds === undefined) return undefined;
    if (injected.calls.filter(({ injection }) => injection !== undefined).length < MIN_RETRIES) {
      const text = msg`after ${seconds} seconds, it has neither succeeded nor failed; this limit is Faultline's, and FAULTLINE_TIMEOUT_FACTOR multiplies it`;
      return { problem: { kind: "hangs", text }, point: endOf(injected) };
    }
    this.retried.add(sortOf(site));
    const { kind } = site.target.call;
    this.baseline.checks.note(
      msg`the library keeps retrying after ${site.name} in ${kind}: no more such faults were tried`,
    );
    return undefined;
  }
}

function sortOf({ target, name }: FaultSite): string {
  return `${target.call.kind} ${name}`;
}

/** Runs the workload a second time, on the files that it has left. */
function runAgain({ stage, recording }: Baseline, plan: Plan): Promise<ProgramRecording> {
  return stage.repeat(plan, stage.copy(endOf(recording).volume));
}

/** Returns the calls that read a file which the run has not written yet. Only these are new in a second run. */
function readsOfOldData({ calls }: ProgramRecording): RecordedCall[] {
  const written = new Set<string>();
  return calls.filter(({ call }) => {
    if (call.kind === "write" || call.kind === "rename") written.add("to" in call ? call.to : call.path);
    return onlyReads(call) && !written.has(call.path);
  });
}

/**
 * Detects a library that treats an unreadable file as missing, and overwrites it. The first run cannot show this bug if
 * its folder is empty. The values passed to `saved` may be wrong in a second run, so compare the results of `check`
 * instead. Old data was dropped if, after the same save, the run with the fault has the result of the first run, while
 * the second run without faults has a different result.
 *
 * @param clean the second run without faults
 * @param injected the second run with a read that failed
 */
async function findForgottenData(
  baseline: Baseline,
  clean: ProgramRecording,
  injected: ProgramRecording,
): Promise<Pick<Failure, "problem" | "point"> | undefined> {
  const { checks, recording } = baseline;
  // If a save has failed, the later ones cannot be compared.
  if ("error" in injected.outcome || injected.saves.length !== clean.saves.length) return undefined;
  const leftBy = async ({ saves }: ProgramRecording, save: number): Promise<ProgramOutcome | undefined> => {
    const point = saves[save]?.point;
    return point && checks.peek(point.volume);
  };
  const isSame = (one: ProgramOutcome, other: ProgramOutcome | undefined): boolean =>
    other !== undefined && sameOutcome(one, other);
  for (const [save, { point }] of injected.saves.entries()) {
    if (point === undefined) continue;
    const { outcome: found } = await checks.afterKill(point.volume);
    const usual = await leftBy(clean, save);
    if (usual === undefined || isSame(found, usual) || !isSame(found, await leftBy(recording, save))) continue;
    for (let run = 0; run < CONTROL_RUNS; run++) {
      if (!isSame(usual, await leftBy(await runAgain(baseline, "every point"), save))) return undefined;
    }
    const text = msg`the library found ${describeOutcome(found)}, as if the first run had saved nothing; without the error, it finds ${describeOutcome(usual)}`;
    return { problem: { kind: "lost", text }, point };
  }
  return undefined;
}
