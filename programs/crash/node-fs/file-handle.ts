import { EventEmitter } from "node:events";
import fs from "node:fs";
import { createInterface, type Interface } from "node:readline";
import { Readable } from "node:stream";
import { nodeError } from "../disk/system-error.ts";
import { transferOf } from "./arguments.ts";

/** Performs an operation by name; see operations.ts. */
export type Perform = (name: string, ...args: readonly unknown[]) => Promise<unknown>;

/** Stands in for the `FileHandle` that `fs.promises.open` returns, for a file on the simulated disk. */
export class SimulatedFileHandle extends EventEmitter {
  /** -1 once the file is being closed. */
  fd: number;
  private readonly performNow: Perform;
  private readonly pending = new Set<Promise<unknown>>();
  private closing: Promise<void> | undefined;

  constructor(fd: number, perform: Perform) {
    super();
    this.fd = fd;
    this.performNow = perform;
  }

  appendFile(data: unknown, options?: unknown): Promise<unknown> {
    return this.perform("appendFile", this.fd, data, options);
  }

  chmod(mode: number): Promise<unknown> {
    return this.perform("fchmod", this.fd, mode);
  }

  chown(user: number, group: number): Promise<unknown> {
    return this.perform("fchown", this.fd, user, group);
  }

  close(): Promise<void> {
    if (this.fd === -1) return this.closing ?? Promise.resolve();
    const { fd } = this;
    this.fd = -1;
    // Like Node, wait for pending calls on the handle before closing it.
    const close = (): Promise<unknown> => this.performNow("close", fd);
    const closed = this.pending.size === 0 ? close() : Promise.allSettled(this.pending).then(close);
    this.closing = closed.then(() => undefined).finally(() => (this.closing = undefined));
    this.emit("close");
    return this.closing;
  }

  createReadStream(options: object = {}): Readable {
    return this.streamOf(fs.createReadStream, options);
  }

  createWriteStream(options: object = {}): fs.WriteStream {
    return this.streamOf(fs.createWriteStream, options);
  }

  datasync(): Promise<unknown> {
    return this.perform("fdatasync", this.fd);
  }

  async read(...range: [unknown, unknown?, unknown?, unknown?]): Promise<{ bytesRead: unknown; buffer: unknown }> {
    const [first, ...rest] = range;
    // The buffer may also be among the options, or be left to Node.
    const isOptions = !ArrayBuffer.isView(first) && (first === undefined || typeof first === "object");
    const args = isOptions ? [transferOf(first).given, first] : [first, ...rest];
    return { bytesRead: await this.perform("read", this.fd, ...args), buffer: args[0] };
  }

  readableWebStream(): unknown {
    return Readable.toWeb(this.createReadStream({ autoClose: false }));
  }

  readFile(options?: unknown): Promise<unknown> {
    return this.perform("readFile", this.fd, options);
  }

  readLines(options: object = {}): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }

  async readv(buffers: readonly ArrayBufferView[], position?: number): Promise<object> {
    return { bytesRead: await this.perform("readv", this.fd, buffers, position), buffers };
  }

  stat(options?: object): Promise<unknown> {
    return this.perform("fstat", this.fd, options);
  }

  sync(): Promise<unknown> {
    return this.perform("fsync", this.fd);
  }

  truncate(size = 0): Promise<unknown> {
    return this.perform("ftruncate", this.fd, size);
  }

  utimes(accessed: unknown, modified: unknown): Promise<unknown> {
    return this.perform("futimes", this.fd, accessed, modified);
  }

  async write(data: unknown, ...rest: readonly unknown[]): Promise<{ bytesWritten: unknown; buffer: unknown }> {
    return { bytesWritten: await this.perform("write", this.fd, data, ...rest), buffer: data };
  }

  writeFile(data: unknown, options?: unknown): Promise<unknown> {
    return this.perform("writeFile", this.fd, data, options);
  }

  private perform(name: string, ...args: readonly unknown[]): Promise<unknown> {
    if (this.fd === -1) return Promise.reject(Object.assign(nodeError("EBADF", "file closed"), { syscall: name }));
    const result = this.performNow(name, ...args).finally(() => this.pending.delete(result));
    this.pending.add(result);
    return result;
  }

  /** A stream works through the methods of the handle. Closing either closes the other. */
  private streamOf<Stream extends { close(): void }>(
    create: (path: string, options: object) => Stream,
    options: object,
  ): Stream {
    if (Reflect.get(options, "fs")) {
      throw nodeError("ERR_METHOD_NOT_IMPLEMENTED", "The FileHandle with fs method is not implemented");
    }
    const withCallback =
      (method: "close" | "sync" | "read" | "write" | "writev") =>
      (_fd: number, ...args: unknown[]): void => {
        const callback = args.pop() as (error: unknown, ...results: unknown[]) => void;
        (Reflect.apply(Reflect.get(this, method), this, args) as Promise<object | undefined>).then(
          // The count of bytes and the buffers, in this order.
          (result) => process.nextTick(callback, null, ...(Object.values(result ?? {}) as unknown[])),
          (error: unknown) => process.nextTick(callback, error, 0, args[0]),
        );
      };
    const functions = Object.fromEntries(
      (["close", "read", "write", "writev"] as const).map((name) => [name, withCallback(name)]),
    );
    const stream = create("", { ...options, fd: this.fd, fs: { ...fs, ...functions, fsync: withCallback("sync") } });
    this.on("close", () => stream.close());
    return stream;
  }

  async writev(buffers: readonly ArrayBufferView[], position?: number): Promise<object> {
    return { bytesWritten: await this.perform("writev", this.fd, buffers, position), buffers };
  }
}

// Lets a program write `await using file = await open(path)`, where this Node has it.
const { asyncDispose } = Symbol as { readonly asyncDispose?: symbol };
if (asyncDispose !== undefined) {
  Object.defineProperty(SimulatedFileHandle.prototype, asyncDispose, {
    value: function close(this: SimulatedFileHandle) {
      return this.close();
    },
  });
}
