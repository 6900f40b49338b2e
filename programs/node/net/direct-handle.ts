import type { ByteChannel } from "../../program.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { LOOPBACK, socketAddress, statusOf } from "./addresses.ts";
import { StreamHandle, type Status } from "./stream-handle.ts";

/** The size of the buffer into which Node reads. */
const MAX_CHUNK = 64 * 1024;

/** A connection from the node itself to its program. It takes no time, has no faults, and is not traced. */
export class DirectHandle extends StreamHandle {
  readonly writeQueueSize = 0;
  readonly #port: number;
  readonly #peerPort: number;
  readonly #post: (run: () => void) => void;
  /** What the program has not read. A status comes last. */
  readonly #incoming: (Buffer | Status)[] = [];
  /** What the node has not received. Null is the end of the stream. */
  readonly #outgoing: (Uint8Array | null)[] = [];
  readonly #receivers: (() => void)[] = [];
  #wantsData = false;
  #isReadDue = false;
  #hasPeerClosed = false;
  /** A closed peer answers the first write with a reset, so only the later ones fail. */
  #isReset = false;
  #isClosed = false;

  /** @param post runs code of the node, which must not run in a job of the program */
  constructor(node: NodeProcess, port: number, peerPort: number, post: (run: () => void) => void) {
    super(node);
    this.#port = port;
    this.#peerPort = peerPort;
    this.#post = post;
  }

  /** Returns the node's end of the connection. */
  createChannel(): ByteChannel {
    return {
      send: (bytes) => Promise.resolve(this.#arrive(Buffer.from(new Uint8Array(bytes).buffer))),
      receive: async () => {
        while (this.#outgoing.length === 0) await new Promise<void>((resolve) => void this.#receivers.push(resolve));
        return this.#outgoing[0] === null ? null : this.#outgoing.shift();
      },
      close: () => {
        this.#arrive(statusOf("EOF"));
        this.#hasPeerClosed = true;
      },
    };
  }

  send(bytes: Buffer): Status {
    if (this.#isReset) return statusOf("EPIPE");
    if (bytes.length === 0) return 0;
    this.#isReset = this.#hasPeerClosed;
    this.#leave(new Uint8Array(bytes));
    return 0;
  }

  end(done: (status: Status) => void): void {
    this.#leave(null);
    this.node.job(() => done(0));
  }

  close(closed?: () => void): void {
    this.#isClosed = true;
    this.#leave(null);
    if (closed !== undefined) this.node.job(closed);
  }

  reset(closed?: () => void): Status {
    this.close(closed);
    return 0;
  }

  readStart(): Status {
    this.#wantsData = true;
    this.#scheduleRead();
    return 0;
  }

  readStop(): Status {
    this.#wantsData = false;
    return 0;
  }

  getsockname(found: object): Status {
    Object.assign(found, socketAddress(LOOPBACK, this.#port));
    return 0;
  }

  getpeername(found: object): Status {
    Object.assign(found, socketAddress(LOOPBACK, this.#peerPort));
    return 0;
  }

  setNoDelay(): Status {
    return 0;
  }

  setKeepAlive(): Status {
    return 0;
  }

  ref(): void {
    // The server that has accepted the connection keeps the process alive.
  }

  unref(): void {
    // See `ref`.
  }

  #arrive(data: Buffer | Status): void {
    if (this.#hasPeerClosed || (typeof data !== "number" && data.length === 0)) return;
    this.#incoming.push(data);
    this.#scheduleRead();
  }

  #scheduleRead(): void {
    if (this.#isReadDue || !this.#wantsData || this.#isClosed || this.#incoming.length === 0) return;
    this.#isReadDue = true;
    this.node.job(() => this.#read());
  }

  #read(): void {
    this.#isReadDue = false;
    let data = this.#wantsData && !this.#isClosed ? this.#incoming.shift() : undefined;
    if (data === undefined) return;
    const max = Math.min(MAX_CHUNK, this.readLimit);
    if (typeof data !== "number" && data.length > max) {
      this.#incoming.unshift(data.subarray(max));
      data = data.subarray(0, max);
    }
    this.#scheduleRead();
    this.deliver(data);
  }

  #leave(bytes: Uint8Array | null): void {
    if (!this.node.isAlive || this.#hasPeerClosed) return;
    this.#post(() => {
      this.#outgoing.push(bytes);
      for (const wake of this.#receivers.splice(0)) wake();
    });
  }
}
