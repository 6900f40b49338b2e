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

  wait(): Promise<Uint8Array | undefined> {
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
    this.receivers.wakeAll(undefined);
  }

  /** Drops all unread messages. */
  clear(): void {
    this.unread = [];
    this.early = undefined;
  }

  /** @param reason creates an error for each waiting call */
  failAll(reason: () => Error): void {
    this.receivers.failAll(reason);
  }

  /** Handles the next segment in order. @returns whether the node has something new to read */
  private advance(segment: Segment): boolean {
    const { kernel } = this;
    const sender = this.connection.other.outgoing;
    kernel.assert(segment.stream === sender, "a connection delivers only what its peer has sent");
    kernel.assert(
      segment.sequence === this.expected && !this.finished,
      "a connection delivers in order, up to its FIN",
    );
    this.expected = segment.sequence + 1;
    if (segment.kind === "ack") {
      this.connection.established();
      return false;
    }
    if (segment.kind === "fin") {
      kernel.assert(this.expected === sender.segments, "a FIN follows all that was sent on its connection");
      this.finished = true;
      return true;
    }
    kernel.assert(segment.content !== undefined, "a connection delivers each message only once");
    const bytes = segment.takeBytes();
    this.connection.host.handleMessage();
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
