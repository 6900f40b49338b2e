/** The calls for sockets. They only translate; the classes in ../descriptors/ do the work. */

import { fail, refuse, stopAtGap } from "../abi/errors.ts";
import { MSG, O } from "../abi/flags.ts";
import { FAMILY, SOCKET_TYPE } from "../abi/socket-address.ts";
import { getWord, has, int, packInts, packWords, splitRecords } from "../abi/words.ts";
import { releaseAll } from "../descriptors/channel.ts";
import type { Description, Transfer } from "../descriptors/description.ts";
import { NetlinkSocket } from "../descriptors/netlink-socket.ts";
import { getOption, setOption } from "../descriptors/socket-options.ts";
import { Socket } from "../descriptors/socket.ts";
import { TcpSocket } from "../descriptors/tcp-socket.ts";
import { UdpSocket } from "../descriptors/udp-socket.ts";
import { UnixSocket } from "../descriptors/unix-socket.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { SystemCalls, Task } from "../kernel/task.ts";
import { readInto, readVectors, writeFrom, type Vector } from "./transfer-calls.ts";

const TYPE_BITS = 15;
const IPV6_FAMILY = 10;
const PROTOCOL = { ROUTE: 0, TCP: 6, UDP: 17 } as const;
const SHUT = { READ: 0, WRITE: 1, BOTH: 2 } as const;
const LONGEST_ADDRESS = 128;
const LONGEST_OPTION = 1024;
/** The offsets in a struct msghdr, and in the struct mmsghdr that begins with one. */
const HEADER = { nameLength: 8, controlLength: 40, flags: 48, sent: 56 } as const;
/** A control message with descriptors begins with its length, SOL_SOCKET and SCM_RIGHTS. */
const RIGHTS = { headBytes: 16, kind: packInts(1, 1) } as const;

export function createSocketCalls(kernel: LinuxKernel): SystemCalls {
  const find = (fd: number): Socket => findSocket(kernel, fd);
  function* accept4(fd: number, at: number, lengthAt: number, flags: number): Task<number> {
    const socket = yield* find(fd).accept(flags & O.NONBLOCK);
    writeSized(kernel, socket.peerAddress, at, lengthAt);
    return kernel.process.descriptors.add(socket, flags);
  }
  return {
    ...createMessageCalls(kernel),
    socket: (family, type, protocol) =>
      kernel.process.descriptors.add(createSocket(kernel, int(family), int(type), int(protocol)), type),
    socketpair(family, type, _protocol, at) {
      if (int(family) !== FAMILY.UNIX) fail("EOPNOTSUPP");
      const pair = UnixSocket.createPair(kernel, checkUnixType(type), type);
      kernel.memory.writeInts(at, ...pair.map((socket) => kernel.process.descriptors.add(socket, type)));
    },
    bind: (fd, at, length) => find(fd).bind(readAddress(kernel, at, length)),
    connect: (fd, at, length) => find(fd).connect(readAddress(kernel, at, length)),
    listen: (fd) => find(fd).listen(),
    accept4,
    accept: (fd, at, lengthAt) => accept4(fd, at, lengthAt, 0),
    shutdown: (fd, how) =>
      how >>> 0 > SHUT.BOTH ? fail("EINVAL") : find(fd).shutdown(int(how) !== SHUT.WRITE, int(how) !== SHUT.READ),
    getsockname: (fd, at, lengthAt) => writeSized(kernel, find(fd).localAddress, at, lengthAt),
    getpeername: (fd, at, lengthAt) =>
      find(fd).isConnected ? writeSized(kernel, find(fd).peerAddress, at, lengthAt) : fail("ENOTCONN"),
    setsockopt: (fd, level, name, at, length) =>
      setOption(find(fd), int(level), int(name), kernel.memory.read(at, Math.min(length >>> 0, LONGEST_OPTION))),
    getsockopt(fd, level, name, at, lengthAt) {
      const socket = find(fd);
      const value = getOption(
        socket,
        int(level),
        int(name),
        socket instanceof UnixSocket ? (socket.peer?.creatorId ?? 0) : 0,
      );
      writeSized(kernel, value.subarray(0, kernel.memory.readInt(lengthAt)), at, lengthAt);
    },
  };
}

/** Any other family, such as IPv6, fails as in a kernel that was built without it. */
function createSocket(kernel: LinuxKernel, family: number, flags: number, protocol: number): Socket {
  const type = flags & TYPE_BITS;
  if (family === FAMILY.UNIX) return new UnixSocket(kernel, checkUnixType(type), flags);
  if (family === FAMILY.NETLINK && protocol === PROTOCOL.ROUTE) return new NetlinkSocket(kernel, flags);
  if (family === IPV6_FAMILY) refuse("EAFNOSUPPORT", "IPv6", "configure it to use 0.0.0.0");
  if (family !== FAMILY.INET) refuse("EAFNOSUPPORT", `a socket of the family ${family}`);
  if (type === SOCKET_TYPE.STREAM && (protocol === 0 || protocol === PROTOCOL.TCP)) return new TcpSocket(kernel, flags);
  if (type === SOCKET_TYPE.DGRAM && (protocol === 0 || protocol === PROTOCOL.UDP)) return new UdpSocket(kernel, flags);
  return refuse("EPROTONOSUPPORT", `a socket of the type ${type} with the protocol ${protocol}`);
}

