/** `net.Server` over the simulated network, and the parts of Node's HTTP server that look at the real machine. */
import http from "node:http";
import net, { type Server, type Socket } from "node:net";
import tls from "node:tls";
import { codeOf, nodeError } from "../../../crash/library/disk/system-error.ts";
import type { Connection, Listener } from "../../../host/network.ts";
import { hiddenField, type Patches } from "../patches/patches.ts";
import { NO_TLS } from "../patches/refusals.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { addressOf, hostNamed, isLoopback, isWildcard, LOOPBACK, socketError } from "./addresses.ts";
import { handleOf, normalized, portOf } from "./socket.ts";

/** The private members of a server that matter here. */
interface NodeServer extends Server {
  _handle: object | null;
  _connections: number;
  readonly _unref: boolean;
  readonly allowHalfOpen: boolean;
  readonly pauseOnConnect: boolean;
  readonly keepAlive: boolean;
  /** In seconds. */
  readonly keepAliveInitialDelay: number;
}

/** The parsers of an HTTP server's connections. */
type ConnectionList = Record<"all" | "idle", () => { readonly socket: Socket }[]>;

export function patchServers(patches: Patches): void {
  patches.replace(net.Server.prototype, "listen", function (this: NodeServer, node, args: unknown[]) {
    listen(node, this, args);
    return this;
  });
  // Node takes this header from a cache that follows the real clock.
  patches.replace(
    http.ServerResponse.prototype,
    "_storeHeader",
    function (this: http.ServerResponse, _, [status, headers]: [string, object?], real) {
      const { sendDate } = this;
      const isGiven =
        this.hasHeader("date") ||
        Object.entries(headers ?? {})
          .flat(2)
          .some((text) => /^date$/i.test(String(text)));
      this.sendDate = false;
      real.call(this, sendDate && !isGiven ? `${status}Date: ${new Date().toUTCString()}\r\n` : status, headers);
      this.sendDate = sendDate;
    },
  );
}

function listen(node: NodeProcess, server: NodeServer, args: readonly unknown[]): void {
  const [options, listening] = normalized(args);
  const { host = "", path, signal } = options;
  if (server instanceof tls.Server) node.refuse("started a TLS server", NO_TLS);
  if (path) node.refuse(`listened on the Unix socket ${path}`);
  if (["fd", "handle", "_handle"].some((name) => options[name] !== undefined)) node.refuse("listened on a real socket");
  if (server._handle !== null)
    throw nodeError("ERR_SERVER_ALREADY_LISTEN", "Listen method has been called more than once without closing.");
  if (listening !== null) server.once("listening", listening);
  const wanted = portOf(options.port ?? 0);
  const name = hostNamed(node, host, `listened on ${host}`);
  const address = isWildcard(host) ? "0.0.0.0" : isLoopback(host) ? LOOPBACK : addressOf(node.world, name);
  const fail = (code: string): void =>
    process.nextTick(() => server.emit("error", socketError(code, "listen", { address, port: wanted })));
  if (name !== node.name) return fail("EADDRNOTAVAIL");
  let listener: Listener;
  try {
    listener = node.host.net.listen(wanted);
  } catch (error) {
    return fail(codeOf(error) ?? "EINVAL");
  }
  const { port } = listener.local;
  const handle = {
    close() {
      listener.close();
      node.ports.delete(port);
      handle.unref();
    },
    ref: () => node.keepAliveFor(listener, true),
    unref: () => node.keepAliveFor(listener, false),
    getsockname(found: object) {
      Object.assign(found, { address, family: "IPv4", port });
      return 0;
    },
  };
  server._handle = handle;
  if (!server._unref) handle.ref();
  if (signal instanceof AbortSignal) signal.addEventListener("abort", () => server.close(), { once: true });
  node.ports.set(port, address !== LOOPBACK);
  node.world.journal.note(node.name, `listens on ${address}:${port}`);
  node.world.changed();
  accept(node, server, listener);
  process.nextTick(() => {
    if (server._handle !== handle) return;
    try {
      server.emit("listening");
    } finally {
      tameHttpServer(node, server);
    }
  });
}

function accept(node: NodeProcess, server: NodeServer, listener: Listener): void {
  const accepted = (connection: Connection): void => {
    accept(node, server, listener);
    if (server._connections >= server.maxConnections) {
      connection.close();
      server.emit("drop");
      return;
    }
    const socket = Object.assign(new net.Socket({ allowHalfOpen: server.allowHalfOpen }), { server, _server: server });
    const handle = handleOf(node, socket);
    handle.attach(connection);
    if (server.keepAlive) handle.setKeepAlive(server.keepAliveInitialDelay * 1_000);
    if (server.pauseOnConnect) socket.pause();
    else socket.read(0);
    server._connections++;
    server.emit("connection", socket);
  };
  // It fails only when the server is closed.
  node.after(listener.accept(), accepted, () => undefined);
}

/** Called when a server has begun to listen. Does nothing unless it speaks HTTP. */
function tameHttpServer(node: NodeProcess, server: Server): void {
  // This real timer enforces headersTimeout and requestTimeout by the real clock, which native code reads.
  clearInterval(hiddenField(server, /connectionsCheckingInterval/) as NodeJS.Timeout | undefined);
  const list = hiddenField(server, /^http\.server\.connections$/) as ConnectionList | undefined;
  if (list === undefined) return;
  // They come ordered by their addresses in memory, and would be closed in that order.
  for (const name of ["all", "idle"] as const) {
    const unordered = list[name].bind(list);
    const ordered = () => unordered().sort((a, b) => handleOf(node, a.socket).serial - handleOf(node, b.socket).serial);
    Object.defineProperty(list, name, { value: ordered, configurable: true });
  }
}
