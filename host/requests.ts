import { checkKeys } from "./check-keys.ts";
import type { Timer } from "./clock.ts";
import type { LocalHost } from "./host.ts";
import { isNetworkError, NetworkError, type NetworkErrorCode } from "./network-error.ts";
import {
  formatEndpoint,
  type Connection,
  type Endpoint,
  type Listener,
  type Network,
  type RequestHandler,
  type RequestOptions,
  type Service,
} from "./network.ts";
import { shortLived } from "./short-lived.ts";
import { partOf, Slab } from "./slab.ts";
import { MILLISECOND } from "./time.ts";
import { warnings } from "./warnings.ts";
import { withoutStack } from "./without-stack.ts";

/** Size of the header of each message in both directions: a request id (32 bits, little-endian). */
export const HEADER = 4;

/** The part of a host that requests need. */
export type RequestHost = Pick<LocalHost, "clock" | "spawn" | "fatal">;

/** The part of the network that requests need. */
export type RequestTransport = Pick<Network, "listen" | "connect">;

/** A connection that may offer shorter ways, which save a copy and two promises for each message. */
export interface RequestConnection extends Connection {
  /** Like `send`, but keeps the bytes instead of a copy, and returns no promise if there is nothing to wait for. */
  sendOwned?(message: Uint8Array): Promise<void> | undefined;

  /**
   * @param handle while the call waits, it may pass messages to this function instead of returning them. If the function
   *   ends the connection, the call returns undefined
   */
  receive(handle?: (message: Uint8Array) => void): Promise<Uint8Array | undefined>;
}

/** Learns when a request arrives and when it is answered. */
export interface AnswerWatch {
  /** Returns a number that identifies the request until it is answered. */
  noteArrival(): number;
  noteAnswer(request: number): void;
}

/**
 * Implements requests and replies on top of connections, for simulated and real networks. There is one connection per
 * peer. It carries many requests at a time, each with its own deadline.
 */
export class Requests {
  private readonly node: RequestHost;
  private readonly transport: RequestTransport;
  /** One for each peer. There are few, and comparing them takes less time than to build a text as the key of a map. */
  private channels: readonly Channel[] = [];
  private readonly frames: FrameSender;
  /** The last deadline below a millisecond with which a channel to each peer was opened. */
  private shortDeadlines: Map<string, number> | undefined;

  /** @param node provides the clock for deadlines and runs the tasks */
  constructor(node: RequestHost, transport: RequestTransport) {
    this.node = node;
    this.transport = transport;
    this.frames = new FrameSender(node);
  }

  /** @throws NetworkError EADDRINUSE */
  serve(port: number, handler: RequestHandler, watch?: AnswerWatch): Service {
    const service = new RequestService(this.node, this.transport.listen(port), handler, this.frames, watch);
    service.start();
    return service;
  }

  /** @throws NetworkError see {@link Network.request}; RangeError if the deadline is not a valid duration */
  request(to: Endpoint, request: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    // The only option is required, so a misspelling leaves it out. Other calls need not pay for the check.
    if (typeof (options as Partial<RequestOptions> | undefined)?.deadline !== "number") {
      checkKeys("net.request", options, ["deadline"], { synonyms: { timeout: "deadline" } });
      throw new TypeError("net.request needs the option 'deadline': how many nanoseconds to wait for the reply");
    }
    let channel = this.channels.find((other) => other.to.host === to.host && other.to.port === to.port);
    if (channel === undefined) {
      if (options.deadline < MILLISECOND) this.warnIfRepeated(formatEndpoint(to), options.deadline);
      const created = new Channel(this.node, this.transport, { host: to.host, port: to.port }, this.frames, () => {
        this.channels = this.channels.filter((other) => other !== created);
      });
      channel = created;
      this.channels = [...this.channels, created];
      channel.open();
    }
    return channel.request(request, options.deadline);
  }

  /**
   * Sends later requests to a peer on a new connection, as a pool of connections may do at any time. They can then
   * overtake those that are in progress.
   */
  retire(connection: Connection): void {
    this.channels.find((channel) => channel.isBusyOn(connection))?.retire();
  }

