/** The messages between the simulator and shim/traps.c. Each is ten words of 64 bits. */

import { getWord, setWord } from "../abi/words.ts";

export const ORDER = { RESUME: 0, FORK: 1, PERFORM: 2, END: 3 } as const;
export const REPORT = { CALL: 0, DONE: 1, FAULT: 2, SPIN: 3, BUSY: 4, FULL: 5 } as const;
export const REPORT_BYTES = 80;

const FIRST_VALUE = 24;

/** How to reach a sealed process of the real machine. */
export interface SealedAddress {
  readonly pid: number;
  /** Its descriptors for the two pipes. */
  readonly orders: number;
  readonly reports: number;
  /** The address of its table of threads. */
  readonly threads: number;
}

export interface Report {
  readonly kind: number;
  /** The monotonic clock, which each reading has advanced. */
  readonly now: number;
  /** The address of the thread's next instruction. */
  readonly ip: number;
  /** The number of a call, the result of an order, or the signal of a fault. */
  readonly subject: number;
  readonly args: readonly number[];
}

export interface Clocks {
  readonly now: number;
  readonly wallOffset: bigint;
}

export function encodeOrder(into: Buffer, kind: number, values: readonly number[], clocks?: Clocks): void {
  setWord(into, 0, kind);
  setWord(into, 8, clocks?.now ?? 0);
  into.writeBigInt64LE(clocks?.wallOffset ?? 0n, 16);
  for (let index = 0; index < 7; index++) setWord(into, FIRST_VALUE + 8 * index, values[index] ?? 0);
}

export function decodeReport(bytes: Buffer): Report {
  const args: number[] = [];
  for (let at = FIRST_VALUE + 8; at < REPORT_BYTES; at += 8) args.push(getWord(bytes, at));
  return {
    kind: getWord(bytes, 0),
    now: getWord(bytes, 8),
    ip: getWord(bytes, 16),
    subject: getWord(bytes, FIRST_VALUE),
    args,
  };
}

/** Reads the report that announces a new process. */
export function decodeAddress({ subject: pid, args: [orders = 0, reports = 0, threads = 0] }: Report): SealedAddress {
  return { pid, orders, reports, threads };
}
