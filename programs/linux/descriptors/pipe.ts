import { fail } from "../abi/errors.ts";
import { DEVICE, type FileStatus } from "../abi/file-status.ts";
import { O, POLL, READABLE, WRITABLE } from "../abi/flags.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { Task } from "../kernel/task.ts";
import { Channel } from "./channel.ts";
import { Description, type Transfer } from "./description.ts";

export const PIPE_CAPACITY = 1 << 16;
/** A write of up to this size is never split. */
const PIPE_BUF = 4096;

/** One end of a pipe. */
export class Pipe extends Description {
  private readonly channel: Channel;
  private readonly inode: number;

  private constructor(kernel: LinuxKernel, flags: number, channel: Channel, inode: number) {
    super(kernel, flags);
    this.channel = channel;
    this.inode = inode;
  }

  /** Returns the end for reading and the end for writing. */
  static create(kernel: LinuxKernel, flags: number): Description[] {
    const channel = new Channel(PIPE_CAPACITY);
    const inode = kernel.takeUnnamedInode();
    channel.reader = new Pipe(kernel, flags | O.RDONLY, channel, inode);
    channel.writer = new Pipe(kernel, flags | O.WRONLY, channel, inode);
    return [channel.reader, channel.writer];
  }

  override events(): number {
    const { isEmpty, isShut, room } = this.channel;
    if (this.canRead) return (isEmpty ? 0 : READABLE) | (isShut ? POLL.HUP : 0);
    return (room >= PIPE_BUF ? WRITABLE : 0) | (isShut ? POLL.ERR : 0);
  }

  override *countUnread(): Task<number> {
    return this.channel.size;
  }

  override *read(length: number, transfer: Transfer): Task<Uint8Array> {
    if (length > 0) yield* this.block(READABLE);
    return yield* this.channel.take(length, transfer);
  }

  override write(bytes: Buffer): Task<number> {
    return this.writePieces(bytes, (rest) => this.writeSome(rest));
  }

  override *stat(): Task<FileStatus> {
    return { type: "pipe", permissions: 0o600, device: DEVICE.unnamed, inode: this.inode };
  }

  protected override *close(): Task {
    const { channel } = this;
    channel.isShut = true;
    if (this.canRead) channel.writer?.wake(POLL.ERR);
    else channel.reader?.wake(POLL.HUP);
  }

  private *writeSome(bytes: Buffer): Task<number> {
    const { channel } = this;
    if (bytes.length > channel.room) yield* this.block(WRITABLE);
    return channel.isShut ? fail("EPIPE") : channel.put(bytes);
  }
}
