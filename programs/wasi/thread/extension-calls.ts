/** The calls that the overlay for Go imports beyond WASI. programs/go/overlay/ has their other side. */

import { CallError, FIRST_SOCKET, STDERR, STDIN, STDOUT, type ErrorCode } from "../../process/calls.ts";
import { MAX_MAPPED } from "../../process/limits.ts";
import { resolveName } from "../../process/sockets/addresses.ts";
import type { Launch, SocketOption } from "../../process/turns.ts";
import { readRecoveredStack } from "../../program-stack.ts";
import { ProgramStopped } from "../../program.ts";
import { ERRNO, SHUTDOWN } from "../abi.ts";
import { ask, tell } from "./file-calls.ts";
import type { Guest, WasiCalls } from "./wasi-calls.ts";

const NO_OFFSET = -1n;
const PAGE_BYTES = 4096;
const SMALLEST_MAPPING = 1 << 16;

/** @param files the calls of WASI for files, each of which gets a version with a ticket */
export function createExtensionCalls(guest: Guest, launch: Launch, files: WasiCalls): WasiCalls {
  const parking = Object.entries({ ...files, ...createTransferCalls(guest), ...createLockAndMapCalls(guest) }).map(
    ([name, call]) =>
      [name, (ticket: number, ...args: never[]) => guest.callWithTicket(ticket, () => call(...args))] as const,
  );
  let processId: number | undefined;
  return {
    ...Object.fromEntries(parking),
    ...createSocketCalls(guest, launch),
    process_id: () => (processId ??= guest.ask({ kind: "process-id" }) as number),
    unmap: (address: number) => tell(guest, "unmap", address),
    report_panic(cause: number, causeLength: number, stack: number, stackLength: number) {
      const frames = readRecoveredStack(guest.memory.text(stack, stackLength));
      guest.ask({ kind: "recovered", part: "handler", error: guest.memory.text(cause, causeLength), frames });
    },
    // Sizes are powers of two, so that the memory of one mapping fits later ones.
    measure_mapping(length: bigint) {
      let size = SMALLEST_MAPPING;
      while (size < length && size < MAX_MAPPED) size *= 2;
      return size;
    },
  };
}

/** The one call of WASI that Go makes on a socket. Other programs have no sockets. */
export function createShutdownCall({ sockets }: Guest): WasiCalls {
  return {
    sock_shutdown(fd: number, how: number) {
      if (fd < FIRST_SOCKET) return ERRNO.ENOSYS;
      sockets.find(fd).shutdown((how & SHUTDOWN.READ) !== 0, (how & SHUTDOWN.WRITE) !== 0);
      return 0;
    },
  };
}

function createTransferCalls(guest: Guest): WasiCalls {
  const { memory, sockets } = guest;
  const finish = (result: number, done: number | ErrorCode): number | undefined =>
    typeof done === "string" ? ERRNO[done] : memory.set32(result, done);
  const toPosition = (offset: bigint): number | undefined => (offset === NO_OFFSET ? undefined : Number(offset));
  return {
    read(fd: number, at: number, length: number, offset: bigint, result: number) {
      const buffer = memory.bytes(at, length);
      if (fd >= FIRST_SOCKET) return finish(result, sockets.find(fd).read(buffer));
      if (fd === STDIN)
        return finish(result, length === 0 || guest.awaitInput() ? guest.readInput([buffer]) : "EAGAIN");
      const bytes = ask(guest, "read", fd, length, toPosition(offset));
      buffer.set(bytes);
      return finish(result, bytes.length);
    },
    write(fd: number, at: number, length: number, offset: bigint, result: number) {
      const buffer = memory.bytes(at, length);
      if (fd >= FIRST_SOCKET) return finish(result, sockets.find(fd).write(buffer));
      if (fd === STDOUT || fd === STDERR) return finish(result, guest.print(fd, [buffer]));
      const done = ask(guest, "write", fd, new Uint8Array(buffer), toPosition(offset));
      guest.countWritten(done);
      return finish(result, done);
    },
    fd_close: (fd: number) => (fd >= FIRST_SOCKET ? sockets.close(fd) : tell(guest, "close", fd)),
  };
}

function createLockAndMapCalls(guest: Guest): WasiCalls {
  return {
    lock: (fd: number, how: number, belongsToProcess: number) => tell(guest, "lock", fd, how, belongsToProcess !== 0),
    map(fd: number, address: number, offset: bigint, length: bigint, isWritable: number) {
      if (isWritable !== 0)
        throw new ProgramStopped("mapped a file for writing, which is not simulated; configure it to use write calls");
      if (offset < 0 || Number(offset) % PAGE_BYTES !== 0) return ERRNO.EINVAL;
      return tell(guest, "map", fd, { address, offset: Number(offset), length: Number(length) });
    },
  };
}

function createSocketCalls(guest: Guest, { hosts, hostName }: Launch): WasiCalls {
  const { memory, sockets } = guest;
  /** The number at `size` is the room for the text, and becomes its length. */
  const writeText = (text: string, at: number, size: number): undefined =>
    memory.set32(size, memory.bytes(at, memory.bytes(size, 4).readUInt32LE()).write(text));
  const open = (kind: "listen" | "connect") => (at: number, length: number, port: number, result: number) => {
    const { fd, local } = guest.ask({ kind, ip: memory.text(at, length), port }) as { fd: number; local?: string };
    sockets.add(fd).local ||= local ?? "";
    return memory.set32(result, fd);
  };
  return {
    listen: open("listen"),
    connect: open("connect"),
    check_handshake(fd: number) {
      const error = sockets.find(fd).checkHandshake();
      return error === undefined ? 0 : ERRNO[error];
    },
    accept(fd: number, result: number) {
      const accepted = sockets.find(fd).backlog.shift();
      return accepted === undefined ? ERRNO.EAGAIN : memory.set32(result, accepted);
    },
    address: (fd: number, ofPeer: number, at: number, size: number) =>
      writeText(sockets.find(fd)[ofPeer === 0 ? "local" : "peer"], at, size),
    set_option(fd: number, at: number, length: number, value: bigint) {
      guest.orders.push({ kind: "option", fd, name: memory.text(at, length) as SocketOption, value: Number(value) });
    },
    resolve(name: number, length: number, at: number, size: number) {
      const ip = resolveName(hosts, memory.text(name, length));
      if (ip === undefined) throw new CallError("ENOENT");
      writeText(ip, at, size);
    },
    host_name: (at: number, size: number) => writeText(hostName, at, size),
  };
}
