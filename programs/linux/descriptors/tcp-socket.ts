import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { HeldPort, PortHolder } from "../../../sim/network/held-ports.ts";
import { ipOfHost, isLoopback, isWildcard } from "../../process/sockets/addresses.ts";
import type { SocketBuffer } from "../../process/thread/socket-buffers.ts";
import type { SocketNotice, SocketOption } from "../../process/turns.ts";
import { fail, stopAtGap, type Errno } from "../abi/errors.ts";
import { BROKEN, MSG, O, POLL, READABLE, WRITABLE } from "../abi/flags.ts";
import {
  ANY,
  decodeInternetAddress,
  encodeInternetAddress,
  FAMILY,
  parseInternetAddress,
  SOCKET_TYPE,
  type InternetAddress,
} from "../abi/socket-address.ts";
import { has } from "../abi/words.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import { tolerate, type Task } from "../kernel/task.ts";
import type { Transfer } from "./description.ts";
import { drawFreePort } from "./free-ports.ts";
import type { OptionName } from "./socket-options.ts";
import { Socket } from "./socket.ts";

/** The options that the simulated connection needs, each with its name there and a function that reads its value. */
const CARRIED: Partial<Record<OptionName, readonly [SocketOption, (value: Buffer) => number]>> = {
  SO_KEEPALIVE: ["keepAlive", (value) => value.readInt32LE()],
  SO_LINGER: ["linger", readLinger],
  TCP_KEEPIDLE: ["idle", (value) => value.readInt32LE() * SECOND],
  TCP_KEEPINTVL: ["interval", (value) => value.readInt32LE() * SECOND],
  TCP_KEEPCNT: ["count", (value) => value.readInt32LE()],
  TCP_USER_TIMEOUT: ["userTimeout", (value) => value.readInt32LE() * MILLISECOND],
};

const EVENTS_OF_NOTICE: Readonly<Record<SocketNotice["kind"], number>> = {
  accepted: READABLE,
  connected: WRITABLE,
  data: READABLE,
  room: WRITABLE,
  end: READABLE | WRITABLE | POLL.RDHUP,
  broken: READABLE | WRITABLE | POLL.RDHUP | BROKEN,
};

/** A TCP socket on the simulated network. ../../process/sockets/ has its other half. */
export class TcpSocket extends Socket implements PortHolder {
  private state: "new" | "listening" | "connecting" | "connected" = "new";
  private bound: InternetAddress | undefined;
  private isPortChosen = false;
  private hasShutDownFirst = false;
  /** Undefined while the socket is new. Listeners with SO_REUSEPORT and the same address share one. */
  private buffer: SocketBuffer | undefined;

  constructor(kernel: LinuxKernel, flags: number) {
    super(kernel, FAMILY.INET, SOCKET_TYPE.STREAM, flags);
  }

  get isListening(): boolean {
    return this.state === "listening";
  }

  get localAddress(): Buffer {
    return encodeInternetAddress(this.heldPort);
  }

  get peerAddress(): Buffer | undefined {
    const { peer = "" } = this.buffer ?? {};
    return peer === "" ? undefined : encodeInternetAddress(parseInternetAddress(peer));
  }

  override get isConnected(): boolean {
    return super.isConnected && this.buffer?.isDisconnected === false;
  }

  get heldPort(): HeldPort {
    const local = this.isListening ? "" : (this.buffer?.local ?? "");
    const address = local === "" ? (this.bound ?? ANY) : parseInternetAddress(local);
    return { ...address, reusesAddress: this.isSet("SO_REUSEADDR"), reusesPort: this.isSet("SO_REUSEPORT") };
  }

  /** Only the side that sends the first FIN waits, and a reset ends a connection at once. */
  get entersTimeWait(): boolean {
    const { isBroken, hasPeerEnded, unreadBytes } = this.buffer as SocketBuffer;
    if (hasPeerEnded) return this.hasShutDownFirst;
    const linger = this.options.get("SO_LINGER");
    return !isBroken && unreadBytes === 0 && (linger === undefined || readLinger(linger) !== 0);
  }

  override events(): number {
    if (this.buffer === undefined) return WRITABLE | POLL.HUP;
    const { isReadable, isWritable, hasEnded, canWrite, error } = this.buffer;
    const ended = hasEnded ? POLL.RDHUP | (canWrite ? 0 : POLL.HUP) : 0;
    return (isReadable ? READABLE : 0) | (isWritable ? WRITABLE : 0) | ended | (error === undefined ? 0 : POLL.ERR);
  }

