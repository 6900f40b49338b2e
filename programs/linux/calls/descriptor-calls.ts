/** The calls that make, copy, control and close descriptors. */

import { fail, stopAtGap } from "../abi/errors.ts";
import { O } from "../abi/flags.ts";
import { has, int } from "../abi/words.ts";
import { AssertionFile } from "../descriptors/assertion-file.ts";
import { EventCounter } from "../descriptors/counters.ts";
import type { Description } from "../descriptors/description.ts";
import { Pipe, PIPE_CAPACITY } from "../descriptors/pipe.ts";
import { answerSocketRequest } from "../descriptors/network-interfaces.ts";
import { Socket } from "../descriptors/socket.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { SystemCalls, Task } from "../kernel/task.ts";
import { controlLock, LOCK_COMMANDS } from "./lock-calls.ts";

// prettier-ignore
const F = {
  DUPFD: 0, GETFD: 1, SETFD: 2, GETFL: 3, SETFL: 4, SETOWN: 8, GETOWN: 9, DUPFD_CLOEXEC: 1030, SETPIPE_SZ: 1031,
  GETPIPE_SZ: 1032, GET_SEALS: 1034, SET_FILE_RW_HINT: 1038,
} as const;
/** The commands that work on a descriptor with O_PATH. */
const PATH_COMMANDS: readonly number[] = [F.DUPFD, F.DUPFD_CLOEXEC, F.GETFD, F.SETFD, F.GETFL];
const IOCTL = {
  FIONREAD: 0x541b,
  FIONBIO: 0x5421,
  FIONCLEX: 0x5450,
  FIOCLEX: 0x5451,
  FIOASYNC: 0x5452,
  TIOCOUTQ: 0x5411,
  TIOCGWINSZ: 0x5413,
} as const;
const SOCKET_REQUESTS = 0x89;
const CHANGEABLE = O.APPEND | O.NONBLOCK | O.ASYNC | O.DIRECT;
const CLOSE_RANGE_CLOEXEC = 4;

export function createDescriptorCalls(kernel: LinuxKernel): SystemCalls {
  const pipe2 = (at: number, flags: number): void => {
    if (has(flags, O.DIRECT)) stopAtGap("made a pipe for packets");
    kernel.memory.writeInts(
      at,
      ...Pipe.create(kernel, flags & O.NONBLOCK).map((end) => kernel.process.descriptors.add(end, flags)),
    );
  };
  const eventfd2 = (count: number, flags: number): number =>
    kernel.process.descriptors.add(new EventCounter(kernel, count >>> 0, flags), flags);
  function* copyTo(from: number, to: number, flags: number): Task<number> {
    const description = kernel.process.descriptors.findAny(from);
    if (int(from) !== int(to)) yield* kernel.process.descriptors.replace(int(to), description, flags);
    return int(to);
  }
  return {
    pipe2,
    pipe: (at) => pipe2(at, 0),
    eventfd2,
    eventfd: (count) => eventfd2(count, 0),
    dup: (fd) => kernel.process.descriptors.add(kernel.process.descriptors.findAny(fd)),
    dup2: (from, to) => copyTo(from, to, 0),
    dup3: (from, to, flags) => (int(from) === int(to) ? fail("EINVAL") : copyTo(from, to, flags)),
    close: (fd) => kernel.process.descriptors.close(fd),
    *close_range(first, last, flags) {
      const { descriptors } = kernel.process;
      if (!has(flags, CLOSE_RANGE_CLOEXEC)) return yield* descriptors.closeRange(first >>> 0, last >>> 0);
      for (const fd of descriptors.numbers) if (fd >= first >>> 0 && fd <= last >>> 0) descriptors.closedOnExec.add(fd);
    },
    fcntl: (fd, command, value) => control(kernel, int(fd), int(command), value),
    ioctl: (fd, request, at) => controlDevice(kernel, int(fd), request >>> 0, at),
  };
}

function control(kernel: LinuxKernel, fd: number, command: number, value: number): number | void | Task {
  const { descriptors } = kernel.process;
  const description = PATH_COMMANDS.includes(command) ? descriptors.findAny(fd) : descriptors.find(fd);
  switch (command) {
    case F.DUPFD:
    case F.DUPFD_CLOEXEC:
      return int(value) < 0
        ? fail("EINVAL")
        : descriptors.add(description, command === F.DUPFD ? 0 : O.CLOEXEC, int(value));
    case F.GETFD:
      return Number(descriptors.closedOnExec.has(fd));
    case F.SETFD:
      return setCloseOnExec(kernel, fd, has(value, 1));
    case F.GETFL:
      return description.flags;
    case F.SETFL:
      return description.setFlags((description.flags & ~CHANGEABLE) | (value & CHANGEABLE));
    case F.SETOWN:
      description.owner =
        int(value) === 0 ? undefined : (kernel.processes.all.find(({ id }) => id === int(value)) ?? fail("ESRCH"));
      return 0;
    case F.GETOWN:
      return description.owner?.id ?? 0;
    case F.GETPIPE_SZ:
    case F.SETPIPE_SZ:
      if (!(description instanceof Pipe)) fail("EBADF");
      return command === F.SETPIPE_SZ && int(value) > PIPE_CAPACITY ? fail("EPERM") : PIPE_CAPACITY;
    default:
      if (LOCK_COMMANDS.includes(command)) return controlLock(kernel, description, command, value);
      // Seals are only for memfd_create, and Linux before 4.13 knows no hints about the lifetime of data.
      return command >= F.GET_SEALS && command <= F.SET_FILE_RW_HINT
        ? fail("EINVAL")
        : stopAtGap(`called fcntl with command ${command}`);
  }
}

function* controlDevice(kernel: LinuxKernel, fd: number, request: number, at: number): Task {
  const description = kernel.find(fd);
  if (request === IOCTL.FIONBIO) yield* setFlag(description, O.NONBLOCK, kernel.memory.readInt(at) !== 0);
  else if (request === IOCTL.FIOASYNC) yield* setFlag(description, O.ASYNC, kernel.memory.readInt(at) !== 0);
  else if (request === IOCTL.FIOCLEX || request === IOCTL.FIONCLEX)
    setCloseOnExec(kernel, fd, request === IOCTL.FIOCLEX);
  else if (request === IOCTL.FIONREAD) {
    const count = yield* description.countUnread();
    kernel.memory.writeInts(at, count);
  } else if (description instanceof Socket && (request >> 8 === SOCKET_REQUESTS || request === IOCTL.TIOCOUTQ))
    answerSocketRequest(kernel, request, at);
  // musl knows a terminal by the answer to this request.
  else if (description instanceof AssertionFile && request === IOCTL.TIOCGWINSZ) kernel.memory.writeInts(at, 0, 0);
  // Nothing else is a terminal or a block device, and a file system need not know any request.
  else fail("ENOTTY");
}

function setFlag(description: Description, flag: number, isSet: boolean): Task {
  return description.setFlags(isSet ? description.flags | flag : description.flags & ~flag);
}

function setCloseOnExec({ process }: LinuxKernel, fd: number, isSet: boolean): void {
  if (isSet) process.descriptors.closedOnExec.add(fd);
  else process.descriptors.closedOnExec.delete(fd);
}
