import type { Duration } from "../../../host/time.ts";
import { fail, type Errno } from "../abi/errors.ts";
import { DEVICE, type FileStatus } from "../abi/file-status.ts";
import { O, READABLE, WRITABLE } from "../abi/flags.ts";
import { decodeTime } from "../kernel/clocks.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { Task } from "../kernel/task.ts";
import { Description } from "./description.ts";
import type { OptionName } from "./socket-options.ts";

/** What all kinds of sockets have in common. Addresses are in the form of struct sockaddr. */
export abstract class Socket extends Description {
  readonly family: number;
  readonly type: number;
  /** The options that the program has set, with the bytes that it gave. */
  readonly options = new Map<OptionName, Buffer>();
  private readonly inode = this.kernel.takeUnnamedInode();

  constructor(kernel: LinuxKernel, family: number, type: number, flags: number) {
    super(kernel, O.RDWR | (flags & O.NONBLOCK));
    this.family = family;
    this.type = type;
  }

  abstract get isListening(): boolean;

  abstract get localAddress(): Buffer;

  /** Undefined if the socket is not connected. */
  abstract get peerAddress(): Buffer | undefined;

  get isConnected(): boolean {
    return this.peerAddress !== undefined;
  }

  abstract bind(address: Buffer): Task;

  abstract connect(address: Buffer): Task;

  abstract shutdown(reading: boolean, writing: boolean): void;

  listen(): void {
    fail("EOPNOTSUPP");
  }

  *accept(_flags: number): Task<Socket> {
    return fail("EOPNOTSUPP");
  }

  /** Returns and clears the error that SO_ERROR reports. */
  takeError(): Errno | undefined {
    return undefined;
  }

  setOption(name: OptionName, value: Buffer): void {
    this.options.set(name, value);
  }

  isSet(name: OptionName): boolean {
    return (this.options.get(name)?.readInt32LE() ?? 0) !== 0;
  }

  override *stat(): Task<FileStatus> {
    return { type: "socket", permissions: 0o777, device: DEVICE.unnamed, inode: this.inode };
  }

  protected awaitReadable(flags = 0): Task {
    return this.block(READABLE, flags, this.timeoutOf("SO_RCVTIMEO"));
  }

  protected awaitWritable(flags = 0): Task {
    return this.block(WRITABLE, flags, this.timeoutOf("SO_SNDTIMEO"));
  }

  protected timeoutOf(name: OptionName): Duration {
    const given = this.options.get(name);
    if (given === undefined) return Infinity;
    // With a negative time, Linux does not wait at all.
    return given.readBigInt64LE() < 0n ? 0 : Number(decodeTime(given, 1000)) || Infinity;
  }
}
