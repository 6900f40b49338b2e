/**
 * `net.Socket` over the simulated network. The class stays Node's own, and only the methods that touch the system's
 * socket are replaced. So `node:http`, `fetch` and WebSocket libraries work on top of it as they are.
 */
import net, { type Socket } from "node:net";
import { codeOf, nodeError } from "../../../crash/library/disk/system-error.ts";
import type { Patches } from "../patches/patches.ts";
import { NO_TLS } from "../patches/refusals.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { IMMEDIATE, Timeout } from "../process/timers.ts";
import { addressOf, hostNamed, isLoopback, LOOPBACK, socketError } from "./addresses.ts";
import { FIN, SocketHandle } from "./socket-handle.ts";

/** The private members of a socket that matter here. */
interface NodeSocket extends Socket {
  readonly _handle?: { readonly fd?: number } | null;
  readonly _server?: { _connections: number; _emitCloseIfDrained(): void } | null;
  _undestroy(): void;
}

/** The options of `connect` and `listen`. */
export interface AddressOptions {
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string | null;
  readonly keepAlive?: boolean;
  readonly keepAliveInitialDelay?: number;
  readonly [other: string]: unknown;
}

type Normalized = [options: AddressOptions, callback: (() => void) | null];
type Done = (error?: Error | null) => void;

const MAX_PORT = 65_535;

const handles = new WeakMap<Socket, SocketHandle>();

/** Returns what stands behind a socket, which must belong to the current process. */
export function handleOf(node: NodeProcess, socket: NodeSocket | Socket): SocketHandle {
  if ("encrypted" in socket) node.refuse("used a TLS socket", NO_TLS);
  const handle = handles.get(socket) ?? ((socket as NodeSocket)._handle ? undefined : new SocketHandle(node, socket));
  if (handle?.node !== node) {
    const remedy =
      "create clients and agents inside the test's function, and load a library that keeps a pool with sim.import()";
    node.refuse("used a socket from outside this run", `which is not simulated: ${remedy}`);
  }
  handles.set(socket, handle);
  return handle;
}

/** Reads the arguments of `connect` or `listen` as Node does. */
export function normalized(args: readonly unknown[]): Normalized {
  const normalize = Reflect.get(net, "_normalizeArgs") as (args: readonly unknown[]) => Normalized;
  return Array.isArray(args[0]) ? (args[0] as Normalized) : normalize(args);
}

/** @throws RangeError as Node does */
export function portOf(given: unknown): number {
  const port = Number(given);
  if (Number.isInteger(port) && port >= 0 && port <= MAX_PORT) return port;
  throw nodeError("ERR_SOCKET_BAD_PORT", `Port should be >= 0 and < 65536. Received ${String(given)}.`, RangeError);
}

