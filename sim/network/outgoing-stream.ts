import type { Duration } from "../../host/time.ts";
import { EventKind } from "../event-kind.ts";
import type { EventToken, Kernel } from "../kernel.ts";
import type { SimulatedConnection } from "./connection.ts";
import { INITIAL_WINDOW, retransmissionWait, type ConnectionOptions } from "./connection-options.ts";
import type { Link } from "./link.ts";
import type { PacketStream } from "./packet.ts";
import { messageCost, Segment } from "./segment.ts";
import { Waiters } from "./waiters.ts";

/**
 * The sending half of a connection, with flow control, retransmission and back-pressure.
 *
 * The simulator knows at once what a real sender learns by waiting: whether a segment will arrive and be acknowledged.
 * So a successful segment costs a single event, its arrival, and only missing segments need timers. The node observes
 * the same behaviour as with real timers.
 */
export class OutgoingStream implements PacketStream {
  lateUntil: Duration = 0;
  private readonly connection: SimulatedConnection;
  private readonly kernel: Kernel;
  private readonly link: Link;
  private readonly reverse: Link;
  private readonly options: ConnectionOptions;
  private readonly senders: Waiters<void>;
  private nextSequence: number;
  private over = false;
  /** Segments that the node has sent, but that wait for the receive window or for an answer from the peer. */
  private unsent: Segment[] = [];
  private unsentBytes = 0;
  /** Bytes in flight to the peer's node or not read by it yet. */
  private outstanding = 0;
  /** The limit of {@link outstanding}. */
  private window: number;
  /** Bytes that the peer's node has read, but whose window update has not arrived yet. */
  private credit = 0;
  private creditPending = false;
  /** True if the first window update did not get through, so that the window must be probed. */
  private probing = false;
  /** Segments to retransmit, in sequence order. */
  private missing: Segment[] = [];
  /** Since when the peer has not answered, although an answer is due; -1 if none is. */
  private silentSince: Duration = -1;
  private doublings = 0;
  private timer: EventToken | undefined;
  private timerAt: Duration = 0;
  /**
   * Missing segments with a smaller packet number are known to be lost, because the peer has acknowledged a later
   * packet.
   */
  private lostBefore = 0;
  private finSent = false;
  /** The event in which the latest request was sent. */
  private requestEvent = -1;
  /** TCP_USER_TIMEOUT; 0 if the node has not set it. */
  private userTimeout: Duration = 0;
  /** Ends the connection if the receive window stays closed for the user timeout. */
  private windowTimer: EventToken | undefined;

  /** @param firstSequence 0 for the connecting end, whose first segment completes the handshake, otherwise 1 */
  constructor(connection: SimulatedConnection, link: Link, reverse: Link, firstSequence: number) {
    this.connection = connection;
    this.kernel = connection.host.kernel;
    this.options = connection.host.options;
    this.window = Math.min(INITIAL_WINDOW, this.options.receiveWindow);
    this.link = link;
    this.reverse = reverse;
    this.senders = new Waiters(this.kernel, connection.incarnation);
    this.nextSequence = firstSequence;
  }

  get waitingTasks(): readonly string[] {
    return this.senders.tasks;
  }

  /** The number of segments so far, including the one of the handshake. */
  get segments(): number {
    return this.nextSequence;
  }

  get requests(): OutgoingStream {
    return this.connection.accepted ? this.connection.other.outgoing : this;
  }

  /** Whether an answer of the peer is overdue. */
  get isStalled(): boolean {
    return this.silentSince >= 0;
  }

  /** Limits how long data may stay unacknowledged, or wait for the receive window; see TCP_USER_TIMEOUT in tcp(7). */
  setUserTimeout(timeout: Duration): void {
    if (this.over || timeout === this.userTimeout) return;
    this.userTimeout = timeout;
    if (this.isStalled) this.armRetransmission();
    this.restartWindowTimer();
  }

  /** Sends the ACK that completes the handshake. */
  acknowledgeOpening(): void {
    this.enqueue("ack", undefined);
  }

  /**
   * Queues a message for sending.
   *
   * @param message a copy that nobody else holds
   * @returns whether the send buffer has room for more; if not, {@link whenRoom} resolves once it has
   */
  send(message: Uint8Array): boolean {
    this.enqueue("data", message);
    return this.unsentBytes < this.options.sendBuffer;
  }

  whenRoom(): Promise<void> {
    return this.senders.wait();
  }

  /** Sends a FIN after all messages sent so far. */
  finish(): void {
    if (this.over || this.finSent) return;
    this.finSent = true;
    this.enqueue("fin", undefined);
  }

  /** Stops sending. Segments in flight are not affected. @param reason creates an error for each waiting send() */
  stop(reason: () => Error): void {
    this.over = true;
    this.unsent = [];
    this.unsentBytes = 0;
    this.missing = [];
    this.disarm();
    this.restartWindowTimer();
    this.senders.failAll(reason);
  }

