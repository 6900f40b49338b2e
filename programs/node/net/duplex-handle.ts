import type { Duplex } from "node:stream";
import { codeOf } from "../../crash/disk/system-error.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { statusOf } from "./addresses.ts";
import { StreamHandle, type Status } from "./stream-handle.ts";

/** The socket that Node puts around a stream of JavaScript, so that TLS can run on it. */
export interface StreamSocket {
  readonly stream: Duplex;
  readonly _handle: object;
}

/** Carries TLS over any stream, such as a tunnel. */
export class DuplexHandle extends StreamHandle {
  readonly #stream: Duplex;

  constructor(node: NodeProcess, { stream, _handle: native }: StreamSocket) {
    super(node);
    this.#stream = stream;
    // Node's listeners on the stream call these.
    Object.assign(native, {
      readBuffer: (bytes: Buffer) => this.deliver(bytes),
      emitEOF: () => this.deliver(statusOf("EOF")),
    });
  }

  get writeQueueSize(): number {
    return this.#stream.writableLength;
  }

  send(bytes: Buffer, done: (status: Status) => void): undefined {
    // Copy the bytes, because the writer may reuse its buffer while the stream still holds it.
    this.#stream.write(Buffer.from(bytes), (error) =>
      this.later(() => done(error ? statusOf(codeOf(error) ?? "EPIPE") : 0)),
    );
  }

  end(done: (status: Status) => void): void {
    this.#stream.end(() => done(0));
  }

  readStart(): Status {
    this.#stream.resume();
    return 0;
  }

  readStop(): Status {
    this.#stream.pause();
    return 0;
  }

  close(closed?: () => void): void {
    this.#stream.destroy();
    this.later(() => closed?.());
  }
}