  /**
   * A deadline that was meant in milliseconds ends one channel after another. The rest of a longer timeout can be as
   * short, but it differs each time, unless the caller has raised it to 0 or 1.
   */
  private warnIfRepeated(peer: string, deadline: number): void {
    this.shortDeadlines ??= new Map();
    if (deadline > 1 && this.shortDeadlines.get(peer) === deadline)
      warnings.add({ kind: "short-duration", where: "net.request: deadline", key: String(deadline) });
    this.shortDeadlines.set(peer, deadline);
  }
}

interface PendingRequest {
  readonly id: number;
  /** A copy of the request, if it was made before the connection existed. */
  readonly payload: Uint8Array | undefined;
  /** The number of replies that the channel had received when the request was made. */
  readonly heardBefore: number;
  timer: Timer | undefined;
  readonly resolve: (reply: Uint8Array) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The requests to one peer over one connection. The channel is retired when its connection fails or lets a deadline
 * pass without any reply. The next request then opens a new channel. Requests already in progress stay on the old one
 * until their own deadlines.
 */
class Channel {
  readonly to: Endpoint;
  private readonly node: RequestHost;
  private readonly transport: RequestTransport;
  private readonly peer: string;
  private readonly frames: FrameSender;
  private readonly onRetire: () => void;
  /** By id, in the order in which they were made. */
  private readonly pending = new Map<number, PendingRequest>();
  private connection: Connection | undefined;
  private nextId = 1;
  private heard = 0;
  private retired = false;

  /** @param onRetire called when the channel accepts no more requests */
  constructor(node: RequestHost, transport: RequestTransport, to: Endpoint, frames: FrameSender, onRetire: () => void) {
    this.node = node;
    this.transport = transport;
    this.to = to;
    this.peer = formatEndpoint(to);
    this.frames = frames;
    this.onRetire = onRetire;
  }

  open(): void {
    this.node.spawn(`requests to ${this.peer}`, () => this.run());
  }

  request(payload: Uint8Array, deadline: number): Promise<Uint8Array> {
    const id = this.nextId;
    this.nextId = (id + 1) >>> 0;
    const { connection } = this;
    const copy = connection === undefined ? new Uint8Array(payload) : undefined;
    return new Promise((resolve, reject) => {
      const entry: PendingRequest = { id, payload: copy, heardBefore: this.heard, timer: undefined, resolve, reject };
      this.pending.set(id, entry);
      entry.timer = this.node.clock.timer(deadline, () => {
        this.expire(entry);
      });
      if (connection !== undefined) this.frames.send(connection, id, payload);
    });
  }

  /** Whether requests are in progress on this connection. The last of them closes a retired channel. */
  isBusyOn(connection: Connection): boolean {
    return this.connection === connection && this.pending.size > 0;
  }

  /** Stops accepting requests. */
  retire(): void {
    if (this.retired) return;
    this.retired = true;
    this.onRetire();
  }

  private async run(): Promise<void> {
    let connection: RequestConnection;
    try {
      connection = await this.transport.connect(this.to);
    } catch (error) {
      if (!isNetworkError(error)) throw error;
      this.end(error.code);
      return;
    }
    if (this.retired && this.pending.size === 0) {
      connection.reset();
      return;
    }
    this.connection = connection;
    for (const { id, payload } of this.pending.values()) {
      if (payload !== undefined) this.frames.send(connection, id, payload);
    }
    const settle = (message: Uint8Array): void => this.settle(message);
    try {
      for (;;) {
        const message = await connection.receive(settle);
        if (message === undefined) break;
        settle(message);
      }
    } catch (error) {
      if (!isNetworkError(error)) throw error;
    }
    connection.close();
    this.end("ECONNRESET");
  }

  private settle(message: Uint8Array): void {
    this.heard++;
    if (message.length < HEADER) {
      // The peer does not speak this protocol, so its messages cannot be matched to requests.
      this.connection?.reset();
      return;
    }
    const entry = this.pending.get(frameId(message));
    // The deadline has already passed.
    if (entry === undefined) return;
    this.pending.delete(entry.id);
    entry.timer?.cancel();
    entry.resolve(partOf(message, HEADER));
    if (this.retired && this.pending.size === 0) this.connection?.close();
  }

