import type { Socket } from "node:net";
import { codeOf } from "../../../crash/library/disk/system-error.ts";
import type { Connection, Endpoint } from "../../../host/network.ts";
import { SimulatedConnection } from "../../../sim/network/connection.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { delayOf, Timeout } from "../process/timers.ts";
import { addressOf, LOOPBACK, socketError } from "./addresses.ts";
import { KeepAlive } from "./keep-alive.ts";

/**
 * A simulated connection cannot be closed in one direction. No write of a program is empty, so this says that no more
 * follow.
 */
export const FIN = Buffer.alloc(0);

/** TCP keeps no borders between writes. One in this many arrives in two pieces. */
const SPLIT_EVERY = 8;

let handles = 0;

/** What stands behind a `net.Socket` in place of the system's socket. */
export class SocketHandle {
  readonly node: NodeProcess;
  /** Rises with the time of creation. */
  readonly serial = handles++;
  connection: SimulatedConnection | undefined;
  private readonly socket: Socket;
  private bytesRead = 0;
  private bytesWritten = 0;
  private isReading = false;
  private wantsData = false;
  private hasEnded = false;
  private hasRef = true;
  private idle: Timeout | undefined;
  private keepAlive: KeepAlive | undefined;
  private keepAliveDelay: number | undefined;

  constructor(node: NodeProcess, socket: Socket) {
    this.node = node;
    this.socket = socket;
    // Node derives these from its handle.
    Object.defineProperties(socket, {
      pending: { get: () => this.connection === undefined || socket.destroyed, configurable: true },
      bytesRead: { get: () => this.bytesRead, configurable: true },
      _bytesDispatched: { get: () => this.bytesWritten, configurable: true },
    });
  }

  attach(connection: Connection): void {
    if (!(connection instanceof SimulatedConnection)) throw new TypeError("the connection is not a simulated one");
    const { socket } = this;
    this.connection = connection;
    Object.assign(socket, { connecting: false });
    this.idle?.refresh();
    this.setKeepAlive(this.keepAliveDelay);
    this.setRef(this.hasRef);
    this.node.world.cleanUps.push(() => {
      // A parser that is in use would keep its whole process in memory.
      const { parser } = socket as { readonly parser?: { remove?(): void; close?(): void } | null };
      parser?.remove?.();
      parser?.close?.();
    });
    if (this.wantsData) this.read();
  }

  /** Asks for the next bytes. */
  read(): void {
    const { connection } = this;
    this.wantsData = true;
    if (connection === undefined || this.isReading || this.hasEnded) return;
    this.isReading = true;
    this.node.after(
      connection.receive(),
      (bytes) => this.received(connection, bytes),
      (error) => {
        if (!this.socket.destroyed) this.socket.destroy(this.failure(error, "read"));
      },
    );
  }

  write(bytes: Buffer, done: (error?: Error | null) => void): void {
    const { connection, node, socket } = this;
    if (connection === undefined) {
      const closed = (): void => done(socketError("EPIPE", "write"));
      if (socket.connecting) socket.once("connect", () => this.write(bytes, done));
      else if (bytes === FIN) done();
      else closed();
      return;
    }
    if (!node.world.traffic.mayWrite(node)) return;
    if (bytes === FIN && this.hasEnded) {
      // Both directions are over now.
      connection.close();
      done();
      return;
    }
    this.idle?.refresh();
    this.bytesWritten += bytes.length;
    const splits = node.host.random("splits");
    const split = bytes.length > 1 && splits.chance(1, SPLIT_EVERY) ? splits.between(1, bytes.length - 1) : 0;
    // If this piece fails, so does the next.
    if (split > 0) connection.send(bytes.subarray(0, split)).catch(() => undefined);
    const sent = connection.send(bytes.subarray(split));
    if (bytes !== FIN) node.world.traffic.wrote(node, connection, bytes);
    // As in Node, a write that fits into the system's buffer is done at once. The next one then survives a destroy()
    // too.
    if (sent === connection.host.done) done();
    else
      node.after(
        sent,
        () => done(),
        (error) => done(bytes === FIN ? null : this.failure(error, "write")),
      );
  }

  close(): void {
    this.idle?.close();
    this.keepAlive?.stop();
    this.connection?.close();
    this.node.keepAliveFor(this, false);
  }

  setRef(hasRef = this.hasRef): void {
    const { socket } = this;
    this.hasRef = hasRef;
    const waits = socket.connecting || (this.connection !== undefined && (!this.hasEnded || socket.writableLength > 0));
    this.node.keepAliveFor(this, hasRef && waits && !socket.destroyed);
  }

  /** @param milliseconds 0 turns it off */
  setTimeout(milliseconds: number): void {
    this.idle?.close();
    this.idle = undefined;
    if (milliseconds === 0) return;
    const delay = delayOf(Math.min(milliseconds, 2 ** 31 - 1));
    this.idle = new Timeout(this.node, delay, () => this.socket.emit("timeout")).unref();
  }

  /** @param milliseconds undefined turns it off */
  setKeepAlive(milliseconds: number | undefined): void {
    const { node, connection } = this;
    this.keepAliveDelay = milliseconds;
    this.keepAlive?.stop();
    this.keepAlive =
      milliseconds === undefined || connection === undefined
        ? undefined
        : new KeepAlive(node, connection, milliseconds);
  }

  addressOf(side: "local" | "peer"): object {
    if (this.connection === undefined) return {};
    const { local, peer } = this.connection;
    const { host, port }: Endpoint = this.connection[side];
    return { address: local.host === peer.host ? LOOPBACK : addressOf(this.node.world, host), family: "IPv4", port };
  }

  private received(connection: SimulatedConnection, bytes: Uint8Array | undefined): void {
    const { socket } = this;
    this.isReading = false;
    if (socket.destroyed) return;
    this.idle?.refresh();
    this.keepAlive?.heard();
    if (bytes === undefined || bytes.length === 0) {
      this.hasEnded = true;
      socket.push(null);
      socket.read(0);
      this.setRef();
      return;
    }
    this.bytesRead += bytes.length;
    this.node.world.traffic.read(this.node, connection, bytes.length);
    if (!this.node.isAlive) return;
    if (socket.push(Buffer.from(bytes))) this.read();
  }

  private failure(error: unknown, syscall: string): Error {
    const code = codeOf(error) ?? "EPIPE";
    this.node.world.journal.note(
      this.node.name,
      `loses its connection to ${this.connection?.peer.host ?? ""}: ${code}`,
    );
    return socketError(code, syscall);
  }
}
