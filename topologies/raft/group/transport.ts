import type { Host } from "../../../host/host.ts";
import { isNetworkError } from "../../../host/network-error.ts";
import type { Connection, Listener } from "../../../host/network.ts";
import type { MonotonicTime } from "../../../host/time.ts";
import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { acceptConnections } from "../../serving/accept-connections.ts";
import type { Message } from "../core/messages.ts";
import { trace } from "../events.ts";
import { decodeFrame, encodeFrame } from "./frames.ts";

/** The port on which nodes receive messages from each other. */
export const MESSAGE_PORT = 7200;

/** The pause before a failed connection is replaced. */
const PAUSE: Duration = 50 * MILLISECOND;
/**
 * The maximum number of messages that wait for one connection. The oldest are dropped beyond it, which Raft tolerates.
 */
const MAX_WAITING = 1_024;

/** The connection to another host and the messages waiting for it. */
class Link<M> {
  waiting: M[] = [];
  connection: Connection | undefined;
  busy = false;
  /** When the first unanswered frame was sent; undefined if there is none. */
  unansweredSince: MonotonicTime | undefined;
  readonly host: string;

  constructor(host: string) {
    this.host = host;
  }
}

/** What a {@link Transport} carries, and who receives it. */
export interface MessageEndpoint<M> {
  /** The host that a message is for. */
  hostOf(message: M): string;
  encode(message: M): Uint8Array;
  /** Takes the encoded messages of one frame, in order. */
  take(from: string, messages: readonly Uint8Array[]): void;
}

/** Sends the messages of one Raft group. */
export interface MessageTransport {
  /** Starts to receive messages. */
  start(): void;
  send(messages: readonly Message[]): void;
  /** Call it about once per tick. */
  tick(): void;
  end(): void;
}

/**
 * Sends messages between nodes, over one connection per direction. Messages that wait at the same time share a frame. A
 * message that cannot be sent is dropped: the protocol repeats what it needs.
 */
export class Transport<M> {
  private readonly host: Host;
  private readonly silence: Duration;
  private readonly endpoint: MessageEndpoint<M>;
  private readonly links = new Map<string, Link<M>>();
  private readonly accepted = new Set<Connection>();
  private listener: Listener | undefined;
  private ended = false;

  /** @param silence how long frames may remain unanswered before the connection is replaced */
  constructor(host: Host, silence: Duration, endpoint: MessageEndpoint<M>) {
    this.host = host;
    this.silence = silence;
    this.endpoint = endpoint;
  }

  /** Starts to receive messages. */
  start(): void {
    const { host } = this;
    this.listener = acceptConnections(host, MESSAGE_PORT, "accept nodes", (connection) => {
      host.spawn(`messages from ${connection.peer.host}`, () => this.receive(connection));
    });
  }

  send(messages: readonly M[]): void {
    if (this.ended) return;
    for (const message of messages) {
      const to = this.endpoint.hostOf(message);
      let link = this.links.get(to);
      if (link === undefined) this.links.set(to, (link = new Link(to)));
      if (link.waiting.length >= MAX_WAITING) link.waiting.shift();
      link.waiting.push(message);
    }
    for (const link of this.links.values()) {
      if (link.waiting.length === 0 || link.busy) continue;
      link.busy = true;
      // Send directly on an open connection: starting a task for each frame would take a fifth of the CPU time of
      // a cluster.
      if (link.connection === undefined) this.host.spawn(`messages to ${link.host}`, () => this.drain(link));
      else this.drain(link).catch((error: unknown) => this.host.fatal(error));
    }
  }

  /**
   * Replaces connections on which nothing was heard for too long. A connection that the network has cut may not report
   * an error for a long time.
   */
  tick(): void {
    const now = this.host.clock.monotonic();
    for (const link of this.links.values()) {
      const { unansweredSince, connection } = link;
      if (unansweredSince === undefined || now - unansweredSince <= this.silence) continue;
      link.unansweredSince = undefined;
      link.connection = undefined;
      connection?.reset();
    }
  }

  end(): void {
    this.ended = true;
    this.listener?.close();
    for (const connection of this.accepted) connection.reset();
    for (const { connection } of this.links.values()) connection?.reset();
  }

  private async drain(link: Link<M>): Promise<void> {
    // Yield once, so that messages that are queued by the code now running can share the frame.
    await Promise.resolve();
    while (link.waiting.length > 0 && !this.ended) {
      let frame: Uint8Array | undefined;
      try {
        link.connection ??= await this.connect(link);
        if (link.connection === undefined) break;
        frame = encodeFrame(link.waiting.map((message) => this.endpoint.encode(message)));
        link.waiting = [];
        link.unansweredSince ??= this.host.clock.monotonic();
        await link.connection.send(frame);
      } catch (error) {
        if (!isNetworkError(error)) throw error;
        link.connection = undefined;
        // The attempt to connect failed. Drop the waiting messages, which are outdated by now.
        if (frame === undefined) link.waiting = [];
        await this.host.clock.sleep(PAUSE);
      }
    }
    link.busy = false;
  }

  /** Connects, with a time limit. */
  private connect(link: Link<M>): Promise<Connection | undefined> {
    const { host } = this;
    return new Promise((resolve, reject) => {
      let late = false;
      const timer = host.clock.timer(this.silence, () => {
        late = true;
        link.waiting = [];
        resolve(undefined);
      });
      host.net.connect({ host: link.host, port: MESSAGE_PORT }).then(
        (connection) => {
          if (late || this.ended) connection.reset();
          if (late) return;
          timer.cancel();
          resolve(this.ended ? undefined : connection);
        },
        (error: unknown) => {
          if (late) return;
          timer.cancel();
          reject(error);
        },
      );
    });
  }

  private async receive(connection: Connection): Promise<void> {
    const from = connection.peer.host;
    this.accepted.add(connection);
    try {
      for (;;) {
        const bytes = await connection.receive();
        if (bytes === undefined || this.ended) break;
        const frame = decodeFrame(bytes);
        if (typeof frame === "string") {
          // The rest of the stream cannot be trusted either.
          trace(this.host, { kind: "frame-dropped", from, fault: frame });
          connection.reset();
          break;
        }
        const link = this.links.get(from);
        if (link !== undefined) link.unansweredSince = undefined;
        this.endpoint.take(from, frame);
      }
      connection.close();
    } catch (error) {
      if (!isNetworkError(error)) throw error;
    }
    this.accepted.delete(connection);
  }
}