  *bind(address: Buffer): Task {
    const { ip, port } = decodeInternetAddress(address);
    if (this.bound !== undefined || this.state !== "new") fail("EINVAL");
    checkOwnAddress(this.kernel, this, ip);
    if (this.findRivals({ ip, port }).some((rival) => !this.mayShareWith(rival.heldPort, rival.isListening)))
      fail("EADDRINUSE");
    if (this.findHeld({ ip, port }).some((held) => !this.mayShareWith(held, false))) fail("EADDRINUSE");
    this.bound = { ip, port: port === 0 ? this.findFreePort() : port };
    this.isPortChosen = port !== 0;
    this.kernel.tcpSockets.add(this);
  }

  override listen(): void {
    const { guest, tcpSockets } = this.kernel;
    if (this.isListening) return;
    if (this.state !== "new") fail("EINVAL");
    const bound = (this.bound ??= { ...ANY, port: this.findFreePort() });
    tcpSockets.add(this);
    const rivals = this.findRivals(bound).filter((rival) => rival.isListening);
    if (rivals.some((rival) => !this.mayShareWith(rival.heldPort, true))) fail("EADDRINUSE");
    const buffer =
      rivals.find((rival) => rival.heldPort.ip === bound.ip)?.buffer ??
      guest.sockets.add((guest.ask({ kind: "listen", ...bound, isShared: true }) as { fd: number }).fd);
    buffer.onNotice = () => {
      for (const socket of tcpSockets) if (socket.buffer === buffer) socket.wake(READABLE);
    };
    this.buffer = buffer;
    this.state = "listening";
    this.kernel.service.noteListening(bound.port);
  }

  override *accept(flags: number): Task<Socket> {
    const { kernel } = this;
    kernel.refusals.noteWork();
    if (this.isListening) yield* this.awaitReadable();
    const fd = (this.isListening ? this.buffer?.backlog.shift() : undefined) ?? fail("EINVAL");
    const socket = new TcpSocket(kernel, flags);
    socket.attach(fd, "connected");
    for (const [name, value] of this.options) socket.setOption(name, value);
    kernel.heldPorts?.add(socket);
    return socket;
  }

  *connect(address: Buffer): Task {
    if (this.state === "connected" || this.isListening) fail("EISCONN");
    const isFirstCall = this.state === "new";
    if (isFirstCall) {
      if (this.isPortChosen) stopAtGap("connected from a port of its own choice");
      this.attach(
        (this.kernel.guest.ask({ kind: "connect", ...decodeInternetAddress(address) }) as { fd: number }).fd,
        "connecting",
      );
    }
    const buffer = this.buffer as SocketBuffer;
    if (isFirstCall && has(this.flags, O.NONBLOCK)) fail("EINPROGRESS");
    yield* tolerate("EAGAIN", this.awaitWritable());
    if (buffer.peer !== "") this.state = "connected";
    else if (!buffer.isBroken) fail(isFirstCall ? "EINPROGRESS" : "EALREADY");
    else {
      this.detach();
      fail(buffer.takeError() ?? "ECONNABORTED");
    }
  }

  override *countUnread(): Task<number> {
    return this.isListening ? fail("EINVAL") : (this.buffer?.unreadBytes ?? 0);
  }

  override *read(length: number, transfer: Transfer): Task<Uint8Array> {
    const { flags } = transfer;
    this.kernel.refusals.noteWork();
    const buffer = this.findStream("ENOTCONN");
    if (length === 0) return new Uint8Array();
    yield* this.awaitReadable(flags);
    // The caller collects the pieces of any other read with MSG_WAITALL.
    if (has(flags, MSG.WAITALL) && has(flags, MSG.PEEK | MSG.TRUNC)) yield* this.awaitBytes(buffer, length, flags);
    const bytes = has(flags, MSG.PEEK) && buffer.unreadBytes > 0 ? buffer.peek(length) : takeBytes(buffer, length);
    if (!has(flags, MSG.TRUNC)) return bytes;
    // tcp(7) says that this flag discards the bytes.
    transfer.wholeLength = bytes.length;
    return new Uint8Array();
  }

  override write(bytes: Buffer, { flags }: Transfer): Task<number> {
    const buffer = this.findStream("EPIPE");
    return this.writePieces(bytes, (rest) => this.writeSome(buffer, rest, flags, rest.length === bytes.length));
  }

  shutdown(reading: boolean, writing: boolean): void {
    // Programs shut a listener down to wake the thread that waits in accept.
    if (this.isListening && reading) this.detach();
    else if (!this.isListening) {
      const buffer = this.findStream("ENOTCONN");
      if (buffer.isDisconnected) fail("ENOTCONN");
      this.hasShutDownFirst ||= writing && !buffer.hasPeerEnded;
      buffer.shutdown(reading, writing);
    }
    this.wake(EVENTS_OF_NOTICE.end | POLL.HUP);
  }

  override takeError(): Errno | undefined {
    return this.buffer?.takeError();
  }

  override setOption(name: OptionName, value: Buffer): void {
    super.setOption(name, value);
    this.carryOption(name, value);
  }

