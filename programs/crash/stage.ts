import fs from "node:fs";
import { copyVolume } from "../../sim/fs/copy-volume.ts";
import { PAGE_BYTES } from "../../sim/fs/page.ts";
import { volumeOptions } from "../../sim/fs/virtual-disk.ts";
import { Volume } from "../../sim/fs/volume.ts";
import { Background, finishCalls } from "./background.ts";
import { settled, withFolders } from "./disk/power-loss.ts";
import { FOLDER, ROOT, TEMPORARY } from "./disk/root.ts";
import { SimulatedDisk } from "./disk/simulated-disk.ts";
import { createDiskContext, type DiskContext } from "./disk/disk-context.ts";
import { filesOf } from "./folder-content.ts";
import { beginProcess, type Escape, type SimulatedProcess } from "./node-fs/scope.ts";
import type { CrashTestSettings } from "./options.ts";
import { keep } from "./outcome.ts";
import { DiskCallRecorder, type Plan, type ProgramRecording } from "./recording.ts";
import { runProgram } from "./run-program.ts";

/** Numbers the folders that no program has seen yet. */
let freshFolders = 0;

/** Returns a disk with an empty folder for the test. */
export function emptyDisk(world: DiskContext, fileSystem: CrashTestSettings["fileSystem"]): SimulatedDisk {
  const options = volumeOptions({ crashModel: fileSystem === "ext4" ? "ordered" : "strict", capacity: 16 * 2 ** 30 });
  const disk = new SimulatedDisk(world, new Volume(world.kernel, options, world.slabs));
  return withFolders(disk, [FOLDER, TEMPORARY]);
}

/** Runs the user's `setup`, `workload` and `check`, each as a simulated process with its own copy of the simulated disk. */
export class Stage {
  readonly world: DiskContext;
  /** What any of the programs did beyond the simulation. */
  readonly escapes = new Map<string, Escape>();
  private readonly settings: CrashTestSettings;
  /** The disk before the workload. */
  private start: Volume;
  /** How long the workload takes without faults, and whether it goes on working after it has returned. */
  private usual = { milliseconds: 0, lingers: false };
  /** What the recorded workload went on to do after it had returned, and whether the test could wait for all of it. */
  private left: { readonly background: Background; readonly isFinished: boolean } | undefined;

  constructor(settings: CrashTestSettings) {
    this.settings = settings;
    this.world = createDiskContext(settings.states * PAGE_BYTES);
    this.start = this.empty();
  }

  empty(): Volume {
    return emptyDisk(this.world, this.settings.fileSystem).volume;
  }

  untouched(): Volume {
    return this.copy(this.start);
  }

  copy(volume: Volume): Volume {
    return copyVolume(volume, this.world.kernel);
  }

  /** Prepares the folder. */
  async prepare(): Promise<ProgramRecording> {
    const { start, recording } = await this.setUp(this.start, FOLDER);
    this.start = start;
    return recording;
  }

  /** Runs the workload without faults, and lets it finish what it does in the background. */
  async record(): Promise<ProgramRecording> {
    const begun = process.uptime();
    const { recorder, simulatedProcess } = this.begin(this.untouched(), "every point");
    const background = new Background(simulatedProcess, true);
    let returnedAfter = 0;
    const program = async (): Promise<void> => {
      await this.workload(recorder, FOLDER);
      returnedAfter = recorder.calls.length;
      this.left = { background, isFinished: await background.finish() };
    };
    const recording = recorder.end(await runProgram(simulatedProcess, program, Infinity));
    background.stop();
    this.usual = { milliseconds: (process.uptime() - begun) * 1_000, lingers: recording.calls.length > returnedAfter };
    return recording;
  }

  /** Whether the recorded workload has left work that no crash has met. Call this last, because it runs that work. */
  async hasLeftWork({ simulatedProcess, changes }: ProgramRecording): Promise<boolean> {
    if (this.left?.isFinished !== true) return true;
    const { background } = this.left;
    await runProgram(simulatedProcess, () => background.fireRemainingTimers());
    return simulatedProcess.disk.changes > changes;
  }

  /** Returns a copy of a disk on which each byte of the test's files is wrong. */
  async garble(volume: Volume): Promise<Volume> {
    const { simulatedProcess } = this.begin(this.copy(volume), "no points");
    await runProgram(simulatedProcess, () => {
      for (const [name, content] of filesOf(volume)) {
        if (content !== undefined)
          fs.writeFileSync(
            `${FOLDER}/${name}`,
            content.map((byte) => ~byte),
          );
      }
    });
    return simulatedProcess.disk.snapshot();
  }

  /** Runs the workload again, with a fault or on a disk that a crash has left. */
  async repeat(plan: Plan, volume = this.untouched(), folder = FOLDER): Promise<ProgramRecording> {
    const { recorder, simulatedProcess } = this.begin(volume, plan);
    const background = new Background(simulatedProcess, this.usual.lingers);
    let busy = false;
    const program = async (): Promise<void> => {
      try {
        await this.workload(recorder, folder);
        if (this.usual.lingers) await background.finish();
      } finally {
        // A library may clean up after a failed save without waiting for it.
        busy = simulatedProcess.pending > 0;
        await finishCalls(simulatedProcess);
      }
    };
    const outcome = await runProgram(simulatedProcess, program, this.usual.milliseconds * 2);
    background.stop();
    return recorder.end(outcome, busy);
  }

  /** Opens the library on a disk, which it may change. */
  async check(volume: Volume, plan: Plan = "no points", folder = FOLDER): Promise<ProgramRecording> {
    const { recorder, simulatedProcess } = this.begin(volume, plan);
    const program = async (): Promise<unknown> => {
      try {
        return keep(await this.settings.check({ folder }));
      } finally {
        await finishCalls(simulatedProcess);
      }
    };
    return recorder.end(await runProgram(simulatedProcess, program));
  }

  /** Like {@link check}, but moves the folder to a new path, for which the library cannot have cached anything. */
  checkElsewhere(volume: Volume): Promise<ProgramRecording> {
    return this.check(volume, "no points", this.moveFolder(volume));
  }

  /** Runs the setup and the workload at a new path, for which the library cannot have cached anything. */
  async recordElsewhere(): Promise<ProgramRecording> {
    const volume = this.empty();
    const folder = this.moveFolder(volume);
    return this.repeat("every point", (await this.setUp(volume, folder)).start, folder);
  }

  private moveFolder(volume: Volume): string {
    const folder = `${ROOT}/folder-${++freshFolders}`;
    const disk = new SimulatedDisk(this.world, volume);
    if (disk.find(FOLDER) !== undefined) disk.rename(FOLDER, folder);
    return folder;
  }

  private async setUp(volume: Volume, folder: string): Promise<{ start: Volume; recording: ProgramRecording }> {
    const { recorder, simulatedProcess } = this.begin(this.copy(volume), "no points");
    const outcome = await runProgram(simulatedProcess, () => this.settings.setup({ folder }), Infinity);
    return { start: settled(simulatedProcess.disk.snapshot()), recording: recorder.end(outcome) };
  }

  private workload(recorder: DiskCallRecorder, folder: string): unknown {
    return this.settings.workload({ folder, saved: (value) => recorder.saved(value) });
  }

  private begin(volume: Volume, plan: Plan): { recorder: DiskCallRecorder; simulatedProcess: SimulatedProcess } {
    this.settings.signal?.throwIfAborted();
    const simulatedProcess = beginProcess(new SimulatedDisk(this.world, volume), this.escapes);
    return { simulatedProcess, recorder: new DiskCallRecorder(simulatedProcess, plan) };
  }
}
