import type { Socket } from "node:net";
import { NetworkError, type NetworkErrorCode } from "../network-error.ts";
import { formatEndpoint, MAX_MESSAGE_BYTES, type Connection, type Endpoint } from "../network.ts";
import { Arrivals } from "./arrivals.ts";
import { type Lifetime, never } from "./lifetime.ts";

/** Each message starts with its length: 32 bits, little-endian. */
const HEADER = 4;
/** With this many bytes that the node has not received yet, reading stops, and TCP holds the sender back. */
const WINDOW_BYTES = 1 << 20;
/** About the memory of a waiting message besides its bytes, so that empty ones fill the window too. */
const MESSAGE_OVERHEAD = 64;
/** Milliseconds of silence after which TCP asks whether the peer's machine is still there. */
const KEEP_ALIVE = 60_000;
/** Milliseconds that a closed connection waits for the peer's end: Linux's tcp_fin_timeout (tcp(7)). */
const LINGER = 60_000;

/** Messages over a TCP connection. */
export class NodeConnection implements Connection {
  readonly local: Endpoint;
  readonly peer: Endpoint;
  private readonly socket: Socket;
  private readonly lifetime: Lifetime;
  /** Undefined marks the end of the stream. */
  private readonly messages: Arrivals<Uint8Array | undefined>;
  private unreadBytes = 0;
  /** Received bytes that do not form a complete message yet. */
  private rest: Buffer[] = [];
  private restLength = 0;
  /** The calls of {@link send} that wait for room. */
  private readonly senders: { readonly resolve: () => void; readonly reject: (error: unknown) => void }[] = [];
  private failure: NetworkErrorCode | undefined;
  private closed = false;

  /** @param received bytes that arrived right after the peer's greeting */
  constructor(socket: Socket, lifetime: Lifetime, local: Endpoint, peer: Endpoint, received?: Buffer) {
    this.socket = socket;
    this.lifetime = lifetime;
    this.local = local;
    this.peer = peer;
    this.messages = new Arrivals(lifetime);
    // As after a kill, the system delivers what it has got, or resets the connection if something is unread.
    const forget = lifetime.hold(() => void socket.destroy());
    socket.setKeepAlive(true, KEEP_ALIVE);
    socket.on("data", (chunk: Buffer) => this.take(chunk));
    socket.on("end", () => {
      // A peer that dies in the middle of a message has not closed the connection.
      if (this.restLength > 0) this.reset();
      else this.messages.finish(undefined);
    });
    socket.on("drain", () => this.wakeSenders());
    // A socket that is ending reports no more drains.
    socket.on("finish", () => this.wakeSenders());
    socket.on("error", (error: NodeJS.ErrnoException) =>
      this.fail(error.code === "ETIMEDOUT" ? error.code : "ECONNRESET"),
    );
    socket.on("close", () => {
      forget();
      this.fail("ECONNRESET");
    });
    if (received !== undefined && received.length > 0) this.take(received);
  }

  send(message: Uint8Array): Promise<void> {
    const { socket, lifetime } = this;
    if (lifetime.ended) return never();
    if (this.closed) return Promise.reject(this.error("EPIPE", "send"));
    // Node ends a socket whose peer has closed. Nobody would read the message.
    if (this.failure !== undefined || socket.writableEnded)
      return Promise.reject(this.error(this.failure ?? "ECONNRESET", "send"));
    if (message.length > MAX_MESSAGE_BYTES) return Promise.reject(this.error("EMSGSIZE", "send"));
    if (socket.write(frameOf(message))) return SENT;
    return new Promise((resolve, reject) => this.senders.push({ resolve, reject }));
  }

  async receive(): Promise<Uint8Array | undefined> {
    const message = await this.messages.take();
    if (message !== undefined) this.unreadBytes -= message.length + MESSAGE_OVERHEAD;
    if (this.unreadBytes < WINDOW_BYTES && this.socket.isPaused()) this.socket.resume();
    return message;
  }

