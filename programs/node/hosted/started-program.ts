import { Readable } from "node:stream";
import type { Host } from "../../../host/host.ts";
import type { Duration } from "../../../host/time.ts";
import type { LocalFileSystem } from "../../../sim/fs/local-file-system.ts";
import type { NodeNetwork } from "../../../sim/network/node-network.ts";
import { beginProcess, type ProcessMachine, type SimulatedProcess } from "../../crash/node-fs/scope.ts";
import { MemoryTree } from "../../files/memory-tree.ts";
import { TEMPORARY_FOLDER } from "../../files/outside-disk.ts";
import { takeFirstProcessId } from "../../process-ids.ts";
import {
  ASSERTION_FILE,
  type ByteChannel,
  type Ending,
  type FailedCall,
  type ProcessListener,
  type ProgramArguments,
} from "../../program.ts";
import { DirectHandle } from "../net/direct-handle.ts";
import { outside } from "../process/current.ts";
import { checkFileArguments } from "../process/file-arguments.ts";
import { exitCodeOf, NodeProcess } from "../process/node-process.ts";
import type { ProcessOwner, Program } from "../process/surroundings.ts";
import { describeCrash, describeFailedCall } from "./describe-end.ts";
import { DeviceCalls, type DeviceCaller } from "./device-calls.ts";
import { HostedDisk } from "./hosted-disk.ts";
import type { HostedWorld } from "./hosted-world.ts";
import type { ProgramCode } from "./program-code.ts";

/** A program that succeeds in one of these functions of `node:fs` has gone on with its work. */
const WORK = /^(readv?|readFile|fsync|fdatasync)$/;

interface ProgramStart {
  readonly world: HostedWorld;
  readonly code: ProgramCode;
  readonly host: Host;
  readonly listener: ProcessListener;
  readonly mount: LocalFileSystem;
  readonly given: ProgramArguments;
}

/** Stands between a process and its node. It passes on what each says to the other, in order, and tells the end. */
export class StartedProgram implements ProcessOwner, DeviceCaller {
  readonly name: string;
  readonly world: HostedWorld;
  readonly program: Program;
  readonly isTest = false;
  readonly pid: number;
  readonly device: DeviceCalls;
  readonly ending: Promise<Ending>;
  process: NodeProcess | undefined;
  /** The latest failed call of `node:fs`, until the program goes on to read, to sync or to take a connection. */
  lastFailure: FailedCall | undefined;
  readsInput = false;
  private readonly start: ProgramStart;
  private readonly disk: HostedDisk;
  private readonly unfinishedLines = { stdout: "", stderr: "" };
  private input: Readable | undefined;
  private unreadInput = "";
  /** While the process waits for its synchronous calls: their time, and its jobs and outputs since the first. */
  private blocked: { duration: Duration; readonly held: (() => void)[] } | undefined;
  private resolve: (ending: Ending) => void = () => undefined;
  private reject: (error: unknown) => void = () => undefined;

  constructor(start: ProgramStart) {
    const { world, code, host, listener, mount, given } = start;
    const { mountPoint } = world.placement;
    this.start = start;
    this.name = host.name;
    this.world = world;
    this.pid = takeFirstProcessId(given.processIds ?? { used: new Set() }, host.random("process id"));
    this.program = {
      file: code.entry,
      args: given.args,
      env: { HOME: mountPoint, ...given.env },
      folders: [mountPoint],
      cwd: mountPoint,
      temporary: TEMPORARY_FOLDER,
    };
    this.ending = new Promise((resolve, reject) => ([this.resolve, this.reject] = [resolve, reject]));
    this.device = new DeviceCalls(mount, this, listener.wroteFile);
    const devices = {
      "/dev/stdout": (bytes: Uint8Array) => this.print("stdout", Buffer.from(bytes).toString()),
      "/dev/stderr": (bytes: Uint8Array) => this.print("stderr", Buffer.from(bytes).toString()),
      [ASSERTION_FILE]: (bytes: Uint8Array) => {
        const copy = Buffer.from(bytes);
        this.post(() => listener.wroteAssertions?.(copy));
      },
    };
    const memory = new MemoryTree(mount.volume, { mountPoint, given: given.files, devices, originals: code });
    listener.watchOutside?.(memory.uses);
    this.disk = new HostedDisk(memory, this.device, mountPoint, code.hostTree);
    mount.onEnd = () => {
      this.process = undefined;
      this.device.abandonCalls();
      this.disk.files.closeAll();
    };
    const process = new NodeProcess(this, host);
    this.process = process;
    process.job(() => process.runMain(() => process.loader.runMain()));
  }

  get isWaitingForDisk(): boolean {
    return this.blocked !== undefined || (this.process?.files.pending ?? 0) > 0;
  }

  get isAlive(): boolean {
    return this.process?.isAlive === true;
  }

  get isInSynchronousCall(): boolean {
    return this.process?.files.isSynchronous === true;
  }

  // What the node does

  connect(port: number): ByteChannel | undefined {
    const { process } = this;
    const server = process?.ports.get(port);
    if (process === undefined || server === undefined) return undefined;
    // A program that takes connections has got over the failures of its start.
    this.lastFailure = undefined;
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- Hosted programs run only on simulated hosts.
    const peerPort = (this.start.host.net as NodeNetwork).takeLocalPort();
    const handle = new DirectHandle(process, port, peerPort, (run) => this.post(run));
    process.job(() => server.acceptHandle(handle));
    return handle.createChannel();
  }