function checkUnixType(flags: number): number {
  return Object.values(SOCKET_TYPE).find((type) => type === (flags & TYPE_BITS)) ?? fail("EINVAL");
}

function findSocket(kernel: LinuxKernel, fd: number): Socket {
  const socket = kernel.find(fd);
  return socket instanceof Socket ? socket : fail("ENOTSOCK");
}

function readAddress({ memory }: LinuxKernel, at: number, length: number): Buffer {
  return length >>> 0 > LONGEST_ADDRESS ? fail("EINVAL") : memory.read(at, int(length));
}

/** Writes as much of a result as there is room for, and then its whole length. */
function writeSized({ memory }: LinuxKernel, bytes: Buffer = Buffer.alloc(0), at: number, lengthAt: number): void {
  if (at === 0) return;
  memory.write(at, bytes.subarray(0, memory.readInt(lengthAt)));
  memory.writeInts(lengthAt, bytes.length);
}

function createMessageCalls(kernel: LinuxKernel): SystemCalls {
  function* receive(fd: number, vectors: readonly Vector[], transfer: Transfer): Task<number> {
    const socket = findSocket(kernel, fd);
    if (has(transfer.flags, MSG.OOB)) fail("EINVAL");
    if (has(transfer.flags, MSG.ERRQUEUE)) fail("EAGAIN");
    const done = yield* readInto(kernel, socket, vectors, transfer);
    return has(transfer.flags, MSG.TRUNC) ? (transfer.wholeLength ?? done) : done;
  }
  const send = (fd: number, vectors: readonly Vector[], transfer: Transfer): Task<number> =>
    has(transfer.flags, MSG.OOB)
      ? stopAtGap("sent urgent data")
      : writeFrom(kernel, findSocket(kernel, fd), vectors, transfer);
  function* sendmsg(fd: number, at: number, flags: number): Task<number> {
    const [nameAt = 0, nameLength = 0, vectorsAt = 0, count = 0, controlAt = 0, controlLength = 0] =
      kernel.memory.readWords(at, 6);
    const address = nameAt === 0 ? undefined : readAddress(kernel, nameAt, nameLength);
    const passed = readPassed(kernel, kernel.memory.read(controlAt, int(controlLength)));
    try {
      return yield* send(fd, readVectors(kernel, vectorsAt, count), { flags, address, passed });
    } finally {
      yield* releaseAll(passed);
    }
  }
  return {
    sendmsg,
    sendto: (fd, at, length, flags, nameAt, nameLength) =>
      send(fd, [[at, length]], { flags, address: nameAt === 0 ? undefined : readAddress(kernel, nameAt, nameLength) }),
    // It may send fewer messages than it was given.
    *sendmmsg(fd, at, count, flags) {
      if (int(count) === 0) return 0;
      const sent = yield* sendmsg(fd, at, flags);
      kernel.memory.writeInts(at + HEADER.sent, sent);
      return 1;
    },
    *recvfrom(fd, at, length, flags, nameAt, nameLengthAt) {
      const transfer: Transfer = { flags };
      const done = yield* receive(fd, [[at, length]], transfer);
      writeSized(kernel, transfer.source, nameAt, nameLengthAt);
      return done;
    },
    *recvmsg(fd, at, flags) {
      const { memory, process } = kernel;
      const [nameAt = 0, , vectorsAt = 0, count = 0, controlAt = 0, controlLength = 0] = memory.readWords(at, 6);
      const passed: Description[] = [];
      const transfer: Transfer = { flags, passed };
      const done = yield* receive(fd, readVectors(kernel, vectorsAt, count), transfer);
      const room = Math.max(0, Math.floor((int(controlLength) - RIGHTS.headBytes) / 4));
      const fds = passed
        .slice(0, room)
        .map((each) => process.descriptors.add(each, has(flags, MSG.CMSG_CLOEXEC) ? O.CLOEXEC : 0));
      const length = fds.length === 0 ? 0 : RIGHTS.headBytes + 4 * fds.length;
      if (length > 0) memory.write(controlAt, Buffer.concat([packWords(length), RIGHTS.kind, packInts(...fds)]));
      writeSized(kernel, transfer.source, nameAt, at + HEADER.nameLength);
      memory.writeWords(at + HEADER.controlLength, Math.min((length + 7) & ~7, int(controlLength)));
      memory.writeInts(
        at + HEADER.flags,
        (passed.length > room ? MSG.CTRUNC : 0) | ((transfer.wholeLength ?? 0) > done ? MSG.TRUNC : 0),
      );
      yield* releaseAll(passed);
      return done;
    },
  };
}

/** Returns the files in the control messages of sendmsg, each with one more reference. */
function readPassed(kernel: LinuxKernel, control: Buffer): Description[] {
  const passed: Description[] = [];
  for (let rest = control; rest.length >= RIGHTS.headBytes;) {
    const length = getWord(rest, 0);
    if (length < RIGHTS.headBytes || length > rest.length) fail("EINVAL");
    if (!rest.subarray(8, RIGHTS.headBytes).equals(RIGHTS.kind))
      stopAtGap("sent a control message other than SCM_RIGHTS");
    passed.push(...splitRecords(rest.subarray(RIGHTS.headBytes, length), 4).map((fd) => kernel.find(fd.readInt32LE())));
    rest = rest.subarray((length + 7) & ~7);
  }
  return passed.map((description) => description.retain());
}