  close(): void {
    const { socket } = this;
    if (this.closed || this.lifetime.ended || socket.destroyed) return;
    this.closed = true;
    this.dropUnread();
    this.messages.finish(undefined);
    // Go on reading until the peer has closed too. Closing a descriptor with unread bytes would reset the connection,
    // and the last messages would be lost.
    socket.resume();
    socket.end(() => {
      const linger = setTimeout(() => socket.destroy(), LINGER).unref();
      socket.once("close", () => clearTimeout(linger));
    });
  }

  reset(): void {
    const { socket } = this;
    if (socket.destroyed) return;
    this.dropUnread();
    this.fail("ECONNRESET");
    // Once Node has begun to shut the socket down, it refuses a reset and forgets the descriptor.
    if (socket.writableEnded && socket.writableLength === 0) socket.destroy();
    else socket.resetAndDestroy();
  }

  private take(chunk: Buffer): void {
    if (this.closed || this.failure !== undefined) return;
    this.rest.push(chunk);
    this.restLength += chunk.length;
    while (this.restLength >= HEADER) {
      if ((this.rest[0] as Buffer).length < HEADER) this.rest = [Buffer.concat(this.rest)];
      const length = (this.rest[0] as Buffer).readUInt32LE(0);
      // The peer does not speak this protocol.
      if (length > MAX_MESSAGE_BYTES) return this.reset();
      // Do not join the chunks of a long message before it is complete.
      if (this.restLength < HEADER + length) break;
      const bytes = this.rest.length === 1 ? (this.rest[0] as Buffer) : Buffer.concat(this.rest);
      this.restLength -= HEADER + length;
      this.rest = this.restLength === 0 ? [] : [bytes.subarray(HEADER + length)];
      this.unreadBytes += length + MESSAGE_OVERHEAD;
      // Copy the message, because it belongs to the receiver, and the buffer may hold others.
      this.messages.add(new Uint8Array(bytes.subarray(HEADER, HEADER + length)));
    }
    if (this.unreadBytes >= WINDOW_BYTES) this.socket.pause();
  }

  private dropUnread(): void {
    this.messages.clear();
    this.rest = [];
    this.restLength = this.unreadBytes = 0;
  }

  private wakeSenders(): void {
    // A write that failed also empties the buffer.
    if (this.lifetime.ended || this.socket.destroyed) return;
    for (const { resolve } of this.senders.splice(0)) resolve();
  }

  private fail(code: NetworkErrorCode): void {
    this.failure ??= code;
    this.messages.end(this.error(this.failure, "receive"));
    if (this.lifetime.ended) return;
    for (const { reject } of this.senders.splice(0)) reject(this.error(this.failure, "send"));
  }

  private error(code: NetworkErrorCode, operation: string): NetworkError {
    return new NetworkError(code, operation, formatEndpoint(this.peer));
  }
}

const SENT: Promise<void> = Promise.resolve();

/** Returns a message with its header, in a buffer of its own, because Node writes it later. */
function frameOf(message: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(HEADER + message.length);
  frame.writeUInt32LE(message.length, 0);
  frame.set(message, HEADER);
  return frame;
}

const KNOWN: ReadonlySet<string> = new Set<NetworkErrorCode>([
  "EADDRINUSE",
  "ECONNREFUSED",
  "ECONNRESET",
  "EHOSTUNREACH",
  "EPIPE",
  "ETIMEDOUT",
]);
const UNREACHABLE: ReadonlySet<string> = new Set(["ENOTFOUND", "EAI_AGAIN", "ENETUNREACH"]);

/** Converts an error code of Node. */
export function codeOf({ code = "" }: NodeJS.ErrnoException): NetworkErrorCode {
  if (KNOWN.has(code)) return code as NetworkErrorCode;
  return UNREACHABLE.has(code) ? "EHOSTUNREACH" : "ECONNRESET";
}
