import { NetworkError } from "../../../host/network-error.ts";
import { SOCKET_WINDOW, type Notice, type SocketOrder } from "../turns.ts";

/** A connection from the node itself to its program. It takes no time, has no faults, and is not traced. */
export class DirectConnection {
  private readonly fd: number;
  private readonly notify: (notice: Notice) => void;
  private readonly unread: Uint8Array[] = [];
  private readonly readers: (() => void)[] = [];
  private ending: "end" | "reset" | undefined;
  private bytesRead = 0;
  private isClosed = false;

  constructor(fd: number, notify: (notice: Notice) => void) {
    this.fd = fd;
    this.notify = notify;
  }

  /** Whether nothing more will arrive from the program. */
  get hasEnded(): boolean {
    return this.ending !== undefined;
  }

  send(bytes: Uint8Array): Promise<void> {
    if (this.isClosed) return Promise.reject(new NetworkError("EPIPE", "send", "localhost"));
    if (bytes.length > 0) this.notify({ kind: "data", fd: this.fd, bytes: new Uint8Array(bytes), isFull: false });
    return Promise.resolve();
  }

  /** Returns null at the end. @throws NetworkError ECONNRESET */
  async receive(): Promise<Uint8Array | null> {
    while (this.unread.length === 0 && !this.hasEnded)
      await new Promise<void>((resolve) => void this.readers.push(resolve));
    const bytes = this.unread.shift();
    if (bytes === undefined && this.ending === "reset") throw new NetworkError("ECONNRESET", "receive", "localhost");
    if (bytes === undefined) return null;
    this.bytesRead += bytes.length;
    if (this.bytesRead % SOCKET_WINDOW === 0) this.notify({ kind: "room", fd: this.fd });
    return bytes;
  }

  close(): void {
    if (this.isClosed) return;
    const { fd } = this;
    this.isClosed = true;
    this.notify(
      this.unread.length > 0 ? { kind: "broken", fd, error: "ECONNRESET" } : { kind: "end", fd, isGone: true },
    );
    this.perform({ kind: "shutdown", fd });
  }

  /** Takes what the program does at its end. */
  perform(order: SocketOrder): void {
    if (order.kind === "send" && this.isClosed) this.notify({ kind: "broken", fd: this.fd, error: "EPIPE" });
    else if (order.kind === "send") this.unread.push(order.bytes);
    else if (order.kind === "shutdown") this.ending ??= "end";
    else if (order.kind === "close") this.ending ??= order.hasUnread ? "reset" : "end";
    for (const wake of this.readers.splice(0)) wake();
  }
}