  protected override *close(): Task {
    this.kernel.heldPorts?.close(this);
    this.detach();
    this.kernel.tcpSockets.delete(this);
  }

  /** The end of the stream, the socket's timeout or a signal ends the wait early. */
  private *awaitBytes(buffer: SocketBuffer, length: number, flags: number): Task {
    if (has(this.flags, O.NONBLOCK) || has(flags, MSG.DONTWAIT)) return;
    const deadline = this.kernel.clocks.after(this.timeoutOf("SO_RCVTIMEO"));
    while (buffer.unreadBytes < length && !buffer.hasEnded) {
      const before = buffer.unreadBytes;
      const hasChanged = (): boolean => buffer.unreadBytes !== before || buffer.hasEnded;
      buffer.openWindow();
      if ((yield* tolerate("EINTR", this.kernel.sleep(hasChanged, deadline))) !== true) return;
    }
  }

  private *writeSome(buffer: SocketBuffer, bytes: Buffer, flags: number, isFirstPiece: boolean): Task<number> {
    yield* this.awaitWritable(flags);
    // A short write leaves the reason for the next call to report.
    if (!isFirstPiece && !buffer.canWrite) fail("EPIPE");
    return unwrap(buffer.write(bytes));
  }

  private attach(fd: number, state: "connecting" | "connected"): void {
    this.buffer = this.kernel.guest.sockets.add(fd);
    this.state = state;
    this.buffer.onNotice = ({ kind }) => {
      if (kind === "connected") this.carryOptions();
      this.wake(EVENTS_OF_NOTICE[kind]);
    };
    this.carryOptions();
  }

  private detach(): void {
    const { buffer, kernel } = this;
    this.buffer = undefined;
    this.state = "new";
    if (buffer !== undefined && ![...kernel.tcpSockets].some((socket) => socket.buffer === buffer))
      kernel.guest.sockets.close(buffer.fd);
  }

  private carryOptions(): void {
    for (const [name, value] of this.options) this.carryOption(name, value);
  }

  /** The simulator has a connection only after the handshake, which only the user timeout affects. */
  private carryOption(option: OptionName, bytes: Buffer): void {
    const [name, read] = CARRIED[option] ?? [];
    const { fd = 0, peer = "" } = this.buffer ?? {};
    const isNeeded = peer !== "" || (this.state === "connecting" && name === "userTimeout");
    if (name !== undefined && read !== undefined && isNeeded)
      this.kernel.guest.orders.push({ kind: "option", fd, name, value: read(bytes) });
  }

  private findStream(failure: Errno): SocketBuffer {
    return (this.isListening ? undefined : this.buffer) ?? fail(failure);
  }

  private findRivals(address: InternetAddress): TcpSocket[] {
    return [...this.kernel.tcpSockets].filter((socket) => socket !== this && overlaps(address, socket.bound ?? ANY));
  }

  private findHeld(address: InternetAddress): HeldPort[] {
    return this.kernel.heldPorts?.list().filter((held) => overlaps(address, held)) ?? [];
  }

  private mayShareWith(rival: HeldPort, isListening: boolean): boolean {
    const { reusesAddress, reusesPort } = this.heldPort;
    return (reusesPort && rival.reusesPort) || (reusesAddress && rival.reusesAddress && !isListening);
  }

  private findFreePort(): number {
    const isFree = (port: number): boolean =>
      this.findRivals({ ...ANY, port }).length === 0 && this.findHeld({ ...ANY, port }).length === 0;
    return drawFreePort(this.kernel, isFree);
  }
}

export function isOwnAddress({ launch }: LinuxKernel, ip: string): boolean {
  return isWildcard(ip) || isLoopback(ip) || ip === ipOfHost(launch.hosts, launch.hostName);
}

export function checkOwnAddress(kernel: LinuxKernel, socket: Socket, ip: string): void {
  if (isOwnAddress(kernel, ip)) return;
  if (socket.isSet("IP_FREEBIND")) stopAtGap("bound a socket to a foreign address with IP_FREEBIND");
  fail("EADDRNOTAVAIL");
}

export function overlaps(one: InternetAddress, other: InternetAddress): boolean {
  return one.port === other.port && (one.ip === other.ip || isWildcard(one.ip) || isWildcard(other.ip));
}

/** Returns the seconds of a struct linger, or -1 if it is off. */
function readLinger(value: Buffer): number {
  return value.readInt32LE() === 0 ? -1 : value.readInt32LE(4);
}

function takeBytes(buffer: SocketBuffer, length: number): Uint8Array {
  const bytes = Buffer.allocUnsafe(Math.min(length, buffer.unreadBytes));
  return bytes.subarray(0, unwrap(buffer.read(bytes)));
}

function unwrap(result: number | Errno): number {
  return typeof result === "number" ? result : fail(result);
}
