import { copyVolume } from "../../sim/fs/copy-volume.ts";
import { settleEverything } from "../../sim/fs/crash.ts";
import type { Volume } from "../../sim/fs/volume.ts";
import type { DiskCall, Strike } from "./disk/disk-call.ts";
import { SimulatedDisk } from "./disk/simulated-disk.ts";
import { createWorld, emptyVolume, type World } from "./disk/world.ts";
import { ROOT } from "./node-fs/replace-functions.ts";
import { beginIncarnation, type SimulatedProcess } from "./node-fs/scope.ts";
import type { Settings } from "./options.ts";
import { keep, type Outcome } from "./outcome.ts";
import { runProgram } from "./run-program.ts";

/** The folder that workloads and checks get. */
export const FOLDER = `${ROOT}/folder`;

export interface RecordedCall {
  readonly call: DiskCall;
  /** FILE:LINE of the library that made the call. */
  readonly caller: string | undefined;
  /** The fault that struck the call, if any. */
  readonly strike: Strike | undefined;
  /** The number of saves that had been acknowledged before the call. */
  readonly saved: number;
}

/** A moment at which a crash is tried. */
export interface CrashPoint {
  /** The number of calls that had taken effect. */
  readonly calls: number;
  readonly volume: Volume;
  /** The number of saves that had been acknowledged before the next call. */
  acknowledged: number;
}

/** One run of the workload. */
export interface Recording {
  readonly calls: readonly RecordedCall[];
  readonly points: readonly CrashPoint[];
  /** The saved values, in order. */
  readonly saved: readonly unknown[];
  readonly outcome: Outcome;
  readonly incarnation: SimulatedProcess;
}

/** Makes everything on a disk durable, and returns its content. */
function settled({ volume }: SimulatedDisk): Volume {
  settleEverything(volume);
  return volume;
}

/** Runs the programs of a test, each on a disk of its own. */
export class Stage {
  readonly world: World = createWorld();
  private readonly settings: Settings;
  /** The folder before the workload. */
  private start: Volume;

  constructor(settings: Settings) {
    this.settings = settings;
    const disk = new SimulatedDisk(
      this.world,
      emptyVolume(this.world, settings.fileSystem === "ext4" ? "ordered" : "strict"),
    );
    disk.mkdir(ROOT);
    disk.mkdir(FOLDER);
    this.start = settled(disk);
  }

  /** Prepares the folder. @returns what `setup` returned or threw */
  async prepare(): Promise<Outcome> {
    const disk = new SimulatedDisk(this.world, this.copy(this.start));
    const outcome = await runProgram(
      beginIncarnation(disk, false),
      () => this.settings.setup({ folder: FOLDER }),
      true,
    );
    this.start = settled(disk);
    return outcome;
  }

  /** Runs the workload. @param strikes returns the fault that strikes a call, given its number from 1 */
  async record(strikes?: (call: DiskCall, number: number) => Strike | undefined): Promise<Recording> {
    let strike: Strike | undefined;
    const disk = new SimulatedDisk(this.world, this.copy(this.start));
    const incarnation = beginIncarnation(disk, true);
    const calls: RecordedCall[] = [];
    const saved: unknown[] = [];
    const points: CrashPoint[] = [{ calls: 0, volume: disk.snapshot(), acknowledged: 0 }];
    let changes = 0;
    const point = (): void => {
      ({ changes } = disk);
      points.push({ calls: calls.length, volume: disk.snapshot(), acknowledged: saved.length });
    };
    disk.strikes = (call) => {
      strike = strikes?.(call, calls.length + 1);
      if (strike !== undefined && "error" in strike)
        calls.push({ call, caller: incarnation.caller, strike, saved: saved.length });
      return strike;
    };
    disk.onCall = (call) => {
      calls.push({ call, caller: incarnation.caller, strike, saved: saved.length });
      if (strikes === undefined) point();
    };
    let running = true;
    const context = {
      folder: FOLDER,
      saved: (value: unknown) => {
        if (!running) return;
        saved.push(keep(value));
        // Closing a file may write its data to the disk, but is not recorded as a call.
        if (disk.changes !== changes) point();
        else (points.at(-1) as CrashPoint).acknowledged = saved.length;
      },
    };
    const outcome = await runProgram(incarnation, () => this.settings.workload(context), strikes === undefined);
    running = false;
    disk.onCall = undefined;
    disk.strikes = undefined;
    if (strikes !== undefined) point();
    return { calls, points, saved, outcome, incarnation };
  }

  /** Opens the library on a disk, which it may change. */
  async check(volume: Volume): Promise<{ readonly outcome: Outcome; readonly incarnation: SimulatedProcess }> {
    const incarnation = beginIncarnation(new SimulatedDisk(this.world, volume), false);
    return { outcome: await this.open(incarnation), incarnation };
  }

  /** Opens the library on the untouched folder. */
  async checkUntouched(): Promise<Outcome> {
    return (await this.check(this.copy(this.start))).outcome;
  }

  /** Like {@link check}, but also returns the moments at which the library changed something. */
  async recordCheck(volume: Volume): Promise<readonly CrashPoint[]> {
    const disk = new SimulatedDisk(this.world, volume);
    const points: CrashPoint[] = [];
    disk.onCall = () => points.push({ calls: points.length + 1, volume: disk.snapshot(), acknowledged: 0 });
    await this.open(beginIncarnation(disk, false));
    disk.onCall = undefined;
    return points;
  }

  private async open(incarnation: SimulatedProcess): Promise<Outcome> {
    const outcome = await runProgram(incarnation, () => this.settings.check({ folder: FOLDER }));
    return "value" in outcome ? { value: keep(outcome.value) } : outcome;
  }

  copy(volume: Volume): Volume {
    return copyVolume(volume, this.world.kernel);
  }
}
