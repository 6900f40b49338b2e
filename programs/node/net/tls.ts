/** Gives each `TLSSocket` a handle that encrypts nothing. Servers, agents and the checks of options are Node's own. */
import https from "node:https";
import tls from "node:tls";
import { hiddenField, type Patches } from "../patches/patches.ts";
import { currentProcess } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { DuplexHandle, type StreamSocket } from "./duplex-handle.ts";
import { requireOwn, type NodeSocket } from "./socket.ts";
import { StreamHandle } from "./stream-handle.ts";
import { TcpHandle } from "./tcp-handle.ts";
import { linkedObjects, patchContexts, type NativeContext } from "./tls-contexts.ts";
import { TlsHandle } from "./tls-handle.ts";

/** The private members of a TLS socket that matter here. */
interface NodeTlsSocket extends tls.TLSSocket {
  readonly _tlsOptions: tls.TLSSocketOptions & { readonly pipe?: boolean; readonly pskCallback?: unknown };
}

export function patchTls(patches: Patches): void {
  patchContexts(patches);
  patches.replace(tls.TLSSocket.prototype, "_wrapHandle", wrapHandle);
  for (const [prefix, side] of [
    ["getPeer", "peer"],
    ["get", "own"],
  ] as const) {
    for (const format of ["", "X509"]) {
      const name = `${prefix}${format}Certificate`;
      patches.replace(tls.TLSSocket.prototype, name, function (this: NodeSocket, _, args: unknown[], real) {
        if (!(this._handle instanceof TlsHandle)) return real.apply(this, args);
        const chain = this._handle.chainOf(side);
        if (format === "X509") return chain[0];
        return side === "peer" && args[0] === true ? linkedObjects(chain) : (chain[0]?.toLegacyObject() ?? {});
      });
    }
  }

  // Each process has its own pool of connections.
  const agents = new WeakMap<NodeProcess, https.Agent>();
  let realAgent = https.globalAgent;
  patches.define(https, "globalAgent", {
    enumerable: true,
    get() {
      const node = currentProcess();
      if (node === undefined) return realAgent;
      if (!agents.has(node)) agents.set(node, new https.Agent({ keepAlive: true, scheduling: "lifo", timeout: 5_000 }));
      return agents.get(node);
    },
    set(agent: https.Agent) {
      const node = currentProcess();
      if (node === undefined) realAgent = agent;
      else agents.set(node, agent);
    },
  });
}

/** @param plain the socket that is upgraded; null if the TLS socket will connect by itself */
function wrapHandle(this: NodeTlsSocket, node: NodeProcess, [plain]: [NodeSocket | null]): TlsHandle {
  const options = this._tlsOptions;
  if (options.pskCallback) node.refuse("used TLS with a pre-shared key", "which is not simulated: use a certificate");
  if (plain !== null) requireOwn(node, plain);
  const given = plain?._handle;
  const below = handleBelow(node, plain);
  plain?.on("close", () => this.destroy());
  const secureContext = options.secureContext ?? tls.createSecureContext(options);
  const handle = new TlsHandle(node, below, {
    isServer: Boolean(options.isServer),
    context: secureContext.context as NativeContext,
    secured: (insists) => {
      const connecting = hiddenField(this, /^connect-options$/) as tls.ConnectionOptions | undefined;
      // A node's name rarely matches its certificate, so skip Node's check of the name. A program's own check runs.
      if (insists && connecting?.checkServerIdentity === tls.checkServerIdentity) {
        connecting.checkServerIdentity = () => undefined;
      }
    },
    close: (closed) => {
      Object.assign(this, { ssl: null });
      if (plain?._handle === null) process.nextTick(closed);
      else if (plain !== null && plain._handle === given) plain.once("close", closed).destroy();
      else below.close(closed);
    },
  });
  // Node and some libraries look for these.
  return Object.assign(handle, { _parent: below, _parentWrap: plain, _secureContext: secureContext });
}

function handleBelow(node: NodeProcess, plain: NodeSocket | null): StreamHandle {
  if (plain === null) return new TcpHandle(node);
  return plain._handle instanceof StreamHandle
    ? plain._handle
    : new DuplexHandle(node, plain as unknown as StreamSocket);
}
