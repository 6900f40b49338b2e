import { CrashStates, VariantCache } from "../states/crash-states.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import { NamedStream } from "../../sim/random.ts";
import type { DiskCall, Strike } from "./disk/disk-call.ts";
import type { FaultName } from "./case-code.ts";
import type { Checks } from "./checks.ts";
import { afterPowerLoss, type Failure } from "./explorer.ts";
import { Judge } from "./judge.ts";
import type { Settings } from "./options.ts";
import type { Outcome } from "./outcome.ts";
import type { RecordedCall, Recording, Stage } from "./recording.ts";
import { HangingError } from "./run-program.ts";

/** Faults strike at most this many calls, spread over the workload. */
const MAX_CALLS = 60;

/** After a failed sync, the power fails in at most this many ways. */
const STATES_AFTER_SYNC = 16;

/** After this many workloads that never end, no more are tried: each takes seconds. */
const MAX_HANGING = 3;

/** ext4 fills a disk in blocks of this size. */
const BLOCK_BYTES = 4_096;

/** Returns the faults that can strike a call. */
function faultsOf({ call }: RecordedCall, posix: boolean): FaultName[] {
  switch (call.kind) {
    case "write": {
      const full = onFullDisk(call, posix);
      if (full === undefined) return ["io-error"];
      const shortens = "error" in full && shortened(call, posix) > 0;
      return shortens ? ["io-error", "full-disk", "short-write"] : ["io-error", "full-disk"];
    }
    case "create":
    case "mkdir":
      return ["full-disk"];
    case "sync":
      return ["io-error"];
    default:
      return [];
  }
}

/** Returns how much of a write still fits on a disk that is nearly full. POSIX permits any part. */
function shortened({ position, bytes }: DiskCall & { readonly kind: "write" }, posix: boolean): number {
  if (posix) return Math.floor(bytes / 2);
  const end = position + bytes;
  const lastBlock = Math.floor((end - 1) / BLOCK_BYTES) * BLOCK_BYTES;
  return Math.max(0, lastBlock - position);
}

/** Returns what a full disk does to a call. ext4 needs no room to overwrite a file's blocks; POSIX permits any failure. */
function onFullDisk(call: DiskCall, posix: boolean): Strike | undefined {
  if (call.kind === "write" && !posix && call.allocated > 0) {
    return call.allocated < call.bytes ? { most: call.allocated } : undefined;
  }
  const needsRoom = call.kind === "write" || call.kind === "create" || call.kind === "mkdir";
  return needsRoom ? { error: "ENOSPC" } : undefined;
}

/** Makes one call fail, and each later one that needs more room if the disk is full. */
function striker(fault: FaultName, at: number, posix: boolean): (call: DiskCall, number: number) => Strike | undefined {
  return (call, number) => {
    if (number < at) return undefined;
    if (fault === "io-error") return number === at ? { error: "EIO" } : undefined;
    if (number === at && fault === "short-write" && call.kind === "write") return { most: shortened(call, posix) };
    return onFullDisk(call, posix);
  };
}

/**
 * Repeats the workload with a fault at one of its calls. A save may fail then, but must say so, and what had been saved before
 * must still be there.
 */
export class FaultExplorer {
  private readonly stage: Stage;
  private readonly settings: Settings;
  private readonly recording: Recording;
  private readonly untouched: Outcome;
  private readonly checks: Checks;
  /** The number of workloads that never ended, such as those that try again until there is room. */
  private hanging = 0;

  constructor(stage: Stage, settings: Settings, recording: Recording, untouched: Outcome, checks: Checks) {
    this.stage = stage;
    this.settings = settings;
    this.recording = recording;
    this.untouched = untouched;
    this.checks = checks;
  }

  async explore(): Promise<Failure | undefined> {
    const { calls } = this.recording;
    const step = Math.max(1, Math.ceil(calls.length / MAX_CALLS));
    for (let at = 0; at < calls.length && this.hanging < MAX_HANGING; at += step) {
      for (const fault of faultsOf(calls[at] as RecordedCall, this.posix)) {
        const failure = await this.strike(at + 1, fault);
        if (failure !== undefined) return failure;
      }
    }
    return undefined;
  }

  /** Runs the workload with a fault at one call. */
  async strike(call: number, name: FaultName): Promise<Failure | undefined> {
    const { stage, settings, untouched } = this;
    const struck = await stage.record(striker(name, call, this.posix));
    if ("error" in struck.outcome && struck.outcome.error instanceof HangingError) this.hanging++;
    const end = struck.points.at(-1);
    if (end === undefined) return undefined;
    // A save that failed may have reached the disk or not.
    const possible = [...struck.saved, ...this.recording.saved.slice(struck.saved.length)];
    const judge = new Judge(settings.promise, untouched, possible);
    const found = () => stage.copy(end.volume);
    const outcome = await this.checks.afterKill(end.volume);
    const problem = judge.judge(outcome, end.acknowledged, end.acknowledged);
    const where = { crashes: [], fault: { call, name } } as const;
    const failure = { where, before: end.volume, recording: struck, acknowledged: end.acknowledged };
    if (problem !== undefined) return { ...failure, problem, found };
    // Memory still has what a failed sync did not write, so only a power loss shows whether the library noticed.
    if (struck.calls[call - 1]?.call.kind !== "sync") return undefined;
    const random = new NamedStream("crash-test/faults");
    const states = new CrashStates(end.volume, new VariantCache(random), random);
    for (const state of states.states(STATES_AFTER_SYNC, random)) {
      const left = (): Volume => afterPowerLoss(stage.copy(end.volume), state.outcome);
      const then = judge.judge(await this.checks.afterPowerLoss(state.hash, left), end.acknowledged, 0);
      if (then !== undefined) return { ...failure, problem: then, found: left, powerLost: true };
    }
    return undefined;
  }

  private get posix(): boolean {
    return this.settings.fileSystem === "posix";
  }
}
