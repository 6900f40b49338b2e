import { NetworkError } from "../../host/network-error.ts";
import {
  formatEndpoint,
  type Connection,
  type DatagramSocket,
  type Endpoint,
  type Listener,
  type Network,
  type RequestHandler,
  type RequestOptions,
  type Service,
} from "../../host/network.ts";
import { Requests, type RequestHost } from "../../host/requests.ts";
import { shortLived } from "../../host/short-lived.ts";
import { EventKind } from "../event-kind.ts";
import { never, type Incarnation } from "../incarnation.ts";
import { Handshake } from "./handshake.ts";
import type { HeldPorts } from "./held-ports.ts";
import type { HostStack } from "./host-stack.ts";
import { OpenRequests } from "./open-requests.ts";

/** The network as seen by one incarnation. After the incarnation has ended, its calls have no effect. */
export class NodeNetwork implements Network {
  readonly hostName: string;
  readonly isOrdered: boolean;
  private readonly host: HostStack;
  private readonly incarnation: Incarnation;
  private readonly requests: Requests;
  private readonly open: OpenRequests;

  constructor(host: HostStack, incarnation: Incarnation, node: RequestHost) {
    this.hostName = host.name;
    this.isOrdered = host.fabric.isOrdered;
    this.host = host;
    this.incarnation = incarnation;
    this.requests = new Requests(node, this);
    this.open = new OpenRequests(host.kernel);
    host.retireConnection = shortLived((connection) => this.requests.retire(connection));
  }

  /** Only native programs use these, because Node and Go set SO_REUSEADDR on every listener. */
  get heldPorts(): HeldPorts {
    return this.host.heldPorts;
  }

  /** Returns the port of a connection within the node that does not use the network. */
  takeLocalPort(): number {
    return this.host.ephemeralEndpoint().port;
  }

  bind(port: number): DatagramSocket {
    return this.host.bind(this.incarnation, port);
  }

  listen(port: number): Listener {
    const listener = this.host.listen(this.incarnation, port);
    this.host.fabric.names?.listening(this.hostName, listener.local.port, false);
    return listener;
  }

  connect(to: Endpoint): Promise<Connection> {
    const { host, incarnation } = this;
    if (!incarnation.alive) return never();
    const peer: Endpoint = Object.freeze({ host: to.host, port: to.port });
    const target = host.find(to.host);
    return new Promise((resolve, reject) => {
      if (target !== undefined) {
        new Handshake(host, incarnation, target, peer, resolve, reject).begin();
        return;
      }
      // Fail after a round trip, like a real lookup. If the error came immediately, a node that retries in a loop would
      // never let time pass.
      const task = incarnation.currentTask;
      const fail = (): void => {
        reject(new NetworkError("EHOSTUNREACH", "connect", formatEndpoint(peer)));
      };
      host.kernel.complete(2 * host.linkTo(to.host).typicalDelay, EventKind.NET_CONNECT, task, {
        fire: () => {
          incarnation.deliver(task, fail);
        },
      });
    });
  }

  serve(port: number, handler: RequestHandler): Service {
    const service = this.requests.serve(port, handler, this.open);
    this.host.fabric.names?.listening(this.hostName, service.local.port, true);
    return service;
  }

  /** Returns how many requests the node has received before a moment and not answered. */
  unanswered(before: number): number {
    return this.open.countOlder(before);
  }

  request(to: Endpoint, request: Uint8Array, options: RequestOptions): Promise<Uint8Array> {
    this.host.kernel.observer?.noteRequest(this.hostName, to, request);
    return this.requests.request(to, request, options);
  }
}
