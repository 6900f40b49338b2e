import type { Drain } from "../../../host/drain.ts";
import type { Host } from "../../../host/host.ts";
import { describeError } from "../../../sim/failure.ts";
import type { FaultRules } from "../../../sim/fs/fault-rules.ts";
import { NVME } from "../../../sim/fs/disk-profile.ts";
import type { SlabPool } from "../../../sim/fs/slab.ts";
import type { CrashModel, Volume } from "../../../sim/fs/volume.ts";
import type { Kernel } from "../../../sim/kernel.ts";
import type { Machine } from "../../../sim/machine.ts";
import { RandomScheduler } from "../../../sim/scheduler.ts";
import { NamedStream } from "../../../sim/random.ts";
import { Simulation } from "../../../sim/simulation.ts";
import type { TraceSink } from "../../../sim/trace.ts";
import { NO_NETWORK } from "./no-network.ts";
import { problemOf, type EngineProblem } from "./problem.ts";
import { RecordingDisk, type CallListener } from "./recording-disk.ts";
import { EVEN, EVEN_SCHEDULER, NoWriteBackDisk } from "../states/no-write-back-disk.ts";

/** How a process ended: normally, or because the program failed. */
export type ProcessEnd = { readonly kind: "done" } | { readonly kind: "failed"; readonly problem: EngineProblem };

/** One process on the machine, from its start on a given disk until its program ends. */
export interface SimulatedProcess {
  /** The disk to start from, which the process may modify. Undefined to continue with the previous process's disk. */
  readonly volume: Volume | undefined;
  readonly run: (host: Host) => Promise<void>;
  /** Receives every disk call. */
  readonly listener?: CallListener;
  /** Called when the process has ended. Calls still in progress had no effect. @returns the next process, if any */
  readonly ended: (end: ProcessEnd) => SimulatedProcess | undefined;
}

/** After this many events, a process is considered stuck. */
const MAX_EVENTS = 100_000;

/**
 * One machine that is restarted again and again, each time on a given disk. All its processes share one simulation,
 * because creating a simulation would take longer than a typical process. Disk timing and event order do not depend on
 * earlier processes, so each process behaves as it would alone.
 */
export class RecoveryLine {
  private readonly world: Simulation;
  private readonly disk: NoWriteBackDisk;
  private readonly recorder: RecordingDisk;
  private readonly machine: Machine;
  private readonly drain: Drain;
  private incarnation: SimulatedProcess | undefined;
  private begunAt = 0;
  private finished = false;

  /**
   * @param seed seeds the scheduling of the machine's tasks; without a seed, tasks run in the order in which they
   * become ready
   * @param trace receives what the program reports
   */
  constructor(drain: Drain, crashModel: CrashModel, slabs: SlabPool, seed?: string, trace?: TraceSink) {
    this.drain = drain;
    const scheduler = seed === undefined ? EVEN_SCHEDULER : new RandomScheduler(new NamedStream(`${seed}/scheduler`));
    this.world = new Simulation({ seed: seed ?? "recovery", network: () => NO_NETWORK, scheduler, trace });
    const profile = seed === undefined ? EVEN : NVME;
    this.disk = new NoWriteBackDisk(this.world.kernel, "disk", profile, crashModel, slabs);
    this.recorder = new RecordingDisk(this.disk);
    const run = (host: Host): Promise<void> => this.live(host);
    this.machine = this.world.host("machine", run, { mounts: { local: this.recorder } });
    this.machine.kill();
  }

  get kernel(): Kernel {
    return this.world.kernel;
  }

  /** The disk content of the current process. */
  get volume(): Volume {
    return this.disk.volume;
  }

  /** The disk faults of the current process. */
  get faults(): FaultRules {
    return this.disk.faults;
  }

  /** Runs processes one after the other. Each is taken from the iterator only when the previous process has ended. */
  async run(incarnations: Iterator<SimulatedProcess>): Promise<void> {
    const begin = (incarnation: SimulatedProcess | undefined): boolean => {
      let next = incarnation;
      if (next === undefined) {
        const asked = incarnations.next();
        if (asked.done === true) return false;
        next = asked.value;
      }
      this.begin(next);
      return true;
    };
    if (!begin(undefined)) return;
    for (;;) {
      const { failure } = await this.world.run({
        drain: this.drain,
        until: () => {
          while (this.over) if (!begin(this.end())) return true;
          return false;
        },
      });
      if (failure === undefined) return;
      if (!begin(this.end(failure.message))) return;
    }
  }

  private begin(incarnation: SimulatedProcess): void {
    this.incarnation = incarnation;
    this.begunAt = this.kernel.event;
    this.finished = false;
    if (incarnation.volume !== undefined) this.disk.volume = incarnation.volume;
    this.recorder.listen(incarnation.listener);
    this.machine.restart();
  }

  private async live(host: Host): Promise<void> {
    await this.incarnation?.run(host);
    this.finished = true;
  }

  private get over(): boolean {
    return this.finished || !this.machine.running || this.kernel.event - this.begunAt > MAX_EVENTS;
  }

  /** Ends the current process. @returns the process to run next, if any */
  private end(failure?: string): SimulatedProcess | undefined {
    const { incarnation, machine } = this;
    this.incarnation = undefined;
    const died = !machine.running;
    machine.kill();
    this.recorder.listen(undefined);
    this.disk.faults.clear();
    if (failure !== undefined)
      return incarnation?.ended({ kind: "failed", problem: problemOf("error", { error: failure }) });
    if (died) {
      const error = describeError(machine.crashes.at(-1)?.error);
      return incarnation?.ended({ kind: "failed", problem: problemOf("error", { error }) });
    }
    if (this.finished) return incarnation?.ended({ kind: "done" });
    return incarnation?.ended({ kind: "failed", problem: problemOf("endless", { events: MAX_EVENTS }) });
  }
}
