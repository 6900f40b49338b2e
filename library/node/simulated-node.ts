import { constants } from "node:os";
import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { describeError } from "../../sim/failure.ts";
import { VirtualDisk } from "../../sim/fs/virtual-disk.ts";
import type { Machine } from "../../sim/machine.ts";
import { TEST, type Program } from "./options.ts";
import { outside } from "./process/current.ts";
import { NodeProcess } from "./process/node-process.ts";
import { ProgramDisk } from "./process/program-disk.ts";
import type { World } from "./world.ts";

/** How long a supervisor waits before it starts a crashed program again. */
const RESTART_DELAY = SECOND;

/**
 * Node needs time to start. Without it, a client would reach the new process before it learns that the old one has
 * gone.
 */
const START_TIME = 100 * MILLISECOND;

/** Returns the code by which a shell reports the end by a signal. */
export function exitCodeOf(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

/** A machine with its disk and its program. It outlives the processes of that program. */
export class SimulatedNode {
  readonly world: World;
  readonly name: string;
  readonly program: Program;
  readonly disk: ProgramDisk;
  readonly machine: Machine;
  /** Undefined while the program is not running. */
  process: NodeProcess | undefined;
  /** The exit code of the latest process that has ended. */
  exitCode = 0;

  /** @param main runs the program in a new process */
  constructor(world: World, name: string, program: Program, main: (process: NodeProcess) => Promise<void> | undefined) {
    this.world = world;
    this.name = name;
    this.program = program;
    const crashModel = world.settings.fileSystem === "ext4" ? "ordered" : "strict";
    this.disk = new ProgramDisk(new VirtualDisk(world.simulation.kernel, name, { crashModel }));
    const start = async (host: Host): Promise<void> => {
      if (host.incarnation > 1) await host.clock.sleep(START_TIME);
      const process = new NodeProcess(this, host);
      this.process = process;
      process.job(() => {
        if (!this.isTest) world.journal.noteTraced(name, "starts");
        this.disk.prepare(program.folders);
        const loaded = (): void => void (process.isLoading = false);
        Promise.resolve(main(process)).then(loaded, (error: unknown) => process.unhandled("uncaughtException", error));
      });
    };
    this.machine = world.simulation.host(name, start, { mounts: { local: this.disk.device } });
  }

  get isTest(): boolean {
    return this.name === TEST;
  }

  /** Whether a client has nothing more to wait for: the program listens, or has ended. */
  get isReady(): boolean {
    return !this.machine.running || (this.process?.ports.size ?? 0) > 0;
  }

  kill(): void {
    this.end(exitCodeOf("SIGKILL"), () => this.machine.kill());
  }

  powerLoss(): void {
    this.end(exitCodeOf("SIGKILL"), () => this.machine.powerLoss());
  }

  /** Starts the program unless it is running. */
  start(): void {
    if (!this.machine.running) this.machine.restart();
  }

  terminated(process: NodeProcess, signal: NodeJS.Signals): void {
    if (!process.isAlive) return;
    this.world.journal.note(this.name, `is ended by ${signal}`);
    this.end(exitCodeOf(signal), () => this.machine.kill());
  }

  exited(process: NodeProcess, code: number): void {
    if (!process.isAlive) return;
    this.world.journal.note(this.name, `exits with code ${code}`);
    this.end(code, () => this.machine.kill());
    if (code !== 0 || this.isTest) this.failed(process, "exit", new Error(`${this.name} exited with code ${code}`));
  }

  crashed(process: NodeProcess, error: unknown): void {
    if (!process.isAlive) return;
    this.world.journal.noteTraced(this.name, `crashes: ${describeError(error)}`);
    this.end(1, () => process.host.fatal(error));
    this.failed(process, "crash", error);
  }

  private failed({ host, started }: NodeProcess, kind: "exit" | "crash", error: unknown): void {
    const { world, machine, name } = this;
    const { onCrash } = world.settings;
    world.crashes++;
    // Neither a fault nor another node can be the cause yet, so a module or an argument is wrong.
    const cannotStart = host.incarnation === 1 && host.clock.monotonic() === started;
    if (onCrash === "fail" || this.isTest || cannotStart) world.fail({ kind, node: name, error });
    if (onCrash !== "restart") return;
    const { incarnation } = machine;
    world.simulation.at(RESTART_DELAY, () => {
      if (machine.incarnation === incarnation) this.start();
    });
  }

  private end(code: number, stop: () => void): void {
    if (this.machine.running) this.exitCode = code;
    this.process = undefined;
    outside(() => {
      this.disk.detach();
      stop();
    });
    this.world.changed();
  }
}
