import { basename } from "node:path";
import type {
  ProgramFault,
  ProgramFaultKind,
  RunningProgram,
} from "../../../topologies/definition/compiled-program.ts";
import { CAUSE, createSignal, SIGNAL } from "../abi/signals.ts";
import type { LinuxKernel } from "./kernel.ts";
import type { StartedProgram } from "./memory/loader.ts";
import type { Process, Thread } from "./process.ts";

/** A supervisor and its server may have the same interpreter, so these go by the names of their scripts. */
const INTERPRETER = /^(python[\d.]*|(ba|da)?sh)$/;
const SCRIPT = /^\S+\.(py|sh)$/;

interface Strike {
  readonly how: ProgramFaultKind;
  /** The starts of the program that ran when the fault began. A later one is not struck. */
  readonly started: ReadonlySet<StartedProgram>;
  readonly onExit: () => void;
}

/**
 * Lists the programs of a machine, and lets faults kill and pause them. A fault begins between two turns of the kernel, or
 * within a system call, so it only leaves a mark on which the scheduler acts.
 */
export class RunningPrograms {
  private readonly kernel: LinuxKernel;
  private readonly strikes = new Set<Strike>();
  private readonly killed = new WeakSet<StartedProgram>();
  private hasKillsDue = false;

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  /** Whether a fault of a program lasts now. The other programs may then give up. */
  get isStruck(): boolean {
    return this.strikes.size > 0;
  }

  list(): RunningProgram[] {
    const { service } = this.kernel;
    const survivors = this.listSurvivors();
    const names = new Set(survivors.map(({ program }) => nameProgram(program)));
    return [...names].map((name) => {
      const own = survivors.filter(({ program }) => nameProgram(program) === name);
      if (own.some((process) => service.isServer(process))) return { name, job: "server" };
      return { name, job: own.some((process) => service.isSupervisor(process)) ? "supervisor" : "helper" };
    });
  }

  strike(name: string, how: ProgramFaultKind, onExit: () => void): ProgramFault {
    const struck = this.listSurvivors().filter(({ program }) => nameProgram(program) === name);
    const strike = { how, started: new Set(struck.map(({ program }) => program)), onExit };
    const hasMain = struck.some((process) => this.kernel.service.isMain(process));
    this.strikes.add(strike);
    if (how === "kill") for (const program of strike.started) this.killed.add(program);
    else for (const { threads } of struck) threads.forEach(stopThread);
    this.hasKillsDue ||= how === "kill";
    return {
      end: () => {
        this.strikes.delete(strike);
        if (how === "pause")
          for (const process of struck) this.kernel.signals.send(process, createSignal(SIGNAL.SIGCONT, CAUSE.KERNEL));
        return { isWhole: how === "pause" || (!hasMain && this.list().some((each) => each.name === name)) };
      },
    };
  }

  reportExit(): void {
    for (const { onExit } of this.strikes) onExit();
  }

  isKilled({ program }: Process): boolean {
    return this.killed.has(program);
  }

  /** As after SIGSTOP, a thread still finishes its wait for the disk, and SIGKILL still ends it. */
  isPaused({ process, isEnding, wait }: Thread): boolean {
    if (!this.isStruck || isEnding || wait?.isInterruptible === false) return false;
    return [...this.strikes].some(({ how, started }) => how === "pause" && started.has(process.program));
  }

  /** Call this before a thread is chosen. */
  carryOutKills(): void {
    if (!this.hasKillsDue) return;
    this.hasKillsDue = false;
    const { processes, thread } = this.kernel;
    for (const process of processes.living) if (this.isKilled(process)) processes.end(process, SIGNAL.SIGKILL);
    // The scheduler removes the current thread only after it has run.
    processes.removeIfEnded(thread);
  }

  private listSurvivors(): Process[] {
    return this.kernel.processes.living.filter((process) => !this.isKilled(process));
  }
}

function stopThread(thread: Thread): void {
  thread.wasStoppedInCall ||= thread.wait?.failsAfterStop === true;
}

/** Returns the name by which plans and stories know a program. Unlike the title of a process, it never changes. */
export function nameProgram({ givenPath, args }: StartedProgram): string {
  const name = basename(givenPath);
  return basename((INTERPRETER.test(name) ? args.find((arg) => SCRIPT.test(arg)) : undefined) ?? name);
}