  addInput(text: string): void {
    this.unreadInput += text;
    if (this.input !== undefined) this.process?.job(() => this.passInput());
  }

  endInput(): void {
    const { process, input } = this;
    if (input === undefined) return;
    process?.job(() => {
      input.push(null);
      process.keepAliveFor(input, false);
    });
  }

  /** Ends the program with an error for its node. */
  stop(error: unknown): void {
    this.halt(() => this.reject(error));
  }

  // What the process does

  attachFiles(process: NodeProcess): SimulatedProcess {
    const machine: ProcessMachine = {
      owns: (path) => path.startsWith("/"),
      keepAliveFor: (reason, keeps) => process.keepAliveFor(reason, keeps),
      checkArguments(name, style, args) {
        if (args[0] === 0) process.refuse("used the descriptor 0", "which is not simulated: read from process.stdin");
        checkFileArguments(process, name, style, args);
      },
      noteResult: (name, error) => {
        if (error !== undefined) this.lastFailure = describeFailedCall(error) ?? this.lastFailure;
        else if (WORK.test(name)) this.lastFailure = undefined;
      },
      nextTurn: (target) =>
        new Promise((resolve) => {
          if (!this.disk.isOnDevice(target)) return process.background(resolve);
          process.awaitEvent(resolve, (done) => this.device.awaitTurn(process.host.random("pool"), done));
        }),
      refuse: (userAction, reason) => process.refuse(userAction, reason),
    };
    return { ...beginProcess(this.disk), cwd: this.program.cwd, machine };
  }

  openInput(process: NodeProcess): Readable {
    this.input = new Readable({
      read: () => {
        if (!this.readsInput) this.post(() => (this.readsInput = true));
      },
    });
    process.keepAliveFor(this.input, true);
    process.job(() => this.passInput());
    return this.input;
  }

  isRealModule(path: string, isBeside: boolean): boolean {
    return !this.start.given.files.has(path) && (isBeside || this.start.code.includes(path));
  }

  addJob(process: NodeProcess, run: () => void): void {
    this.world.drain.add(process, () => {
      if (this.blocked === undefined) run();
      else this.blocked.held.push(() => this.addJob(process, run));
    });
  }

  print(stream: "stdout" | "stderr", text: string): void {
    for (const piece of text.split(/(?<=\n)/)) this.post(() => this.passOutput(stream, piece));
  }

  /**
   * JavaScript cannot wait inside a call. So the call takes effect at once, and the process stands still after its job,
   * for as long as the disk needs. What it answers after the call is held back until then.
   */
  block(duration: Duration): void {
    if (this.blocked === undefined) {
      const blocked = (this.blocked = { duration: 0, held: [] });
      this.process?.keepAliveFor(blocked, true);
      this.runInNode(() => this.device.awaitDevice(blocked.duration, () => this.unblock()));
    }
    this.blocked.duration += duration;
  }

  /** Lets the process do nothing more. `end` runs in the node, after all that the process has said. */
  halt(end: () => void): void {
    this.process = undefined;
    this.unblock();
    this.post(end);
  }

  exited(_process: NodeProcess, status: number): void {
    this.end({ status, hasCrashed: status === exitCodeOf("SIGABRT") });
  }

  terminated(_process: NodeProcess, signal: NodeJS.Signals): void {
    this.end({ status: exitCodeOf(signal) });
  }

  crashed(process: NodeProcess, error: unknown, status = 1): void {
    if (!this.isAlive) return;
    const { lines, frames } = outside(() => describeCrash(process, error, this.start.code));
    this.print("stderr", `\n${lines.join("\n")}`);
    this.end({ status, frames, hasCrashed: true });
  }

  private end(ending: Ending): void {
    if (!this.isAlive) return;
    this.print("stderr", "\n");
    this.halt(() => this.resolve(ending));
  }

  private unblock(): void {
    const { blocked, process } = this;
    if (blocked === undefined) return;
    this.blocked = undefined;
    for (const resume of blocked.held) resume();
    // The job also lets a process exit that has waited for nothing else.
    process?.job(() => process.keepAliveFor(blocked, false));
  }

  /** Passes an output of the process to its node. */
  private post(run: () => void): void {
    if (this.blocked === undefined) this.runInNode(run);
    else this.blocked.held.push(() => this.runInNode(run));
  }

  /** In a job of the process, the adapter would get the globals of the program, and escape its guard. */
  private runInNode(run: () => void): void {
    this.world.drain.addOutside(() => {
      try {
        if (this.start.mount.incarnation.alive) run();
      } catch (error) {
        this.stop(error);
      }
    });
  }

  /** @param piece has no newline, except at its end */
  private passOutput(stream: "stdout" | "stderr", piece: string): void {
    const { listener } = this.start;
    if (stream === "stdout" && listener.takeText?.(piece) === true) return;
    const line = this.unfinishedLines[stream] + piece;
    const isWhole = piece.endsWith("\n");
    this.unfinishedLines[stream] = isWhole ? "" : line;
    if (isWhole && line.trim() !== "") listener[stream](line.slice(0, -1));
  }

  private passInput(): void {
    const text = this.unreadInput;
    this.unreadInput = "";
    if (text !== "") this.input?.push(text);
  }
}
