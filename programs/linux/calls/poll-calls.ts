/** The calls that wait for one of many descriptors. */

import { MICROSECOND, MILLISECOND } from "../../../host/time.ts";
import { fail } from "../abi/errors.ts";
import { BROKEN, POLL } from "../abi/flags.ts";
import { has, int, splitRecords } from "../abi/words.ts";
import { Epoll, EVENT_BYTES } from "../descriptors/epoll.ts";
import { decodeTime, encodeTime } from "../kernel/clocks.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import { limitOf, RESOURCE } from "../kernel/resource-limits.ts";
import { NEVER, type Deadline, type Interruption, type SystemCalls, type Task } from "../kernel/task.ts";
import { readSignalSet } from "./signal-calls.ts";
import { readDeadline } from "./time-calls.ts";

const EPOLL_CTL = { ADD: 1, DEL: 2, MOD: 3 } as const;
const POLLFD_BYTES = 8;
/** The events that count for each of the three sets of select. */
const SELECTED = [POLL.IN | BROKEN, POLL.OUT | POLL.ERR, POLL.PRI] as const;

export function createPollCalls(kernel: LinuxKernel): SystemCalls {
  const afterMilliseconds = (timeout: number): Deadline =>
    int(timeout) < 0 ? NEVER : kernel.clocks.after(int(timeout) * MILLISECOND);
  const setMask = (at: number): void => {
    if (at !== 0) kernel.signals.maskDuringCall(readSignalSet(kernel, at));
  };
  const createEpoll = (flags: number): number => kernel.process.descriptors.add(new Epoll(kernel), flags);
  return {
    epoll_create: (size) => (int(size) > 0 ? createEpoll(0) : fail("EINVAL")),
    epoll_create1: createEpoll,
    epoll_ctl(fd, operation, targetFd, at) {
      const [epoll, target] = [findEpoll(kernel, fd), kernel.find(targetFd)];
      if (target.isSeekable) fail("EPERM");
      if (target === epoll) fail("EINVAL");
      if (int(operation) === EPOLL_CTL.ADD) epoll.add(int(targetFd), target, kernel.memory.read(at, EVENT_BYTES));
      else if (int(operation) === EPOLL_CTL.MOD)
        epoll.change(int(targetFd), target, kernel.memory.read(at, EVENT_BYTES));
      else if (int(operation) === EPOLL_CTL.DEL) epoll.remove(int(targetFd), target);
      else fail("EINVAL");
    },
    epoll_wait: (fd, at, most, timeout) => awaitEpoll(kernel, fd, at, int(most), afterMilliseconds(timeout)),
    epoll_pwait(fd, at, most, timeout, maskAt) {
      setMask(maskAt);
      return awaitEpoll(kernel, fd, at, int(most), afterMilliseconds(timeout));
    },
    epoll_pwait2(fd, at, most, timeoutAt, maskAt) {
      setMask(maskAt);
      return awaitEpoll(kernel, fd, at, int(most), readDeadline(kernel, timeoutAt));
    },
    poll: (at, count, timeout) => poll(kernel, at, count >>> 0, afterMilliseconds(timeout)),
    ppoll(at, count, timeoutAt, maskAt) {
      setMask(maskAt);
      return withTimeout(kernel, timeoutAt, 1, (deadline) => poll(kernel, at, count >>> 0, deadline));
    },
    select: (count, reads, writes, errors, timeoutAt) =>
      withTimeout(kernel, timeoutAt, MICROSECOND, (deadline) =>
        select(kernel, int(count), [reads, writes, errors], deadline),
      ),
    pselect6(count, reads, writes, errors, timeoutAt, pairAt) {
      if (pairAt !== 0) setMask(kernel.memory.readWord(pairAt));
      return withTimeout(kernel, timeoutAt, 1, (deadline) =>
        select(kernel, int(count), [reads, writes, errors], deadline),
      );
    },
  };
}

function findEpoll(kernel: LinuxKernel, fd: number): Epoll {
  const epoll = kernel.find(fd);
  return epoll instanceof Epoll ? epoll : fail("EINVAL");
}