export function patchSockets(patches: Patches): void {
  const method = (name: string, simulated: (handle: SocketHandle, args: never, socket: NodeSocket) => unknown): void =>
    patches.replace(net.Socket.prototype, name, function (this: NodeSocket, node, args: unknown[], real) {
      // got wraps a plain stream in a TLS socket when it is loaded, only to find a class. Such a socket reaches
      // nothing.
      const isUnconnected = Boolean(this._handle) && (this._handle?.fd ?? -1) < 0;
      if (isUnconnected && !/^_(write|final)/.test(name)) return real.apply(this, args);
      // A library that the test's file has loaded may have kept the real standard output.
      const isOutput = "fd" in this && (this.fd === 1 || this.fd === 2);
      if (!isOutput) return simulated(handleOf(node, this), args as never, this) ?? this;
      if (name !== "_write") return real.apply(this, args);
      node.world.journal.output(node, String(args[0]));
      return (args[2] as Done)();
    });
  const bytesOf = (chunk: string | Buffer, encoding: BufferEncoding): Buffer =>
    typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk;
  const write = (handle: SocketHandle, bytes: Buffer, done: Done): void =>
    bytes.length === 0 ? done() : handle.write(bytes, done);

  patches.replace(net.Socket.prototype, "connect", function (this: NodeSocket, node, args: unknown[]) {
    connect(node, this, normalized(args));
    return this;
  });
  method("_read", (handle) => handle.read());
  method("_write", (handle, [chunk, encoding, done]: [Buffer, BufferEncoding, Done]) =>
    write(handle, bytesOf(chunk, encoding), done),
  );
  method("_writev", (handle, [chunks, done]: [{ chunk: Buffer; encoding: BufferEncoding }[], Done]) =>
    write(handle, Buffer.concat(chunks.map(({ chunk, encoding }) => bytesOf(chunk, encoding))), done),
  );
  method("_final", (handle, [done]: [Done]) => handle.write(FIN, done));
  method("_destroy", destroy);
  method("resetAndDestroy", ({ connection }, _, socket) => {
    connection?.reset();
    socket.destroy();
  });
  method("setTimeout", (handle, [milliseconds, listener]: [number, (() => void)?], socket) => {
    if (socket.destroyed) return;
    Object.assign(socket, { timeout: milliseconds });
    handle.setTimeout(milliseconds);
    if (listener !== undefined) socket[milliseconds === 0 ? "off" : "once"]("timeout", listener);
  });
  method(
    "setKeepAlive",
    (handle, [first, delay]: [(boolean | { enable?: boolean; initialDelay?: number })?, number?]) => {
      const { enable, initialDelay = 0 } = typeof first === "object" ? first : { enable: first, initialDelay: delay };
      handle.setKeepAlive(enable ? initialDelay : undefined);
    },
  );
  method("ref", (handle) => handle.setRef(true));
  method("unref", (handle) => handle.setRef(false));
  method("_getpeername", (handle) => handle.addressOf("peer"));
  method("_getsockname", (handle) => handle.addressOf("local"));
}

function connect(node: NodeProcess, socket: NodeSocket, [options, connected]: Normalized): void {
  if (options.path) node.refuse(`connected to the Unix socket ${options.path}`);
  if (options["onread"] !== undefined) node.refuse("used the option onread of a socket");
  // An empty name means this machine too.
  const host = options.host?.length ? options.host : "localhost";
  const port = portOf(options.port);
  const name = hostNamed(node, host, `connected to ${host}:${port}`);
  if (socket.destroyed) {
    // A socket can be used again.
    handles.delete(socket);
    socket._undestroy();
    Reflect.deleteProperty(socket, "write");
  }
  const handle = handleOf(node, socket);
  if (connected !== null) socket.once("connect", connected);
  Object.assign(socket, { connecting: true });
  handle.setRef();
  if (options.keepAlive === true) handle.setKeepAlive(options.keepAliveInitialDelay ?? 0);
  const isCurrent = (): boolean => !socket.destroyed && handles.get(socket) === handle;
  // Nobody listens on port 0, so the other machine refuses.
  const isHidden = name !== node.name && node.world.node(name).process?.ports.get(port) === false;
  node.after(
    node.host.net.connect({ host: name, port: isHidden ? 0 : port }),
    (connection) => {
      if (!isCurrent()) return connection.reset();
      handle.attach(connection);
      socket.emit("connect");
      socket.emit("ready");
      if (!socket.isPaused()) socket.read(0);
    },
    (error) => {
      if (!isCurrent()) return;
      const code = codeOf(error) ?? "ECONNREFUSED";
      const hint = isHidden ? `; ${name} listens there on ${LOOPBACK} only, not on 0.0.0.0` : "";
      node.world.journal.note(node.name, `cannot connect to ${name}:${port}: ${code}${hint}`);
      socket.destroy(
        socketError(code, "connect", { address: isLoopback(host) ? LOOPBACK : addressOf(node.world, name), port }),
      );
    },
  );
}

function destroy(handle: SocketHandle, [error, done]: [Error | null, Done], socket: NodeSocket): void {
  Object.assign(socket, { connecting: false });
  handle.close();
  done(error);
  // The system's socket closes in a later turn of the event loop.
  new Timeout(handle.node, IMMEDIATE, () => socket.emit("close", Boolean(error)));
  if (!socket._server) return;
  socket._server._connections--;
  socket._server._emitCloseIfDrained();
}
