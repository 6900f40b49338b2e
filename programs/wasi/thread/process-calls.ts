/** The calls of WASI for arguments, variables, clocks, waiting, random numbers and the end of the program. */

import { CallError, FIRST_SOCKET, STDIN } from "../../process/calls.ts";
import type { Launch } from "../../process/turns.ts";
import { ERRNO } from "../abi.ts";
import type { Memory } from "./memory.ts";
import type { Guest, WasiCalls } from "./wasi-calls.ts";

const CLOCK = { WALL: 0, LAST: 3 } as const;
const EVENT = { CLOCK: 0, READ: 1 } as const;
const [SUBSCRIPTION_BYTES, EVENT_BYTES] = [48, 32];

/** The monotonic clock starts at one day, because Rust panics if subtracting a duration gives a time below zero. */
const UPTIME = 86_400_000_000_000n;
/** The nanoseconds that reading a clock takes. Programs rely on two readings being different. */
const READING_TIME = 100;

export function createProcessCalls(guest: Guest, { args, env }: Launch): WasiCalls {
  const { memory } = guest;
  return {
    ...createListCalls(memory, "args", args),
    ...createListCalls(memory, "environ", env),
    clock_res_get(clock: number, result: number) {
      offsetOf(guest, clock);
      memory.set64(result, 1);
    },
    clock_time_get(clock: number, _precision: bigint, result: number) {
      guest.countPoll();
      guest.now += READING_TIME;
      memory.set64(result, BigInt(guest.now) + offsetOf(guest, clock));
    },
    poll_oneoff(subscriptions: number, events: number, count: number, result: number) {
      if (count === 0) throw new CallError("EINVAL");
      memory.set32(result, poll(guest, memory.bytes(subscriptions, count * SUBSCRIPTION_BYTES), events));
    },
    proc_exit: (status: number) => void guest.ask({ kind: "ended", status }),
    random_get(at: number, length: number) {
      memory.bytes(at, length).set(guest.ask({ kind: "random", length }) as Uint8Array);
    },
    sched_yield() {
      guest.countPoll();
    },
  };
}

function createListCalls(memory: Memory, name: string, list: readonly string[]): WasiCalls {
  const texts = list.map((text) => Buffer.from(`${text}\0`));
  return {
    [`${name}_sizes_get`](count: number, size: number) {
      memory.set32(count, texts.length);
      memory.set32(size, Buffer.concat(texts).length);
    },
    [`${name}_get`](pointers: number, start: number) {
      let at = start;
      for (const [index, text] of texts.entries()) {
        memory.set32(pointers + 4 * index, at);
        at += text.copy(memory.bytes(at, text.length));
      }
    },
  };
}

/** Returns how far a clock is ahead of `guest.now`. The clocks of CPU time follow the monotonic one. */
function offsetOf(guest: Guest, clock: number): bigint {
  if (clock < 0 || clock > CLOCK.LAST) throw new CallError("EINVAL");
  return clock === CLOCK.WALL ? guest.wallOffset : UPTIME;
}

/** Returns the error number that a poll reports for a descriptor, or 0 if the descriptor is open. */
function checkDescriptor(guest: Guest, fd: number): number {
  return guest.ask({ kind: "file", method: "isOpen", args: [fd] }) === true ? 0 : ERRNO.EBADF;
}

interface PollSubscription {
  /** Where it begins in the list. */
  readonly at: number;
  readonly type: number;
  /** A clock or a descriptor. */
  readonly subject: number;
  /** When it is ready; Infinity if that depends on input, a socket or a disk call. */
  readonly due: number;
  readonly error: number;
}

function readSubscription(guest: Guest, list: Buffer, at: number): PollSubscription {
  const type = list.readUInt8(at + 8);
  const subject = list.readUInt32LE(at + 16);
  if (type === EVENT.CLOCK) {
    const time = list.readBigUInt64LE(at + 24);
    const isAbsolute = (list.readUInt8(at + 40) & 1) === 1;
    const due = isAbsolute ? Number(time - offsetOf(guest, subject)) : guest.now + Number(time);
    return { at, type, subject, due, error: 0 };
  }
  const isInput = type === EVENT.READ && subject === STDIN;
  if (isInput) guest.noteInputWanted();
  if (subject >= FIRST_SOCKET || isInput) return { at, type, subject, due: Infinity, error: 0 };
  // Files and the two outputs are always ready.
  return { at, type, subject, due: 0, error: checkDescriptor(guest, subject) };
}

/** Waits until one of the subscriptions is ready, writes an event for each that is, and returns their number. */
function poll(guest: Guest, list: Buffer, events: number): number {
  const subscriptions: PollSubscription[] = [];
  for (let at = 0; at < list.length; at += SUBSCRIPTION_BYTES) subscriptions.push(readSubscription(guest, list, at));
  const isReady = ({ type, subject, due }: PollSubscription): boolean => {
    if (due !== Infinity) return due <= guest.now;
    return subject === STDIN ? guest.isInputReady : guest.isReady(subject, type === EVENT.READ);
  };
  const until = subscriptions.reduce((first, { due }) => Math.min(first, due), Infinity);
  const forInput = subscriptions.some(({ due }) => due === Infinity);
  guest.countPoll();
  let ready = subscriptions.filter(isReady);
  while (ready.length === 0) {
    guest.wait(until, forInput);
    ready = subscriptions.filter(isReady);
  }
  // A program may use one buffer for both lists, so read all ids before writing any event.
  const ids = ready.map(({ at }) => list.readBigUInt64LE(at));
  for (const [index, { type, subject, error }] of ready.entries()) {
    const event = guest.memory.bytes(events + index * EVENT_BYTES, EVENT_BYTES).fill(0);
    event.writeBigUInt64LE(ids[index] as bigint, 0);
    event.writeUInt16LE(error, 8);
    event.writeUInt8(type, 10);
    if (type === EVENT.READ && subject === STDIN) event.writeUInt32LE(guest.input.length, 16);
  }
  return ready.length;
}
