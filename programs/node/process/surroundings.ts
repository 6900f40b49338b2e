/**
 * What a process needs of the machine and the run around it. `simulate` implements this in world.ts and
 * simulated-node.ts, and the run of a plan in hosted/.
 */
import type { Readable } from "node:stream";
import type { Listener } from "../../../host/network.ts";
import type { SimulatedConnection } from "../../../sim/network/connection.ts";
import type { SimulatedProcess } from "../../crash/node-fs/scope.ts";
import type { JobDrain } from "./drain.ts";
import type { NodeProcess } from "./node-process.ts";
import type { NotSimulatedError } from "./refusal.ts";
import type { Timeout } from "./timers.ts";

/** What a process is started with. Paths are absolute. */
export interface Program {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly folders: readonly string[];
  readonly cwd: string;
  /** What `os.tmpdir()` returns. Default: the folder of the real machine. */
  readonly temporary?: string;
}

/** The node that has started a process, and that learns of its end. */
export interface ProcessOwner {
  readonly name: string;
  readonly world: ProcessWorld;
  readonly program: Program;
  /** Undefined while the program is not running. */
  readonly process: NodeProcess | undefined;
  /** Whether it runs the function of a test. */
  readonly isTest: boolean;
  /** The id of its process. Default: it counts the starts of the node. */
  readonly pid?: number;
  /** Returns the state of `node:fs` for a process that starts. */
  attachFiles(process: NodeProcess): SimulatedProcess;
  openInput(process: NodeProcess): Readable;
  /** Runs code of the program as soon as the process can. */
  addJob(process: NodeProcess, run: () => void): void;
  /**
   * Whether a module is loaded from the real disk, and not from the files that the process sees. Default: all are.
   *
   * @param isBeside whether a module of the real disk names it by a relative path
   */
  isRealModule?(path: string, isBeside: boolean): boolean;
  exited(process: NodeProcess, code: number): void;
  crashed(process: NodeProcess, error: unknown, code?: number): void;
  terminated(process: NodeProcess, signal: NodeJS.Signals): void;
}

/** What the processes of one run share. */
export interface ProcessWorld {
  readonly drain: JobDrain;
  readonly journal: ProcessJournal;
  readonly traffic: ProcessTraffic;
  /** The machines that programs can reach. */
  readonly hosts: readonly string[];
  /** The file that replaces a specifier, or false to hide its module. */
  readonly modules: ReadonlyMap<string, string | false>;
  /** Whether the run records details for explaining a failure. Recording must not change the run. */
  readonly isWatched: boolean;
  readonly isOver: boolean;
  /** What to do about the real things that the current job has started. */
  readonly afterJob: (() => void)[];
  /** What to do after the run, so that Node lets go of its objects. */
  readonly cleanUps: (() => void)[];
  /** Set once the function of a test has returned. */
  readonly lateWork?: { threw(error: unknown): void; admits(timeout: Timeout): boolean } | undefined;
  /** Returns the IP address of a machine. */
  addressOf(host: string): string;
  /** Called when a program has begun to listen on an IP address. */
  listened(listener: Listener, address: string): void;
  /** Whether a port must refuse other machines although the network would let them connect. */
  isHidden(host: string, port: number): boolean;
  /** Ends the run, because a program has done something that is not simulated. */
  refused(error: NotSimulatedError): void;
  /** Like {@link refused}, for code that runs outside the simulation. */
  escaped(error: NotSimulatedError): void;
}

export interface ProcessJournal {
  /** Takes what a program prints. @param fd 1 for the standard output, and 2 for the standard error */
  output(process: NodeProcess, text: string, fd: number): void;
  /** Takes something that the simulation says about a machine. */
  note(host: string, text: string): void;
  /** Like {@link note}, for what may differ between two runs of a seed. */
  show(kind: "note", host: string, text: string): void;
}

export interface ProcessTraffic {
  /** Called before a program writes. @returns false if its process has ended, which may have happened just now */
  mayWrite(process: NodeProcess): boolean;
  /** Returns the length of the first piece of a write to another machine; 0 if the write arrives whole. */
  chooseSplit(process: NodeProcess, length: number): number;
  /** Called after a program has handed bytes to a connection. */
  wrote(process: NodeProcess, connection: SimulatedConnection, bytes: Buffer): void;
  /** Called before a program gets bytes. */
  read(process: NodeProcess, connection: SimulatedConnection, bytes: Uint8Array): void;
}

/** Deals with the real things that the current job has started. */
export function endJob({ afterJob }: ProcessWorld): void {
  for (const action of afterJob.splice(0)) action();
}
