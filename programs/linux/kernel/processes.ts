import { basename } from "node:path";
import { takeFirstProcessId, takeProcessId } from "../../process-ids.ts";
import { ProgramStopped } from "../../program.ts";
import { fail } from "../abi/errors.ts";
import { CAUSE, createSignalFrom, HANDLER, SA, SIGNAL, type SentSignal } from "../abi/signals.ts";
import { has, int } from "../abi/words.ts";
import { StandardOutput } from "../descriptors/standard-streams.ts";
import { MAX_PROCESSES, MAX_THREADS } from "../limits.ts";
import { Credentials } from "./credentials.ts";
import type { LinuxKernel } from "./kernel.ts";
import { AddressSpace } from "./memory/address-space.ts";
import { ElfLoader, type StartedProgram } from "./memory/loader.ts";
import { Process, Thread } from "./process.ts";
import { describeFirstProgram } from "./started-program.ts";
import { NEVER, waitUninterruptibly, type Task } from "./task.ts";

/** Linux keeps this many bytes of the name of a program. */
const NAME_LENGTH = 15;

/** Starts and ends the processes and threads of a machine. */
export class Processes {
  readonly all: Process[] = [];
  readonly threads: Thread[] = [];
  private readonly kernel: LinuxKernel;
  private lastId = 0;

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  get living(): Process[] {
    return this.all.filter(({ status }) => status === undefined);
  }

  /** @param id 0 for the current process */
  find(id: number): Process {
    return int(id) === 0 ? this.kernel.process : (this.all.find((each) => each.id === int(id)) ?? fail("ESRCH"));
  }

  startProgram(): void {
    const { kernel } = this;
    this.lastId = takeFirstProcessId(kernel.launch.processIds, kernel.random.program);
    const program = describeFirstProgram(kernel.launch);
    const process = new Process(this.lastId, kernel.clocks.now, this.createAddressSpace(program));
    this.all.push(process);
    process.cwd = { path: kernel.launch.mountPoint };
    const { user } = kernel.launch.module;
    if (user !== undefined) process.credentials = new Credentials(user.id, user.groupId);
    kernel.thread = this.addThread(process.id, process, 0);
    kernel.thread.name = nameOf(program);
    for (const stream of [kernel.stdin, new StandardOutput(kernel, 1), new StandardOutput(kernel, 2)])
      process.descriptors.add(stream);
    kernel.service.begin(process);
    kernel.loader.loadProgram();
  }

  /** Adds a copy of the current thread to its process. */
  startThread(): Thread {
    return this.copyThread(this.takeId(), this.kernel.process, this.findFreeSlot());
  }

  /**
   * Copies the current process with its current thread. The copy is a real process, but is scheduled like a thread.
   *
   * @param sharesMemory makes the copy run in the real process of its parent, as a child of vfork does
   */
  fork(sharesMemory = false): Thread {
    const { process, thread, clocks } = this.kernel;
    if (this.living.length >= MAX_PROCESSES)
      throw new ProgramStopped(`started more than ${MAX_PROCESSES} processes; configure fewer`);
    const slot = sharesMemory ? this.findFreeSlot() : thread.slot;
    const addressSpace = sharesMemory ? process.addressSpace.share() : process.addressSpace.fork();
    const child = new Process(this.takeId(), clocks.now, addressSpace, process);
    this.all.push(child);
    const copy = this.copyThread(child.id, child, slot);
    return Object.assign(copy, { signalStack: thread.signalStack, savedFloats: new Map(thread.savedFloats) });
  }

  /** Does the part of execve that cannot fail. execve(2) lists what a process keeps. */
  *replaceProgram(program: StartedProgram): Task {
    const { thread, process, futexes, signals } = this.kernel;
    // A signal, or the execve of another thread, may have ended this one while it read the file.
    if (thread.isEnding) return;
    this.endThreads(process.threads.filter((each) => each !== thread));
    yield* waitUninterruptibly(() => process.threads.length === 1);
    futexes.releaseAtExit(thread);
    yield* process.descriptors.closeForExec();
    signals.resetHandlers(process);
    // The timer of setitimer stays.
    for (const [id, timer] of process.timers) if (id >= 0 && process.timers.delete(id)) timer.set(NEVER);
    const { isLast } = yield* process.addressSpace.leave();
    const { sealed } = process;
    process.addressSpace = this.createAddressSpace(program);
    if (isLast) sealed.end();
    process.hasExecuted = true;
    process.credentials.noteExecution();
    process.crashStack = undefined;
    thread.resetForExec(nameOf(program));
    this.kernel.panics.forgetProgram();
    this.kernel.loader.loadProgram();
  }

