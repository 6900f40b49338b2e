import type { Kernel } from "../kernel.ts";
import type { SimulatedConnection } from "./connection.ts";
import type { Segment } from "./segment.ts";
import { Waiters } from "./waiters.ts";

interface Unread {
  readonly bytes: Uint8Array;
  /** The event in which the message became readable. */
  readonly event: number;
}

/**
 * The receiving half of a connection. It puts segments in order, drops duplicates, and buffers messages that the node
 * has not read yet.
 */
export class IncomingStream {
  private readonly connection: SimulatedConnection;
  private readonly kernel: Kernel;
  private readonly receivers: Waiters<Uint8Array | undefined>;
  private expected: number;
  private early: Map<number, Segment> | undefined;
  private unread: Unread[] = [];
  private discarding = false;
  /** What the latest waiting call was given to handle messages at once. */
  private handler: ((message: Uint8Array) => void) | undefined;
  /** Whether that handler is running. Its call does not count as waiting then, so nothing wakes it. */
  private isHandling = false;
  /** True when the peer's FIN and everything before it have been received. */
  finished = false;

  constructor(connection: SimulatedConnection, firstSequence: number) {
    this.connection = connection;
    this.kernel = connection.host.kernel;
    this.receivers = new Waiters(this.kernel, connection.incarnation);
    this.expected = firstSequence;
  }

  get hasUnread(): boolean {
    return this.unread.length > 0;
  }

  get waitingTasks(): readonly string[] {
    return this.receivers.tasks;
  }

  /** Returns the next message, or undefined if there is none. */
  take(): Uint8Array | undefined {
    const next = this.unread.shift();
    if (next === undefined) return undefined;
    this.kernel.link(next.event);
    this.connection.other.outgoing.read(next.bytes.length);
    return next.bytes;
  }

  wait(handler?: (message: Uint8Array) => void): Promise<Uint8Array | undefined> {
    this.handler = handler;
    return this.receivers.wait();
  }

  /** Handles a segment that has arrived. Duplicates are ignored. */
  accept(segment: Segment): void {
    segment.received = true;
    if (segment.sequence < this.expected) return;
    if (segment.sequence !== this.expected) {
      this.early ??= new Map();
      this.early.set(segment.sequence, segment);
      return;
    }
    if (segment.kind === "data" && this.canHandleAtOnce) return this.handleAtOnce(segment);
    let readable = this.advance(segment);
    for (;;) {
      const next = this.early?.get(this.expected);
      if (next === undefined) break;
      this.early?.delete(next.sequence);
      readable = this.advance(next) || readable;
    }
    if (readable) this.serve();
  }

  /** Drops unread and future messages, because the node has closed the connection. */
  discard(): void {
    this.discarding = true;
    for (const { bytes } of this.unread.splice(0)) this.connection.other.outgoing.read(bytes.length);
    if (!this.isHandling) this.receivers.wakeAll(undefined);
  }

  /** Drops all unread messages. */
  clear(): void {
    this.unread = [];
    this.early = undefined;
  }

  /** @param reason creates an error for each waiting call */
  failAll(reason: () => Error): void {
    if (!this.isHandling) this.receivers.failAll(reason);
  }

  /** Whether a running node waits with a handler, and no further message becomes readable with the next one. */
  private get canHandleAtOnce(): boolean {
    const { incarnation } = this.connection;
    const isAlone = this.early === undefined || this.early.size === 0;
    const isAwaited = this.handler !== undefined && this.receivers.length === 1;
    return isAwaited && isAlone && incarnation.alive && !incarnation.paused;
  }

  /** Has the same effect as if the waiting call returned the message, and the node handled it and waited again. */
  private handleAtOnce(segment: Segment): void {
    const { connection, receivers } = this;
    this.pass(segment);
    const bytes = this.takeBytes(segment);
    connection.other.outgoing.read(bytes.length);
    receivers.enterFirst();
    this.isHandling = true;
    this.handler?.(bytes);
    this.isHandling = false;
    if (!connection.isOpen) receivers.hand(undefined);
  }

  /** Moves on to the segment after this one, which must be the next in order. */
  private pass({ stream, sequence }: Segment): void {
    const { kernel } = this;
    kernel.assert(stream === this.connection.other.outgoing, "a connection delivers only what its peer has sent");
    kernel.assert(sequence === this.expected && !this.finished, "a connection delivers in order, up to its FIN");
    this.expected = sequence + 1;
  }

  private takeBytes(segment: Segment): Uint8Array {
    this.kernel.assert(segment.content !== undefined, "a connection delivers each message only once");
    this.connection.host.handleMessage();
    return segment.takeBytes();
  }

  /** Handles the next segment in order. @returns whether the node has something new to read */
  private advance(segment: Segment): boolean {
    const { kernel } = this;
    const sender = this.connection.other.outgoing;
    this.pass(segment);
    if (segment.kind === "ack") {
      this.connection.established();
      return false;
    }
    if (segment.kind === "fin") {
      kernel.assert(this.expected === sender.segments, "a FIN follows all that was sent on its connection");
      this.finished = true;
      return true;
    }
    const bytes = this.takeBytes(segment);
    if (this.discarding) {
      sender.read(bytes.length);
      return false;
    }
    this.unread.push({ bytes, event: kernel.event });
    return true;
  }

  /**
   * Passes readable messages to waiting calls. The first one resumes in the current event, the others in separate
   * events.
   */
  private serve(): void {
    let first = true;
    while (this.receivers.length > 0 && (this.unread.length > 0 || this.finished)) {
      const message = this.take();
      if (first) this.receivers.hand(message);
      else this.receivers.wake(message);
      first = false;
    }
  }
}