  breakConnection(): void {
    this.connection.other.peerReset();
    this.connection.peerReset();
  }

  divertRequests(): void {
    const client = this.connection.accepted ? this.connection.other : this.connection;
    client.host.retireConnection?.(client);
  }

  /** Handles the arrival of a segment at the peer's machine. */
  arrived(segment: Segment): void {
    const receiver = this.connection.other;
    if (!receiver.host.powered) {
      segment.link.dropped(segment, "host-down");
      this.missed(segment);
      return;
    }
    if (this.isOvertaken(segment)) receiver.peerReset();
    if (segment.kind === "data" && receiver.refuses(segment)) segment.link.refused(segment);
    else segment.link.delivered(segment);
    if (receiver.refuses(segment)) {
      receiver.answerWithReset(segment);
      return;
    }
    const delay = this.reverse.acknowledgementDelay();
    // Handle the acknowledgement before the delivery, because the delivery may run code of the peer's node.
    if (delay < 0) this.missed(segment);
    else if (this.silentSince >= 0) this.answered(segment, delay);
    receiver.incoming.accept(segment);
    if (receiver.incoming.finished) this.connection.sentAll();
  }

  /**
   * Schedules the retransmission of a segment, because the segment, the peer's answer or the acknowledgement was lost.
   */
  missed(segment: Segment): void {
    if (this.over) return;
    // Search from the end, where most segments belong. A broken link can leave thousands of them here.
    let place = this.missing.length;
    while (place > 0 && (this.missing[place - 1] as Segment).sequence > segment.sequence) place--;
    if (this.missing[place - 1] === segment) return;
    this.missing.splice(place, 0, segment);
    if (this.silentSince < 0) this.silentSince = this.kernel.now;
    if (this.timer === undefined) this.armRetransmission();
  }

  /**
   * Called when a segment is held or slow. It is not lost, but the time without an answer counts towards the timeout.
   */
  stalled(): void {
    if (this.over) return;
    if (this.silentSince < 0) this.silentSince = this.kernel.now;
    if (this.timer === undefined) this.armRetransmission();
  }

  /** Called when the peer's node has read a message of this length. */
  read(length: number): void {
    if (this.over) return;
    const cost = messageCost(length);
    this.kernel.assert(this.credit + cost <= this.outstanding, "a receive window opens only by what was sent into it");
    if (this.unsent.length === 0) {
      this.outstanding -= cost;
      return;
    }
    // A sender may be waiting for the window, which opens when the window update has arrived.
    this.credit += cost;
    if (!this.creditPending) this.awaitCredit();
  }

  /** Whether delivery is ordered, and a later message of this host has reached the listener on another connection. */
  private isOvertaken({ kind, received, sentBy }: Segment): boolean {
    const { accepted, peer } = this.connection;
    return kind === "data" && !received && !accepted && this.link.order?.admit(peer.port, sentBy, this) === false;
  }

  private enqueue(kind: "ack" | "data" | "fin", bytes: Uint8Array | undefined): void {
    if (this.over) return;
    const { event } = this.kernel;
    const segment = new Segment(this.link, this, kind, this.nextSequence++, bytes, event);
    const { names } = this.connection.host.fabric;
    if (names !== undefined && bytes !== undefined) segment.label = names.ofSegment(segment, this.connection, bytes);
    if (names !== undefined && (bytes?.length ?? 0) > 0 && this.requests === this) {
      segment.isRequest = event !== this.requestEvent;
      this.requestEvent = event;
    }
    if (this.unsent.length === 0 && this.mayTransmit()) {
      this.transmit(segment);
    } else {
      this.unsent.push(segment);
      this.unsentBytes += segment.cost;
      if (this.unsent.length === 1) this.restartWindowTimer();
    }
  }

  /**
   * Returns whether new segments may be sent. After a retransmission without an answer, only the retransmitted segment
   * is in flight.
   */
  private mayTransmit(): boolean {
    return this.outstanding < this.window && this.doublings === 0;
  }

  private transmit(segment: Segment): void {
    this.outstanding += segment.cost;
    this.link.transmit(segment);
  }

  private transmitUnsent(): void {
    let count = 0;
    for (const segment of this.unsent) {
      if (!this.mayTransmit()) break;
      count++;
      this.unsentBytes -= segment.cost;
      this.kernel.link(segment.sentBy);
      this.transmit(segment);
    }
    if (count > 0) {
      this.unsent.splice(0, count);
      this.restartWindowTimer();
    }
    // Otherwise a sender could wait for ever, and its node would be blamed for the lack of progress.
    this.kernel.assert(this.unsent.length > 0 || this.unsentBytes === 0, "an empty send buffer has all its room");
    if (this.unsentBytes < this.options.sendBuffer) this.senders.wakeAll();
  }