function* awaitEvents(
  kernel: LinuxKernel,
  isReady: () => boolean,
  deadline: Deadline,
  interruption?: Interruption,
): Task {
  kernel.refusals.noteWork();
  yield* kernel.sleep(isReady, deadline, interruption);
}

function* awaitEpoll(kernel: LinuxKernel, fd: number, at: number, most: number, deadline: Deadline): Task<number> {
  const epoll = findEpoll(kernel, fd);
  if (most <= 0) fail("EINVAL");
  yield* awaitEvents(kernel, () => epoll.events() !== 0, deadline, "fails-after-stop");
  return kernel.memory.write(at, epoll.take(most)) / EVENT_BYTES;
}

/** These calls leave the remaining time in their timeout. */
function* withTimeout(
  kernel: LinuxKernel,
  at: number,
  unit: number,
  wait: (deadline: Deadline) => Task<number>,
): Task<number> {
  const { memory, clocks } = kernel;
  if (at === 0) return yield* wait(NEVER);
  const bytes = memory.read(at, 16);
  // select also takes a million microseconds or more.
  const duration =
    unit === 1 ? decodeTime(bytes) : (bytes.readBigInt64LE(0) * 1_000_000n + bytes.readBigInt64LE(8)) * 1000n;
  const deadline = clocks.after(duration < 0n ? fail("EINVAL") : Number(duration));
  try {
    return yield* wait(deadline);
  } finally {
    memory.write(at, encodeTime(Math.max(0, deadline() - clocks.now), unit));
  }
}

function* poll(kernel: LinuxKernel, at: number, count: number, deadline: Deadline): Task<number> {
  const { process, memory } = kernel;
  if (count > limitOf(process, RESOURCE.NOFILE)) fail("EINVAL");
  const bytes = memory.read(at, POLLFD_BYTES * count);
  const entries = splitRecords(bytes, POLLFD_BYTES);
  const eventsOf = (entry: Buffer): number => {
    const fd = entry.readInt32LE(0);
    return fd < 0
      ? 0
      : (process.descriptors.get(fd)?.events() ?? POLL.NVAL) & (entry.readUInt16LE(4) | BROKEN | POLL.NVAL);
  };
  for (const entry of entries) process.descriptors.get(entry.readInt32LE(0))?.noteAwaited(entry.readUInt16LE(4));
  yield* awaitEvents(kernel, () => entries.some((entry) => eventsOf(entry) !== 0), deadline);
  for (const entry of entries) entry.writeUInt16LE(eventsOf(entry), 6);
  memory.write(at, bytes);
  return entries.filter((entry) => entry.readUInt16LE(6) !== 0).length;
}

function* select(kernel: LinuxKernel, count: number, places: readonly number[], deadline: Deadline): Task<number> {
  const { process, memory } = kernel;
  if (count < 0) fail("EINVAL");
  const length = 8 * Math.ceil(Math.min(count, limitOf(process, RESOURCE.NOFILE)) / 64);
  const sets = places.map((at, index) => {
    const bits = at === 0 ? Buffer.alloc(0) : memory.read(at, length);
    const fds = Array.from({ length: Math.min(count, 8 * bits.length) }, (_, fd) => fd).filter((fd) =>
      has(bits.readUInt8(fd >> 3), 1 << (fd & 7)),
    );
    const watched = fds.map((fd) => ({ fd, description: kernel.find(fd) }));
    for (const { description } of watched) description.noteAwaited(SELECTED[index] ?? 0);
    return {
      at,
      listReady: () => watched.filter(({ description }) => has(description.events(), SELECTED[index] ?? 0)),
    };
  });
  yield* awaitEvents(kernel, () => sets.some(({ listReady }) => listReady().length > 0), deadline);
  let total = 0;
  for (const { at, listReady } of sets) {
    const [ready, bits] = [listReady(), Buffer.alloc(length)];
    for (const { fd } of ready) bits.writeUInt8(bits.readUInt8(fd >> 3) | (1 << (fd & 7)), fd >> 3);
    memory.writeIfWanted(at, bits);
    total += ready.length;
  }
  return total;
}
