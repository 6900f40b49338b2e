import { previewValue } from "../../../topologies/operations/preview-value.ts";
import type { ByteChannel } from "../../program.ts";
import type { ServerConnection } from "./adapter.ts";

/** Thrown if a server gives no whole reply. Unlike any other error, this is no mistake of the adapter. */
export class NoReplyError extends Error {
  override readonly name = "NoReplyError";
}

const NEWLINE = 0x0a;

/** Reads lines and counted bytes, wherever the sender has divided its stream. */
export class ByteStream implements Pick<ServerConnection, "write" | "readLine" | "read" | "readBytes"> {
  private readonly channel: ByteChannel;
  private readonly onData: ((direction: "sent" | "received", bytes: Buffer) => void) | undefined;
  private unread = Buffer.alloc(0);
  private hasEnded = false;
  private pendingReads = 0;

  constructor(channel: ByteChannel, onData?: ByteStream["onData"]) {
    this.channel = channel;
    this.onData = onData;
  }

  /** Whether the connection is open, all that has arrived was read, and nobody waits for more. */
  get isIdle(): boolean {
    return !this.hasEnded && this.unread.length === 0 && this.pendingReads === 0;
  }

  write(data: string | Uint8Array): Promise<void> {
    const bytes = Buffer.from(data);
    if (bytes.length === 0) return Promise.resolve();
    this.onData?.("sent", bytes);
    const sent = this.channel.send(bytes).catch(throwBroken);
    // An adapter need not wait for a write, because its next read fails too.
    sent.catch(() => undefined);
    return sent;
  }

  async readLine(): Promise<string> {
    while (!this.unread.includes(NEWLINE)) await this.receive();
    return this.take(this.unread.indexOf(NEWLINE) + 1)
      .toString()
      .replace(/\r?\n$/, "");
  }

  async read(count?: number): Promise<string> {
    return (await this.readBytes(count)).toString();
  }

  async readBytes(count?: number): Promise<Buffer> {
    if (count !== undefined && !(Number.isInteger(count) && count >= 0))
      throw new TypeError(`cannot read ${previewValue(count)} bytes`);
    while (count === undefined ? !this.hasEnded : this.unread.length < count) await this.receive();
    return this.take(count ?? this.unread.length);
  }

  /** Drops a text if it has arrived and comes next. Returns whether it did. */
  skip(text: string): boolean {
    const isNext = this.unread.indexOf(text) === 0;
    if (isNext) this.take(Buffer.byteLength(text));
    return isNext;
  }

  private async receive(): Promise<void> {
    if (this.hasEnded) throw new NoReplyError("the server closed the connection");
    // A read that fails stays counted, because a broken connection is never idle.
    this.pendingReads++;
    const bytes = Buffer.from((await this.channel.receive().catch(throwBroken)) ?? []);
    this.pendingReads--;
    this.hasEnded = bytes.length === 0;
    if (!this.hasEnded) this.onData?.("received", bytes);
    this.unread = Buffer.concat([this.unread, bytes]);
  }

  private take(count: number): Buffer {
    const taken = this.unread.subarray(0, count);
    this.unread = this.unread.subarray(count);
    return taken;
  }
}

function throwBroken(cause: unknown): never {
  throw cause instanceof NoReplyError ? cause : new NoReplyError("the connection broke", { cause });
}