  /**
   * Called when the peer answers again. Missing segments that were sent before the acknowledged one are lost, and are
   * retransmitted as soon as the acknowledgement arrives (RFC 8985). Segments sent later may still arrive.
   */
  private answered(segment: Segment, delay: Duration): void {
    if (this.over) return;
    const heldBack = this.doublings > 0 && this.unsent.length > 0;
    this.doublings = 0;
    this.missing = this.missing.filter((other) => !other.received && other !== segment);
    this.silentSince = this.missing.length === 0 ? -1 : this.kernel.now;
    const lost = this.missing.some((other) => other.number < segment.number);
    if (lost || heldBack) {
      this.lostBefore = segment.number;
      this.arm(delay);
    } else if (this.missing.length === 0) {
      this.disarm();
    }
  }

  private get firstRetransmission(): Duration {
    return Math.max(this.options.minimumRetransmission, 2 * (this.link.typicalDelay + this.reverse.typicalDelay));
  }

  /** Linux counts the user timeout from the first retransmission, or from the first probe of a closed window. */
  private get timeout(): Duration {
    return this.userTimeout === 0 ? this.options.timeout : this.firstRetransmission + this.userTimeout;
  }

  /** Without a user timeout, a peer that answers may keep its window closed forever. */
  private restartWindowTimer(): void {
    const { kernel } = this;
    if (this.windowTimer !== undefined) kernel.cancel(this.windowTimer);
    this.windowTimer = undefined;
    if (this.userTimeout === 0 || this.unsent.length === 0 || this.outstanding < this.window) return;
    const fire = (): void => {
      this.windowTimer = undefined;
      this.connection.fail("ETIMEDOUT");
    };
    this.windowTimer = kernel.token(kernel.schedule(this.timeout, EventKind.NET_RETRANSMIT, undefined, { fire }));
  }

  private armRetransmission(): void {
    const wait = retransmissionWait(this.firstRetransmission, this.doublings);
    this.arm(Math.min(wait, Math.max(0, this.silentSince + this.timeout - this.kernel.now)));
  }

  private arm(delay: Duration): void {
    const { kernel } = this;
    const at = kernel.now + delay;
    if (this.timer !== undefined) {
      if (this.timerAt <= at) return;
      kernel.cancel(this.timer);
    }
    this.timerAt = at;
    const fire = (): void => {
      this.timer = undefined;
      this.retransmit();
    };
    this.timer = kernel.token(kernel.schedule(delay, EventKind.NET_RETRANSMIT, undefined, { fire }));
  }

  private disarm(): void {
    this.lostBefore = 0;
    if (this.timer === undefined) return;
    this.kernel.cancel(this.timer);
    this.timer = undefined;
  }

  private retransmit(): void {
    if (this.over) return;
    if (this.lostBefore > 0) {
      const lost = this.missing.filter((segment) => segment.number < this.lostBefore);
      this.missing = this.missing.filter((segment) => segment.number >= this.lostBefore);
      this.lostBefore = 0;
      for (const segment of lost) this.link.transmit(segment);
      this.transmitUnsent();
      if (this.missing.length > 0 && this.timer === undefined) this.armRetransmission();
      return;
    }
    if (this.silentSince < 0) return;
    if (this.kernel.now - this.silentSince >= this.timeout) {
      this.connection.fail("ETIMEDOUT");
      return;
    }
    this.doublings++;
    const segment = this.missing.shift();
    if (segment !== undefined) this.link.transmit(segment);
    // Keep the timer running even if this segment will arrive, because its acknowledgement may be lost or a clog may
    // hold it.
    if (this.timer === undefined) this.armRetransmission();
  }

  private awaitCredit(): void {
    this.creditPending = true;
    const delay = this.reverse.acknowledgementDelay();
    const wait = delay >= 0 ? delay : this.options.minimumRetransmission;
    // A lost window update also counts as silence of the peer. Otherwise the sender could wait forever.
    if (delay < 0) {
      this.probing = true;
      this.stalled();
    }
    this.kernel.schedule(wait, EventKind.NET_WAKE, undefined, {
      fire: () => {
        this.creditArrived(delay >= 0);
      },
    });
  }

  /**
   * @param known whether the window update arrived; if not, the window is probed again until an update arrives or the
   * stream ends
   */
  private creditArrived(known: boolean): void {
    if (this.over) return;
    if (!known) {
      this.awaitCredit();
      return;
    }
    this.creditPending = false;
    this.outstanding -= this.credit;
    // Like Linux's autotuning: a window that holds the sender back doubles with each round trip in which it is read.
    this.window = Math.min(this.window + this.credit, this.options.receiveWindow);
    this.credit = 0;
    if (this.probing && this.missing.length === 0) {
      this.silentSince = -1;
      this.doublings = 0;
      this.disarm();
    }
    this.probing = false;
    this.transmitUnsent();
  }
}
