/** The numbers and layouts of signals. A set of signals is a bigint whose lowest bit stands for signal 1. */

import { USER } from "./flags.ts";
import { SIGNAL } from "./numbers.ts";
import { packInts } from "./words.ts";

export { SIGNAL };
export const [FIRST_REALTIME, LAST_SIGNAL] = [32, 64];

export const HANDLER = { DEFAULT: 0, IGNORE: 1 } as const;
export const SA = {
  NOCLDWAIT: 2,
  ONSTACK: 0x800_0000,
  RESTART: 0x1000_0000,
  NODEFER: 0x4000_0000,
  RESETHAND: 0x8000_0000,
} as const;
/** The values of si_code. */
export const CAUSE = { USER: 0, KERNEL: 0x80, TIMER: -2, TKILL: -6, CHILD_EXITED: 1, CHILD_KILLED: 2 } as const;

export const SIGNAL_INFO_BYTES = 128;

export interface SignalAction {
  readonly handler: number;
  readonly flags: number;
  readonly restorer: number;
  readonly mask: bigint;
}

export interface SentSignal {
  readonly signal: number;
  /** Its siginfo_t. */
  readonly info: Buffer;
  /** The id of the process on whose behalf it is sent. Undefined for a timer, a fault or SIGIO. */
  readonly sender?: number;
}

export function setOf(...signals: number[]): bigint {
  return signals.reduce((set, signal) => set | (1n << BigInt(signal - 1)), 0n);
}

export function isIn(set: bigint, signal: number): boolean {
  return ((set >> BigInt(signal - 1)) & 1n) === 1n;
}

export const UNBLOCKABLE = setOf(SIGNAL.SIGKILL, SIGNAL.SIGSTOP);
export const IGNORED_BY_DEFAULT = setOf(SIGNAL.SIGCHLD, SIGNAL.SIGCONT, SIGNAL.SIGURG, SIGNAL.SIGWINCH);
export const STOPPING = setOf(SIGNAL.SIGSTOP, SIGNAL.SIGTSTP, SIGNAL.SIGTTIN, SIGNAL.SIGTTOU);
export const CRASHING = setOf(
  SIGNAL.SIGSEGV,
  SIGNAL.SIGBUS,
  SIGNAL.SIGILL,
  SIGNAL.SIGFPE,
  SIGNAL.SIGTRAP,
  SIGNAL.SIGABRT,
);

/** @param details the fields that depend on the cause */
export function createSignal(signal: number, cause: number, details: Buffer = Buffer.alloc(0)): SentSignal {
  return { signal, info: Buffer.concat([packInts(signal, 0, cause, 0), details], SIGNAL_INFO_BYTES) };
}

export function createSignalFrom(pid: number, signal: number, cause: number = CAUSE.USER, status = 0): SentSignal {
  return { ...createSignal(signal, cause, packInts(pid, USER, status)), sender: pid };
}

export function nameOfSignal(signal: number): string {
  return Object.entries(SIGNAL).find(([, number]) => number === signal)?.[0] ?? String(signal);
}
