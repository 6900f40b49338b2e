/** The descriptors through which a program waits for events, timers and signals. */

import { fail } from "../abi/errors.ts";
import { O, READABLE, WRITABLE } from "../abi/flags.ts";
import { CAUSE, SIGNAL, SIGNAL_INFO_BYTES, type SentSignal } from "../abi/signals.ts";
import { has, packWords } from "../abi/words.ts";
import { Timer } from "../kernel/clocks.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { Thread } from "../kernel/process.ts";
import { NEVER, type Task } from "../kernel/task.ts";
import { Description } from "./description.ts";

const EFD_SEMAPHORE = 1;
const LARGEST_COUNT = 2n ** 64n - 2n;

/** See eventfd(2). */
export class EventCounter extends Description {
  private readonly isSemaphore: boolean;
  private count: bigint;

  constructor(kernel: LinuxKernel, count: number, flags: number) {
    super(kernel, O.RDWR | (flags & O.NONBLOCK));
    this.isSemaphore = has(flags, EFD_SEMAPHORE);
    this.count = BigInt(count);
  }

  override events(): number {
    return (this.count > 0n ? READABLE : 0) | (this.count < LARGEST_COUNT ? WRITABLE : 0);
  }

  override *read(length: number): Task<Uint8Array> {
    if (length < 8) fail("EINVAL");
    yield* this.block(READABLE);
    const taken = this.isSemaphore ? 1n : this.count;
    this.count -= taken;
    this.wake(WRITABLE);
    return packWords(taken);
  }

  override *write(bytes: Buffer): Task<number> {
    if (bytes.length < 8 || bytes.readBigUInt64LE() > LARGEST_COUNT) fail("EINVAL");
    const added = bytes.readBigUInt64LE();
    const fits = (): boolean => this.count + added <= LARGEST_COUNT;
    if (!fits() && has(this.flags, O.NONBLOCK)) fail("EAGAIN");
    yield* this.kernel.sleep(fits, NEVER, "ERESTART");
    this.add(added);
    return 8;
  }

  add(count: bigint): void {
    this.count += count;
    this.wake(READABLE);
  }
}

/** See timerfd_create(2). */
export class TimerCounter extends Description {
  readonly clock: number;
  readonly timer: Timer;
  expirations = 0;

  constructor(kernel: LinuxKernel, clock: number, flags: number) {
    super(kernel, O.RDWR | (flags & O.NONBLOCK));
    this.clock = clock;
    this.timer = new Timer(kernel.clocks, (count) => {
      this.expirations += count;
      this.wake(READABLE);
    });
  }

  override events(): number {
    return this.expirations > 0 ? READABLE : 0;
  }

  override *read(length: number): Task<Uint8Array> {
    if (length < 8) fail("EINVAL");
    yield* this.block(READABLE);
    const bytes = packWords(this.expirations);
    this.expirations = 0;
    return bytes;
  }

  protected override *close(): Task {
    this.timer.set(NEVER);
  }
}

/** See signalfd(2). It is ready for the thread that has made or read it last, because readiness is asked for at any time. */
export class SignalReader extends Description {
  mask = 0n;
  private thread: Thread;

  constructor(kernel: LinuxKernel, flags: number) {
    super(kernel, O.RDWR | (flags & O.NONBLOCK));
    this.thread = kernel.thread;
    kernel.signals.readers.add(this);
  }

  override events(): number {
    return (this.kernel.signals.pendingFor(this.thread) & this.mask) === 0n ? 0 : READABLE;
  }

  override *read(length: number): Task<Uint8Array> {
    const { signals, thread } = this.kernel;
    if (length < SIGNAL_INFO_BYTES) fail("EINVAL");
    this.thread = thread;
    yield* this.block(READABLE);
    const records: Buffer[] = [];
    while (records.length < Math.floor(length / SIGNAL_INFO_BYTES)) {
      const sent = signals.take(thread, this.mask);
      if (sent === undefined) break;
      records.push(encodeRecord(sent));
    }
    return Buffer.concat(records);
  }

  protected override *close(): Task {
    this.kernel.signals.readers.delete(this);
  }
}

/** Turns a siginfo_t into a struct signalfd_siginfo, which has the same fields in other places. */
function encodeRecord({ signal, info }: SentSignal): Buffer {
  const record = Buffer.concat([info.subarray(0, 12)], SIGNAL_INFO_BYTES);
  const isTimer = info.readInt32LE(8) === CAUSE.TIMER;
  if (isTimer) {
    info.copy(record, 24, 16, 20);
    info.copy(record, 32, 20, 24);
  } else info.copy(record, 12, 16, 24);
  if (signal === SIGNAL.SIGCHLD) info.copy(record, 40, 24, 28);
  else for (const at of [44, 48]) info.copy(record, at, 24, 32);
  return record;
}
