import { MICROSECOND, type Duration } from "../../../host/time.ts";
import type { HeldPorts } from "../../../sim/network/held-ports.ts";
import { NamedStream } from "../../../sim/random.ts";
import type { Guest } from "../../process/thread/guest.ts";
import type { Launch, ProcessFiles } from "../../process/turns.ts";
import { fail } from "../abi/errors.ts";
import type { Description } from "../descriptors/description.ts";
import { StandardInput } from "../descriptors/standard-streams.ts";
import type { TcpSocket } from "../descriptors/tcp-socket.ts";
import { UdpPorts } from "../descriptors/udp-ports.ts";
import type { UnixSocket } from "../descriptors/unix-socket.ts";
import type { LinuxProgram } from "../linux-program.ts";
import { CallLog } from "../log/call-log.ts";
import { FailedCalls } from "../log/failed-calls.ts";
import type { ProcessMemory } from "../sealed/process-memory.ts";
import { Clocks } from "./clocks.ts";
import { Files } from "./files/files.ts";
import { RangeLocks } from "./files/range-locks.ts";
import { Futexes } from "./futexes.ts";
import { MAX_BUSY_SECONDS } from "../limits.ts";
import type { ElfLoader } from "./memory/loader.ts";
import { MappedFiles } from "./memory/mapped-files.ts";
import type { SharedMemory } from "./memory/shared-memory.ts";
import { MissingPrograms } from "./missing-programs.ts";
import { Panics } from "./panics.ts";
import type { Process, Thread } from "./process.ts";
import { Processes } from "./processes.ts";
import { Refusals } from "./refusals.ts";
import { RunningPrograms } from "./running-programs.ts";
import { Service } from "./service.ts";
import { Signals } from "./signals.ts";
import { NEVER, type Deadline, type Interruption, type Task } from "./task.ts";

/** Linux ends a sleep up to this much later. Without it, a loop of the shortest sleeps would hardly advance the time. */
const TIMER_SLACK = 50 * MICROSECOND;

/** What Linux would know about one machine, from the start of a program to its end. */
export class LinuxKernel {
  readonly guest: Guest<SharedMemory>;
  readonly launch: Launch<LinuxProgram>;
  /** The scheduler and the ports have streams of their own, so that they and a program's random numbers do not shift each other. */
  readonly random: Readonly<Record<"scheduler" | "program" | "ports", NamedStream>>;
  readonly clocks = new Clocks(this);
  readonly files: Files;
  readonly mappedFiles: MappedFiles;
  /** Defined only for `replay --syscalls`. */
  readonly log: CallLog | undefined;
  readonly failedCalls: FailedCalls;
  readonly processes = new Processes(this);
  readonly service = new Service(this);
  readonly programs = new RunningPrograms(this);
  readonly signals = new Signals(this);
  readonly futexes = new Futexes(this);
  readonly locks = new RangeLocks(this);
  readonly refusals = new Refusals(this);
  readonly missingPrograms = new MissingPrograms(this);
  readonly panics = new Panics(this);
  readonly stdin = new StandardInput(this);
  readonly heldPorts: HeldPorts | undefined;
  /** The sockets that are bound. */
  readonly tcpSockets = new Set<TcpSocket>();
  readonly udpPorts = new UdpPorts(this);
  /** By the number of their inode, or by their abstract name. */
  readonly unixSockets = new Map<number | string, UnixSocket>();
  /** The thread whose system call is being served. */
  thread!: Thread;
  private lastUnnamedInode = 0;

  constructor(guest: Guest<SharedMemory>, launch: Launch<LinuxProgram>, files: ProcessFiles) {
    const seed = (guest.ask({ kind: "random", length: 8 }) as Uint8Array).join();
    this.guest = guest;
    this.launch = launch;
    this.log = launch.logsCalls ? new CallLog(guest) : undefined;
    this.failedCalls = new FailedCalls(launch.isRecorded);
    this.random = {
      scheduler: new NamedStream(`scheduler ${seed}`),
      program: new NamedStream(`program ${seed}`),
      ports: new NamedStream(`ports ${seed}`),
    };
    this.heldPorts = guest.ask({ kind: "held-ports" }) as HeldPorts | undefined;
    this.files = new Files(this, files);
    this.mappedFiles = new MappedFiles(this);
    guest.onDatagram = (notice) => this.udpPorts.take(notice);
  }

  get process(): Process {
    return this.thread.process;
  }

  get loader(): ElfLoader {
    return this.thread.process.addressSpace.loader;
  }

  /** How long the current thread may compute without a system call. */
  get maxBusySeconds(): number {
    return this.loader.program.language?.maxBusySeconds ?? MAX_BUSY_SECONDS;
  }

  get memory(): ProcessMemory {
    return this.thread.process.sealed.memory;
  }

  find(fd: number): Description {
    return this.process.descriptors.find(fd);
  }

  /** Programs compare the inodes of two descriptors to learn whether they refer to the same pipe or socket. */
  takeUnnamedInode(): number {
    return ++this.lastUnnamedInode;
  }

  drawBytes(length: number): Uint8Array {
    return new Uint8Array(length).map(() => this.random.program.uint32());
  }

  /** Waits until a condition holds, and returns false if the deadline comes first. */
  *sleep(isOver: () => boolean, deadline: Deadline = NEVER, interruption: Interruption = "EINTR"): Task<boolean> {
    const failsAfterStop = interruption === "fails-after-stop";
    while (!isOver()) {
      if (this.signals.isDue(this.thread)) fail(failsAfterStop ? "EINTR" : interruption);
      if (deadline() <= this.guest.now) return false;
      yield { isOver, deadline: () => deadline() + TIMER_SLACK, isInterruptible: true, failsAfterStop };
      if (this.thread.wasStoppedInCall) fail("EINTR");
    }
    return true;
  }

  /** Takes the processor from the current thread for a time, which the program cannot tell from a busy machine. */
  *pause(duration: Duration): Task {
    if (duration > 0) yield { isOver: () => false, deadline: this.clocks.after(duration), isInterruptible: true };
  }
}
