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

interface Injection {
  readonly how: ProgramFaultKind;
  /** The starts of the program that ran when the fault began. A later one is not hit. */
  readonly started: ReadonlySet<StartedProgram>;
  readonly onExit: () => void;
}

/**
 * Lists the programs of a machine, and lets faults kill and pause them. A fault begins between two turns of the kernel, or
 * within a system call, so it only leaves a mark on which the scheduler acts.
 */
export class RunningPrograms {
  private readonly kernel: LinuxKernel;
  private readonly injections = new Set<Injection>();
  private readonly killed = new WeakSet<StartedProgram>();
  private hasKillsDue = false;

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  /** Whether a fault of a program lasts now. The other programs may then give up. */
  get isAffected(): boolean {
    return this.injections.size > 0;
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

  inject(name: string, how: ProgramFaultKind, onExit: () => void): ProgramFault {
    const injected = this.listSurvivors().filter(({ program }) => nameProgram(program) === name);
    const injection = { how, started: new Set(injected.map(({ program }) => program)), onExit };
    const hasMain = injected.some((process) => this.kernel.service.isMain(process));
    this.injections.add(injection);
    if (how === "kill") for (const program of injection.started) this.killed.add(program);
    else for (const { threads } of injected) threads.forEach(stopThread);
    this.hasKillsDue ||= how === "kill";
    return {
      end: () => {
        this.injections.delete(injection);
        if (how === "pause")
          for (const process of injected) this.kernel.signals.send(process, createSignal(SIGNAL.SIGCONT, CAUSE.KERNEL));
        return { isWhole: how === "pause" || (!hasMain && this.list().some((each) => each.name === name)) };
      },
    };
  }

  reportExit(): void {
    for (const { onExit } of this.injections) onExit();
  }

  isKilled({ program }: Process): boolean {
    return this.killed.has(program);
  }

  /** As after SIGSTOP, a thread still finishes its wait for the disk, and SIGKILL still ends it. */
  isPaused({ process, isEnding, wait }: Thread): boolean {
    if (!this.isAffected || isEnding || wait?.isInterruptible === false) return false;
    return [...this.injections].some(({ how, started }) => how === "pause" && started.has(process.program));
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
