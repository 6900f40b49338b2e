import { CallError, type ErrorCode } from "../calls.ts";
import { SOCKET_WINDOW, type Order, type SocketNotice } from "../turns.ts";

/** A socket as the program's runner knows it. Reading and writing need no turn of the simulator. */
export class SocketBuffer {
  local = "";
  /** Empty for a listener, and during a handshake. */
  peer = "";
  /** The connections that a listener has not handed to the program yet. */
  readonly backlog: number[] = [];
  readonly fd: number;
  hasEnded = false;
  /** Whether the peer's FIN has arrived. A reset or a shutdown for reading also ends the stream. */
  hasPeerEnded = false;
  canWrite = true;
  isBroken = false;
  /** As in Linux, only one call reports why a connection broke. Later reads see its end, and later writes EPIPE. */
  error: ErrorCode | undefined;
  /** Called after each notice has taken effect. */
  onNotice: ((notice: SocketNotice) => void) | undefined;
  private readonly orders: Order[];
  private readonly unread: Uint8Array[] = [];
  private room = SOCKET_WINDOW;
  private isFull = false;
  private isPeerGone = false;

  constructor(fd: number, orders: Order[]) {
    this.fd = fd;
    this.orders = orders;
  }

  get isReadable(): boolean {
    return this.hasEnded || this.unread.length > 0 || this.backlog.length > 0;
  }

  /** Whether the connection is broken, or both sides have sent their FIN. */
  get isDisconnected(): boolean {
    return this.isBroken || (this.hasPeerEnded && !this.canWrite);
  }

  get unreadBytes(): number {
    return this.unread.reduce((sum, { length }) => sum + length, 0);
  }

  get isWritable(): boolean {
    return !this.canWrite || (this.peer !== "" && this.room > 0);
  }

  /** Returns undefined once the socket is connected. */
  checkHandshake(): ErrorCode | undefined {
    return this.peer === "" ? (this.error ?? "EINPROGRESS") : undefined;
  }

  take(notice: SocketNotice): void {
    if (notice.kind === "data") {
      this.unread.push(notice.bytes);
      this.isFull = notice.isFull;
    } else if (notice.kind === "connected") {
      this.local = notice.local;
      this.peer = notice.peer;
    } else if (notice.kind === "accepted") this.backlog.push(notice.accepted);
    else if (notice.kind === "room") this.room = SOCKET_WINDOW;
    else if (notice.kind === "end") {
      this.hasEnded = true;
      this.hasPeerEnded ||= !this.isBroken;
      this.isPeerGone = notice.isGone === true;
    } else if (!this.isBroken) {
      if (!this.isDisconnected) this.error = this.hasPeerEnded ? "EPIPE" : notice.error;
      this.isBroken = true;
      this.hasEnded = true;
      this.canWrite = false;
    }
    this.onNotice?.(notice);
  }

  /** Returns what {@link read} would, and leaves it unread. */
  peek(length: number): Uint8Array {
    return Buffer.concat(this.unread).subarray(0, length);
  }

  /** Returns the number of bytes, or an error. The same holds for {@link write}. */
  read(buffer: Uint8Array): number | ErrorCode {
    const { unread } = this;
    if (unread.length === 0 && this.hasPeerEnded) return 0;
    if (unread.length === 0) return this.hasEnded ? (this.takeError() ?? 0) : "EAGAIN";
    let done = 0;
    while (done < buffer.length && unread.length > 0) {
      const next = unread.shift() as Uint8Array;
      const count = Math.min(next.length, buffer.length - done);
      buffer.set(next.subarray(0, count), done);
      if (count < next.length) unread.unshift(next.subarray(count));
      done += count;
    }
    if (unread.length === 0) this.openWindow();
    return done;
  }

  /** Lets the simulator pass on more data. */
  openWindow(): void {
    if (this.isFull) this.orders.push({ kind: "drained", fd: this.fd });
    this.isFull = false;
  }

  write(buffer: Uint8Array): number | ErrorCode {
    if (!this.canWrite) return this.takeError() ?? "EPIPE";
    if (buffer.length === 0) return 0;
    if (this.room === 0) return "EAGAIN";
    const bytes = new Uint8Array(buffer.subarray(0, this.room));
    this.room -= bytes.length;
    this.orders.push({ kind: "send", fd: this.fd, bytes });
    if (this.isPeerGone) this.take({ kind: "broken", fd: this.fd, error: "EPIPE" });
    return bytes.length;
  }

  shutdown(reading: boolean, writing: boolean): void {
    if (this.isBroken) throw new CallError("ENOTCONN");
    this.hasEnded ||= reading;
    if (!writing || !this.canWrite) return;
    this.canWrite = false;
    this.orders.push({ kind: "shutdown", fd: this.fd });
  }

  close(isRefused: boolean): void {
    this.orders.push({ kind: "close", fd: this.fd, hasUnread: isRefused || this.unread.length > 0 });
  }

  takeError(): ErrorCode | undefined {
    const { error } = this;
    this.error = undefined;
    return error;
  }
}

/** The sockets of a program by their descriptors, which are never used twice. */
export class SocketBuffers {
  private readonly open = new Map<number, SocketBuffer>();
  private readonly orders: Order[];

  /** @param orders where the orders for the simulator's next turn are collected */
  constructor(orders: Order[]) {
    this.orders = orders;
  }

  add(fd: number): SocketBuffer {
    const socket = this.open.get(fd) ?? new SocketBuffer(fd, this.orders);
    this.open.set(fd, socket);
    return socket;
  }

  find(fd: number): SocketBuffer {
    const socket = this.open.get(fd);
    if (socket === undefined) throw new CallError("EBADF");
    return socket;
  }

  /** A closed socket is ready, because a call on it fails at once. */
  isReady(fd: number, reads: boolean): boolean {
    const socket = this.open.get(fd);
    return socket === undefined || (reads ? socket.isReadable : socket.isWritable);
  }

  close(fd: number, isRefused = false): undefined {
    const socket = this.find(fd);
    this.open.delete(fd);
    socket.close(isRefused);
    for (const waiting of socket.backlog) this.close(waiting, true);
  }

  /** The simulator gives notice only of open sockets, but may do so before the call that opens one has returned. */
  take(notice: SocketNotice): void {
    if (notice.kind === "accepted") this.add(notice.accepted).take({ ...notice, kind: "connected" });
    this.add(notice.fd).take(notice);
  }
}
