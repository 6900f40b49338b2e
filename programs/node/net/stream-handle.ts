import { AsyncResource } from "node:async_hooks";
import { nodeBinding } from "../patches/patches.ts";
import { currentProcess } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { IMMEDIATE, Timeout } from "../process/timers.ts";

/** 0 for success, or the negative number of an error. */
export type Status = number;

/** Gets bytes, or the status that ends the stream. */
export type Reader = (result: Buffer | Status) => void;

/** How Node waits for a write, a shutdown or a connect. */
export interface HandleRequest {
  oncomplete?: ((status: Status, ...details: unknown[]) => void) | undefined;
}

export interface SocketAddress {
  readonly address: string;
  readonly family: string;
  readonly port: number;
}

type Field = "kReadBytesOrError" | "kArrayBufferOffset" | "kBytesWritten" | "kLastWriteWasAsync" | "kLastWriteErr";

/** Sets one of the numbers through which Node's native streams give their results to its JavaScript. */
function setResult(field: Field, value: number): void {
  binding ??= nodeBinding("stream_wrap");
  const index = binding[field] as number | undefined;
  if (index !== undefined) (binding["streamBaseState"] as Int32Array)[index] = value;
}

let binding: Record<string, unknown> | undefined;

/**
 * What stands behind a `net.Socket` in place of a native stream. It has the members that Node calls on those, so that
 * sockets, and all that is built on them, run Node's own code.
 */
export abstract class StreamHandle {
  readonly fd = -1;
  /** Otherwise, the parser of an HTTP server would read from it natively. */
  readonly isStreamBase = false;
  bytesRead = 0;
  bytesWritten = 0;
  /** Node sets these. */
  reading = false;
  onread: ((memory: ArrayBufferLike | undefined) => Uint8Array | undefined) | undefined;
  // These fields use `#`, so that printing a socket does not print the whole simulation.
  readonly #node: NodeProcess;
  #context = new AsyncResource("Simulated");
  #userBuffer: Uint8Array | undefined;
  #reader: Reader | undefined;

  constructor(node: NodeProcess) {
    this.#node = node;
  }

  get node(): NodeProcess {
    return this.#node;
  }

  /** The most bytes that the next read may have. */
  get readLimit(): number {
    return this.#reader === undefined ? (this.#userBuffer?.length ?? Infinity) : Infinity;
  }

  /** The bytes of writes that have not been sent yet. */
  abstract get writeQueueSize(): number;

  /** Sends bytes after all earlier ones. @returns the status if that is known at once; otherwise `done` gets it */
  abstract send(bytes: Buffer, done: (status: Status) => void): Status | undefined;

  /** Ends this direction after all writes. */
  abstract end(done: (status: Status) => void): void;

  abstract readStart(): Status;
  abstract readStop(): Status;
  abstract close(closed?: () => void): void;

  /** Gives all that arrives from now on to another reader than the socket. */
  redirect(reader: Reader): void {
    this.#reader = reader;
  }

  getAsyncId(): number {
    return this.#context.asyncId();
  }

  getProviderType(): number {
    return 0;
  }

  /** An agent calls this when it gives the socket to another request. */
  asyncReset(): void {
    this.#context = new AsyncResource("Simulated");
  }

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }

  shutdown(request: HandleRequest): Status {
    this.end(this.node.inThisContext((status) => request.oncomplete?.(status)));
    return 0;
  }

  writeBuffer(given: HandleRequest | null, bytes: Uint8Array): Status | HandleRequest {
    // Node 26 passes no request, and expects one back if the write is not done at once.
    const request: HandleRequest & { writeStatus?: null } = given ?? { writeStatus: null };
    let done: ((status: Status) => void) | undefined;
    this.bytesWritten += bytes.length;
    const status = this.send(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), (later) => done?.(later));
    if (status === undefined) done = this.node.inThisContext((later) => request.oncomplete?.(later));
    setResult("kBytesWritten", bytes.length);
    setResult("kLastWriteWasAsync", Number(status === undefined));
    setResult("kLastWriteErr", 0);
    return status ?? (given === null ? request : 0);
  }

  /** @param chunks buffers, or else chunks and their encodings in turns */
  writev(request: HandleRequest | null, chunks: (Buffer | string)[], areBuffers: boolean): Status | HandleRequest {
    const buffers = chunks.flatMap((chunk, at) => {
      if (!areBuffers && at % 2 === 1) return [];
      return [typeof chunk === "string" ? Buffer.from(chunk, chunks[at + 1] as BufferEncoding) : chunk];
    });
    return this.writeBuffer(request, Buffer.concat(buffers));
  }

  writeUtf8String(request: HandleRequest | null, text: string): Status | HandleRequest {
    return this.writeBuffer(request, Buffer.from(text));
  }

  writeLatin1String(request: HandleRequest | null, text: string): Status | HandleRequest {
    return this.writeBuffer(request, Buffer.from(text, "latin1"));
  }

  writeAsciiString(request: HandleRequest | null, text: string): Status | HandleRequest {
    return this.writeLatin1String(request, text);
  }

  writeUcs2String(request: HandleRequest | null, text: string): Status | HandleRequest {
    return this.writeBuffer(request, Buffer.from(text, "utf16le"));
  }

  /** Passes bytes, at most {@link readLimit}, or the end of the stream to the socket. */
  protected deliver(result: Buffer | Status): void {
    const isBytes = typeof result !== "number";
    if (isBytes) this.bytesRead += result.length;
    if (this.#reader !== undefined) return this.#reader(result);
    this.#context.runInAsyncScope(() => {
      if (isBytes) this.#userBuffer?.set(result);
      setResult("kReadBytesOrError", isBytes ? result.length : result);
      setResult("kArrayBufferOffset", isBytes ? result.byteOffset : 0);
      this.#userBuffer = this.onread?.(isBytes ? result.buffer : undefined) ?? this.#userBuffer;
    });
  }

  /** Runs something in the next turn of the event loop. */
  protected later(run: () => void, delay = IMMEDIATE): void {
    // A test may close its clients after the simulation, and wait for that.
    if (this.node.world.isOver && currentProcess() === undefined) process.nextTick(run);
    else new Timeout(this.node, delay, run);
  }
}