  endThread(status: number): void {
    const { thread, process, futexes } = this.kernel;
    if (process.threads.every((each) => each === thread || each.isEnding)) return this.end(process, status);
    this.kernel.panics.exceptions.noteThreadEnd();
    thread.isEnding = true;
    futexes.releaseAtExit(thread);
  }

  /** @param status in the form of wait(2) */
  end(process: Process, status: number): void {
    if (process.status !== undefined) return;
    process.status = status;
    this.kernel.log?.noteExit(process, status);
    this.kernel.service.noteEnd(process, status);
    for (const timer of process.timers.values()) timer.set(NEVER);
    this.endThreads(process.threads);
    // Closing files waits for the disk, so it needs a thread. This one never enters the program.
    const closer = new Thread(this.takeId(), process, -1);
    this.threads.push(Object.assign(closer, { isEnding: true, task: this.cleanUp(process) }));
  }

  /** Removes a thread that is ending, unless it waits for the disk. */
  removeIfEnded(thread: Thread): void {
    if (!thread.isEnding || thread.wait?.isInterruptible === false) return;
    thread.task?.return();
    for (const list of [this.threads, thread.process.threads])
      if (list.includes(thread)) list.splice(list.indexOf(thread), 1);
  }

  /** Forgets a zombie. */
  reap(process: Process): void {
    this.all.splice(this.all.indexOf(process), 1);
  }

  /** Ends the real processes, when the program has ended or its node has crashed. */
  endAll(): void {
    const left = this.all.splice(0).filter(({ isZombie }) => !isZombie);
    for (const sealed of new Set(left.map((process) => process.sealed))) sealed.end();
  }

  private takeId(): number {
    this.lastId = takeProcessId(this.kernel.launch.processIds.used, this.lastId);
    return this.lastId;
  }

  private createAddressSpace(program: StartedProgram): AddressSpace {
    const shared = this.kernel.guest.memory;
    return new AddressSpace(shared.forkEmptyProcess(), new ElfLoader(this.kernel, program), shared);
  }

  private findFreeSlot(): number {
    const { addressSpace } = this.kernel.process;
    const taken = new Set(
      this.threads.filter(({ process }) => process.addressSpace === addressSpace).map(({ slot }) => slot),
    );
    let slot = 0;
    while (taken.has(slot)) slot++;
    if (slot >= MAX_THREADS) throw new ProgramStopped(`started more than ${MAX_THREADS} threads; configure fewer`);
    return slot;
  }

  private endThreads(threads: readonly Thread[]): void {
    for (const thread of threads.filter(({ isEnding }) => !isEnding)) {
      thread.isEnding = true;
      this.kernel.futexes.releaseAtExit(thread);
      if (thread !== this.kernel.thread) this.removeIfEnded(thread);
    }
  }

  private addThread(id: number, process: Process, slot: number): Thread {
    const thread = new Thread(id, process, slot);
    this.threads.push(thread);
    process.threads.push(thread);
    if (id === process.id) process.leader = thread;
    return thread;
  }

  private copyThread(id: number, process: Process, slot: number): Thread {
    const { thread } = this.kernel;
    const copy = Object.assign(this.addThread(id, process, slot), { name: thread.name, mask: thread.mask });
    copy.writeRegisters(thread.readRegisters().set({ rax: 0 }));
    return copy;
  }

  private *cleanUp(process: Process): Task {
    const { signals } = this.kernel;
    yield* waitUninterruptibly(() => process.threads.length === 0);
    yield* process.descriptors.closeRange(0, Infinity);
    const { isLast } = yield* process.addressSpace.leave();
    if (isLast) process.sealed.end();
    process.isZombie = true;
    for (const child of this.all.filter(({ parent }) => parent === process)) {
      child.parent = undefined;
      if (child.isZombie) this.reap(child);
      else if (child.orphanSignal !== 0) signals.send(child, createSignalFrom(process.id, child.orphanSignal));
    }
    const action = process.parent?.actionOf(SIGNAL.SIGCHLD);
    if (action === undefined || action.handler === HANDLER.IGNORE || has(action.flags, SA.NOCLDWAIT))
      this.reap(process);
    if (process.parent !== undefined) signals.send(process.parent, describeEnd(process));
  }
}

function nameOf({ givenPath }: StartedProgram): string {
  return basename(givenPath).slice(0, NAME_LENGTH);
}

/** Returns the signal that tells a parent how its child has ended. */
export function describeEnd({ id, status = 0 }: Process): SentSignal {
  const signal = status & 0x7f;
  return createSignalFrom(
    id,
    SIGNAL.SIGCHLD,
    signal === 0 ? CAUSE.CHILD_EXITED : CAUSE.CHILD_KILLED,
    signal || status >> 8,
  );
}
