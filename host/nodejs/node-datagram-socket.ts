import { createSocket, type Socket } from "node:dgram";
import { NetworkError } from "../network-error.ts";
import { formatEndpoint, type Datagram, type DatagramSocket, type Endpoint } from "../network.ts";
import { Arrivals } from "./arrivals.ts";
import type { Lifetime } from "./lifetime.ts";
import { greetingOf } from "./node-listener.ts";
import type { RealAddress } from "./node-network.ts";

/** The largest payload of UDP over IPv4 without the sender's name. */
const LARGEST = 65_507 - 256;
/** The maximum number of datagrams that wait to be received. Further ones are dropped. */
const MAX_WAITING = 1024;

/** A UDP socket. Each datagram starts with the name of its sender, like a connection. */
export class NodeDatagramSocket implements DatagramSocket {
  readonly local: Endpoint;
  private readonly socket: Socket;
  private readonly address: RealAddress;
  private readonly resolve: (to: Endpoint) => Endpoint | undefined;
  private readonly name: Buffer;
  private readonly arrived: Arrivals<Datagram>;
  private readonly forget: () => void;
  private closed = false;

  /**
   * @param address where to listen
   * @param resolve returns the real address of an endpoint; undefined if nobody listens there
   * @param onFailure called if the port cannot be used
   */
  constructor(
    lifetime: Lifetime,
    local: Endpoint,
    address: RealAddress,
    resolve: (to: Endpoint) => Endpoint | undefined,
    onFailure: (error: unknown) => void,
  ) {
    this.local = local;
    this.address = address;
    this.resolve = resolve;
    this.name = greetingOf(local.host);
    this.arrived = new Arrivals(lifetime);
    this.forget = lifetime.hold(() => this.close());
    this.socket = createSocket("udp4");
    this.socket.on("error", onFailure);
    this.socket.on("message", (bytes, { port }) => {
      const end = 1 + (bytes[0] ?? 0);
      if (bytes.length < end || this.arrived.length >= MAX_WAITING) return;
      this.arrived.add({
        from: { host: bytes.toString("utf8", 1, end), port },
        bytes: new Uint8Array(bytes.subarray(end)),
      });
    });
    this.socket.on("listening", () => {
      if (!this.closed) address.opened(this.socket.address().port);
    });
    this.socket.bind(address.port, address.host);
  }

  send(to: Endpoint, bytes: Uint8Array): void {
    if (this.closed) throw new NetworkError("ECONNABORTED", "send", formatEndpoint(to));
    if (bytes.length > LARGEST) throw new NetworkError("EMSGSIZE", "send", formatEndpoint(to));
    const address = this.resolve(to);
    // A datagram that cannot be sent is lost, like any other.
    if (address === undefined) return;
    this.socket.send(Buffer.concat([this.name, bytes]), address.port, address.host, () => undefined);
  }

  receive(): Promise<Datagram> {
    return this.arrived.take();
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.forget();
    this.address.closing();
    this.socket.close();
    this.arrived.end(new NetworkError("ECONNABORTED", "receive", formatEndpoint(this.local)));
  }
}
