/**
 * What the simulator and a program's runner say to each other. They take turns: one waits while the other runs, so the
 * scheduling of real threads cannot change a run.
 */

import type { MessagePort } from "node:worker_threads";
import type { SystemCallEntry } from "../../host/system-call-log.ts";
import type { PacketMarks } from "../../sim/network/datagram-socket.ts";
import type {
  Ending,
  HandlerPanic,
  Placement,
  ProcessPrograms,
  ProgramProcess,
  ProgramStopped,
  StopSignalName,
} from "../program.ts";
import type { ErrorCode } from "./calls.ts";
import type { FileTree } from "./file-tree.ts";
import type { OpenFiles } from "./open-files.ts";
import type { ProcessIds } from "../process-ids.ts";

export const TURN = { SIMULATOR: 0, PROGRAM: 1 } as const;

export interface ThreadData {
  readonly port: MessagePort;
  /** Shared memory whose only element is a {@link TURN}. */
  readonly turn: Int32Array;
}

/** A runner on the simulator's thread can look at these directly. Whatever takes time is a {@link FileCall}. */
export interface ProcessFiles {
  readonly tree: FileTree;
  readonly opened: Pick<OpenFiles, "entryOf" | "handleOf">;
}

export interface FileCall {
  readonly kind: "file";
  readonly method: keyof OpenFiles;
  readonly args: readonly unknown[];
}

export type Call =
  /** Sleeps until the monotonic clock shows `until`, or with `forInput` until there is input or a notice. */
  | { readonly kind: "wait"; readonly until: number; readonly forInput: boolean }
  | { readonly kind: "random"; readonly length: number }
  | { readonly kind: "process-id" }
  /** Only passes on what has been printed and ordered. */
  | { readonly kind: "flush" }
  | FileCall
  /** A runner that has checked the other listeners of the port itself sets `isShared`. */
  | { readonly kind: "listen" | "connect"; readonly ip: string; readonly port: number; readonly isShared?: boolean }
  /** Returns the machine's `HeldPorts`, if the run has them. They cannot travel to another thread. */
  | { readonly kind: "held-ports" }
  | ({ readonly kind: "recovered" } & HandlerPanic)
  | ({ readonly kind: "ended" } & Ending)
  | ({ readonly kind: "stopped"; readonly reason: string } & Partial<Pick<ProgramStopped, "frames" | "refusal">>);

/**
 * After this many bytes of a socket, the program waits for the notice "room", and the simulator for the order "drained".
 * That carries TCP's backpressure from one to the other.
 */
export const SOCKET_WINDOW = 1 << 16;

export type SocketOption = "keepAlive" | "idle" | "interval" | "count" | "linger" | "userTimeout";

export type SocketOrder = { readonly fd: number } & (
  | { readonly kind: "send"; readonly bytes: Uint8Array }
  | { readonly kind: "drained" }
  | { readonly kind: "shutdown" }
  | { readonly kind: "option"; readonly name: SocketOption; readonly value: number }
  | { readonly kind: "close"; readonly hasUnread: boolean }
);

/** A datagram between a port of the program and a port of another node. */
interface Datagram {
  readonly port: number;
  readonly peer: { readonly ip: string; readonly port: number };
  readonly bytes: Uint8Array;
  readonly marks: PacketMarks;
}

export type DatagramOrder =
  | { readonly kind: "udp-open"; readonly port: number }
  | { readonly kind: "udp-close"; readonly port: number }
  | (Datagram & { readonly kind: "udp-send"; readonly node: string; readonly wantsErrors: boolean });

export type DatagramNotice =
  | (Datagram & { readonly kind: "udp-data" })
  | (Pick<Datagram, "port" | "peer"> & { readonly kind: "udp-refused" });

/** What a program asks for without waiting. Orders travel with the next call, because a change of turn is costly. */
export type Order =
  | SocketOrder
  | DatagramOrder
  | (FileCall & { readonly ticket: number; readonly delay: number })
  | { readonly kind: "logged"; readonly entry: SystemCallEntry }
  /** Stores into a mapping have reached the cache of the disk, or have found the disk full. */
  | { readonly kind: "stored" | "store-failed" }
  /** The program has for the first time read its standard input, or waited for it. */
  | { readonly kind: "reads-input" }
  | { readonly kind: "refused"; readonly feature: string }
  | { readonly kind: "assertions"; readonly bytes: Uint8Array };

export type SocketNotice = { readonly fd: number } & (
  | { readonly kind: "accepted"; readonly accepted: number; readonly local: string; readonly peer: string }
  | { readonly kind: "connected"; readonly local: string; readonly peer: string }
  | { readonly kind: "data"; readonly bytes: Uint8Array; readonly isFull: boolean }
  | { readonly kind: "room" }
  /** `isGone` says that a peer on the same machine has closed its socket, and so resets the connection within the next write. */
  | { readonly kind: "end"; readonly isGone?: boolean }
  | { readonly kind: "broken"; readonly error: ErrorCode }
);

/** What has happened to a program, its sockets, ordered calls and mapped memory. Notices travel with the next reply. */
export type Notice =
  | SocketNotice
  | DatagramNotice
  | { readonly kind: "signal"; readonly name: StopSignalName }
  | { readonly kind: "input-ended" }
  | { readonly kind: "done"; readonly ticket: number; readonly result: Result }
  | { readonly kind: "copy"; readonly address: number; readonly bytes: Uint8Array }
  | { readonly kind: "clear"; readonly address: number; readonly length: number };

/** A call, and what the program has ordered and printed since its previous one. */
export interface Request {
  readonly call: Call;
  readonly orders: readonly Order[];
  readonly stdout: string;
  readonly stderr: string;
}

/** A program, and the machine on which it runs. */
export interface Launch<Code = object> {
  /** The program in the form that its front end has given it. */
  readonly module: Code;
  readonly args: readonly string[];
  /** Each has the form NAME=VALUE. */
  readonly env: readonly string[];
  readonly mount: Placement["mount"];
  readonly mountPoint: string;
  /** The names that the program can resolve. The first has the address 10.0.0.1. */
  readonly hosts: readonly string[];
  readonly hostName: string;
  readonly serverPort?: number | undefined;
  /** See `ProgramArguments`. A runner on another thread gets only a copy, so it must ask for a "process-id". */
  readonly processIds: ProcessIds;
  readonly isRecorded: boolean;
  readonly logsCalls: boolean;
}

export interface Result {
  readonly value?: unknown;
  readonly error?: ErrorCode;
  /** Abandons the program that made the call, and starts this one. */
  readonly start?: Launch;
}

/** The result of a call, with the clocks of the host and the input that has arrived since the previous reply. */
export interface Reply extends Result {
  readonly monotonic: number;
  readonly wall: number;
  readonly stdin: string;
  readonly notices: readonly Notice[];
}

/** Gives the turn to the simulator, and returns its reply. */
export type Exchange = (request: Request) => Reply;

/** Runs the program of one node, on a thread of its own or on the simulator's. */
export interface Runner extends Pick<ProgramProcess, "listFailedCalls" | "listWaits"> {
  /** Those of the latest start. */
  readonly programs?: ProcessPrograms | undefined;
  /**
   * Lets the program run, and returns its next request.
   *
   * @param answer may be used instead for the requests that take no simulated time
   * @throws ProgramStopped
   */
  resume(module: object, reply: Reply, answer: Exchange, files: ProcessFiles): Request;
  /** Called after the run. */
  release(): void | Promise<void>;
}