  private expire(entry: PendingRequest): void {
    this.pending.delete(entry.id);
    entry.reject(this.error("ETIMEDOUT"));
    // Nothing arrived on this connection since the request was made, so open a new one for later requests. The peer may
    // be back long before the old connection's next retransmission. Requests with longer deadlines may still succeed on
    // the old connection, so they stay.
    if (entry.heardBefore === this.heard) this.retire();
    if (this.retired && this.pending.size === 0) this.connection?.reset();
  }

  private end(code: NetworkErrorCode): void {
    this.retire();
    for (const entry of this.pending.values()) {
      entry.timer?.cancel();
      entry.reject(this.error(code));
    }
    this.pending.clear();
  }

  private error(code: NetworkErrorCode): NetworkError {
    return withoutStack(() => new NetworkError(code, "request", this.peer));
  }
}

class RequestService implements Service {
  readonly local: Endpoint;
  private readonly node: RequestHost;
  private readonly listener: Listener;
  private readonly handler: RequestHandler;
  private readonly frames: FrameSender;
  private readonly watch: AnswerWatch | undefined;
  private readonly connections = new Set<Connection>();
  private closed = false;

  constructor(
    node: RequestHost,
    listener: Listener,
    handler: RequestHandler,
    frames: FrameSender,
    watch?: AnswerWatch,
  ) {
    this.node = node;
    this.listener = listener;
    this.handler = handler;
    this.frames = frames;
    this.watch = watch;
    this.local = listener.local;
  }

  start(): void {
    this.node.spawn(`serve ${this.local.port}`, () => this.accept());
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.listener.close();
    for (const connection of this.connections) connection.reset();
    this.connections.clear();
  }

  private async accept(): Promise<void> {
    for (;;) {
      let connection: Connection;
      try {
        connection = await this.listener.accept();
      } catch (error) {
        if (this.closed && isNetworkError(error)) return;
        throw error;
      }
      if (this.closed) {
        connection.reset();
        return;
      }
      const peer = formatEndpoint(connection.peer);
      this.connections.add(connection);
      this.node.spawn(`serve ${peer}`, () => this.read(connection));
    }
  }

  private async read(connection: RequestConnection): Promise<void> {
    const crash = (error: unknown): void => this.node.fatal(error);
    const begin = (message: Uint8Array): void => {
      // Do not await the answer, so that several requests can be in progress. Do not start a task for it either, since
      // each task costs an event.
      if (message.length >= HEADER) this.answer(connection, message).catch(crash);
      else connection.reset();
    };
    try {
      for (;;) {
        const message = await connection.receive(begin);
        if (message === undefined) break;
        begin(message);
        if (message.length < HEADER) break;
      }
    } catch (error) {
      if (!isNetworkError(error)) throw error;
    }
    this.connections.delete(connection);
    connection.close();
  }

  private async answer(connection: Connection, message: Uint8Array): Promise<void> {
    const request = this.watch?.noteArrival() ?? 0;
    const reply = await this.handler(partOf(message, HEADER), connection.peer);
    this.watch?.noteAnswer(request);
    if (this.connections.has(connection)) this.frames.send(connection, frameId(message), reply);
  }
}

/** Sends the requests and replies of one node. */
class FrameSender {
  private readonly slab = new Slab();
  private readonly onError: (error: unknown) => void;

  constructor(node: RequestHost) {
    // After a network error, the connection has failed. The loop that receives from it sees that too, and handles it.
    this.onError = shortLived((error) => {
      if (!isNetworkError(error)) node.fatal(error);
    });
  }

  send(connection: RequestConnection, id: number, payload: Uint8Array): void {
    const frame = this.slab.take(HEADER + payload.length);
    frame[0] = id;
    frame[1] = id >>> 8;
    frame[2] = id >>> 16;
    frame[3] = id >>> 24;
    frame.set(payload, HEADER);
    const sent = connection.sendOwned === undefined ? connection.send(frame) : connection.sendOwned(frame);
    sent?.catch(this.onError);
  }
}

/** Returns the id of the request that a frame carries or answers. */
export function frameId(frame: Uint8Array): number {
  return (
    ((frame[0] as number) |
      ((frame[1] as number) << 8) |
      ((frame[2] as number) << 16) |
      ((frame[3] as number) << 24)) >>>
    0
  );
}
