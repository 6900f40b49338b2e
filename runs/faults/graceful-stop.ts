import type { Duration } from "../../host/time.ts";
import type { Machine } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { realProgramOf, type WithRealProgram } from "../../topologies/definition/real-program.ts";
import type { HarnessEvent } from "../events.ts";

/** How the servers of a cluster are stopped. */
export interface StopProcedure {
  readonly timeout: Duration;
  /** Sends the signal, and resolves when the program has exited. It runs as a task of the machine. */
  readonly shutDown: (machine: Machine) => Promise<void>;
}

/** Returns undefined unless a design asks for graceful stops, and all its programs can get signals. */
export function findStopTimeout(design: WithRealProgram): Duration | undefined {
  const program = realProgramOf(design);
  if (program?.unsupportedFaults?.includes("graceful-stop") === true) return undefined;
  return program?.gracefulStop?.timeout;
}

/** Stops one process as a service manager does: with a signal, and with a kill if it has not ended in time. */
export class Shutdown {
  /** The true time at which the process ended; Infinity while it runs. */
  endedAt = Infinity;
  /** Whether a crash or another fault has ended the process first. */
  wasInterrupted = false;
  private readonly simulation: Simulation;
  private readonly machine: Machine;
  private readonly begunAt: number;
  private isOverdue = false;
  private readonly waiting: (() => void)[] = [];

  constructor(simulation: Simulation, machine: Machine, { timeout, shutDown }: StopProcedure) {
    this.simulation = simulation;
    this.machine = machine;
    this.begunAt = simulation.kernel.now;
    machine.shutDown(
      () => shutDown(machine),
      (hasExited) => this.noteEnd(hasExited),
    );
    simulation.at(timeout, () => this.kill());
  }

  /** Calls back when the process has ended, or at once if it has already. */
  whenEnded(callback: () => void): void {
    if (this.endedAt === Infinity) this.waiting.push(callback);
    else callback();
  }

  /** Kills the process if it still runs. */
  kill(): void {
    if (this.endedAt !== Infinity) return;
    const { kernel } = this.simulation;
    const overdue = { kind: "stop-overdue", waited: kernel.now - this.begunAt } satisfies HarnessEvent;
    if (kernel.tracing) kernel.traceWorld(this.machine.name, overdue);
    this.isOverdue = true;
    this.machine.kill();
  }

  private noteEnd(hasExited: boolean): void {
    this.endedAt = this.simulation.kernel.now;
    this.wasInterrupted = !hasExited && !this.isOverdue;
    // A callback may restart the machine, which must not happen inside a task of the process that has just ended.
    for (const callback of this.waiting) this.simulation.at(0, callback);
  }
}
