/**
 * What the simulator and a program's thread say to each other. They take turns: one sleeps while the other runs, so the
 * scheduling of real threads cannot change a run.
 */

import type { MessagePort } from "node:worker_threads";
import type { ERRNO } from "./abi.ts";
import type { OpenFiles } from "./open-files.ts";
import type { CompiledModule } from "./webassembly.ts";

export const TURN = { SIMULATOR: 0, PROGRAM: 1 } as const;

export interface ThreadData {
  readonly port: MessagePort;
  /** Shared memory whose only element is a {@link TURN}. */
  readonly turn: Int32Array;
}

export type Call =
  /** Sleeps until the monotonic clock shows `until`, or with `forInput` until there is input. */
  | { readonly kind: "wait"; readonly until: number; readonly forInput: boolean }
  | { readonly kind: "random"; readonly length: number }
  | { readonly kind: "file"; readonly method: keyof OpenFiles; readonly args: readonly unknown[] }
  | { readonly kind: "ended"; readonly status?: number; readonly trap?: string; readonly stack?: string }
  | { readonly kind: "stopped"; readonly reason: string };

/** A call, and what the program has printed since its previous one. */
export interface Request {
  readonly call: Call;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Command {
  readonly module: CompiledModule;
  readonly args: readonly string[];
  /** Each has the form NAME=VALUE. */
  readonly env: readonly string[];
  readonly mountPoint: string;
}

export interface Result {
  readonly value?: unknown;
  readonly error?: keyof typeof ERRNO;
  /** Abandons the program that made the call, and starts this one. */
  readonly start?: Command;
}

/** The result of a call, with the clocks of the host and the input that has arrived since the previous reply. */
export interface Reply extends Result {
  readonly monotonic: number;
  readonly wall: number;
  readonly stdin: string;
}
