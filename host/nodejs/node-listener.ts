import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { NetworkError } from "../network-error.ts";
import { formatEndpoint, type Connection, type Endpoint, type Listener } from "../network.ts";
import { Arrivals } from "./arrivals.ts";
import type { Lifetime } from "./lifetime.ts";
import { NodeConnection } from "./node-connection.ts";
import type { RealAddress } from "./node-network.ts";

/** The longest name of a host, in bytes. */
const LONGEST_NAME = 255;
/** Milliseconds for a greeting. Whoever takes longer does not speak this protocol, and must not keep a descriptor. */
const GREETING_TIMEOUT = 30_000;

/**
 * Accepts connections on a real port. Each connection starts with a greeting that names the connecting host: the length
 * of the name in one byte, then the name in UTF-8.
 */
export class NodeListener implements Listener {
  readonly local: Endpoint;
  private readonly lifetime: Lifetime;
  private readonly server: Server;
  private readonly address: RealAddress;
  private readonly connections: Arrivals<Connection>;
  private readonly forget: () => void;
  private readonly greeting = new Set<Socket>();
  private closed = false;

  /**
   * @param address where to listen
   * @param onFailure called if the port cannot be used
   */
  constructor(lifetime: Lifetime, local: Endpoint, address: RealAddress, onFailure: (error: unknown) => void) {
    this.lifetime = lifetime;
    this.local = local;
    this.address = address;
    this.connections = new Arrivals(lifetime);
    this.server = createServer({ noDelay: true }, (socket) => this.readGreeting(socket));
    this.forget = lifetime.hold(() => this.close());
    this.server.on("error", onFailure);
    this.server.on("listening", () => {
      if (!this.closed) address.opened((this.server.address() as AddressInfo).port);
    });
    this.server.listen({ host: address.host, port: address.port });
  }

  accept(): Promise<Connection> {
    return this.connections.take();
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.forget();
    this.address.closing();
    this.server.close();
    for (const socket of this.greeting) socket.resetAndDestroy();
    for (const connection of this.connections.clear()) connection.reset();
    this.connections.end(new NetworkError("ECONNABORTED", "accept", formatEndpoint(this.local)));
  }

  /** Reads the name of the connecting host. */
  private readGreeting(socket: Socket): void {
    let received = Buffer.alloc(0);
    const ignore = (): void => undefined;
    const take = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk]);
      const end = 1 + (received[0] as number);
      if (received.length < end) return;
      socket.off("data", take);
      forget();
      const peer = { host: received.toString("utf8", 1, end), port: socket.remotePort ?? 0 };
      const connection = new NodeConnection(socket, this.lifetime, this.local, peer, received.subarray(end));
      socket.off("error", ignore);
      this.connections.add(connection);
    };
    const timeout = setTimeout(() => socket.destroy(), GREETING_TIMEOUT);
    const forget = (): void => {
      clearTimeout(timeout);
      this.greeting.delete(socket);
    };
    this.greeting.add(socket);
    socket.on("close", forget);
    // Node would shut the socket down, and then refuse to reset it.
    socket.on("end", () => void (this.greeting.has(socket) && socket.destroy()));
    socket.on("data", take);
    // Ignore connections that break before the greeting.
    socket.on("error", ignore);
  }
}

/** Returns the greeting with which a connection starts. */
export function greetingOf(name: string): Buffer {
  const bytes = Buffer.from(name, "utf8");
  if (bytes.length > LONGEST_NAME) throw new RangeError(`a host's name may have ${LONGEST_NAME} bytes, got '${name}'`);
  return Buffer.concat([Buffer.of(bytes.length), bytes]);
}
