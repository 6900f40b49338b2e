/* oxlint-disable typescript/no-unsafe-class-instance-assignment -- Compiled programs run only on simulated hosts, whose network returns these classes. */
import { isNetworkError } from "../../../host/network-error.ts";
import { warnings } from "../../../host/warnings.ts";
import type { SimulatedConnection } from "../../../sim/network/connection.ts";
import { LAST_PORT } from "../../../sim/network/ephemeral-ports.ts";
import type { HeldPorts } from "../../../sim/network/held-ports.ts";
import type { SimulatedListener } from "../../../sim/network/listener.ts";
import type { NodeNetwork } from "../../../sim/network/node-network.ts";
import { CallError, FIRST_SOCKET } from "../calls.ts";
import type { DatagramOrder, SocketOrder } from "../turns.ts";
import { formatAddress, ipOfHost, isLoopback, isWildcard, LOOPBACK } from "./addresses.ts";
import { ConnectionAttempt } from "./connection-attempt.ts";
import { DirectConnection } from "./direct-connection.ts";
import { OpenUdpPorts } from "./open-udp-ports.ts";
import { TcpStream, type StreamOwner } from "./tcp-stream.ts";

/** A program may listen on one port with several sockets, such as one for loopback and one for its own address. */
interface OpenPort {
  readonly listener: SimulatedListener;
  bindings: readonly { readonly fd: number; readonly ip: string }[];
}

/** The sockets of one program on the simulated network. */
export class OpenSockets {
  /** Each address on which the program has listened so far. */
  readonly addresses = new Set<string>();
  private readonly udpPorts: OpenUdpPorts;
  private readonly owner: StreamOwner;
  private readonly hosts: readonly string[];
  private readonly ownIp: string;
  private readonly sockets = new Map<number, { perform(order: SocketOrder): void }>();
  private readonly openPorts = new Map<number, OpenPort>();
  /** Which of its own addresses the program has connected to, by the connecting end. */
  private readonly dialled = new WeakMap<SimulatedConnection, string>();
  private nextFd = FIRST_SOCKET;

  constructor(owner: StreamOwner, hosts: readonly string[]) {
    this.owner = owner;
    this.hosts = hosts;
    this.udpPorts = new OpenUdpPorts(owner, hosts);
    this.ownIp = ipOfHost(hosts, owner.host.name);
  }

  get ports(): number[] {
    return [...this.openPorts.keys()];
  }

  get heldPorts(): HeldPorts {
    return (this.owner.host.net as NodeNetwork).heldPorts;
  }

  isOpen(fd: number): boolean {
    return this.sockets.has(fd);
  }

  /** @throws ProgramStopped */
  perform(order: SocketOrder | DatagramOrder): void {
    if (!("fd" in order)) return this.udpPorts.perform(order);
    const socket = this.sockets.get(order.fd);
    if (order.kind === "close") this.sockets.delete(order.fd);
    socket?.perform(order);
  }

  /**
   * @param isShared whether the socket may overlap with those that listen already, as with SO_REUSEPORT
   * @throws CallError, NetworkError
   */
  listen(ip: string, port: number, isShared = false): { fd: number; local: string } {
    if (port < 0 || port > LAST_PORT) throw new CallError("EINVAL");
    if (!isWildcard(ip) && !this.isOwn(ip)) throw new CallError("EADDRNOTAVAIL");
    const isTaken = isWildcard(ip) ? this.openPorts.has(port) : this.findListener(ip, port) !== undefined;
    if (isTaken && !isShared) throw new CallError("EADDRINUSE");
    const open = this.openPorts.get(port) ?? this.openPort(port);
    const fd = this.nextFd++;
    this.bind(open, [...open.bindings, { fd, ip }]);
    this.addresses.add(formatAddress(isWildcard(ip) ? "0.0.0.0" : ip, open.listener.local.port));
    const perform = ({ kind }: SocketOrder): void => {
      const others = open.bindings.filter((binding) => binding.fd !== fd);
      if (kind === "close") this.bind(open, others);
    };
    this.sockets.set(fd, { perform });
    return { fd, local: formatAddress(isWildcard(ip) ? "::" : ip, open.listener.local.port) };
  }

  /** Begins a handshake, whose end the program learns from a notice. */
  connect(ip: string, port: number): { fd: number } {
    const { host, notify } = this.owner;
    const fd = this.nextFd++;
    const attempt = new ConnectionAttempt(host.clock, (error) => notify({ kind: "broken", fd, error }));
    this.sockets.set(fd, attempt);
    this.shakeHands(fd, attempt, isWildcard(ip) ? LOOPBACK : ip, port).catch((error: unknown) =>
      isNetworkError(error) ? attempt.fail(error.code) : host.fatal(error),
    );
    return { fd };
  }

  /** Returns undefined if the program does not listen on the port. */
  connectDirectly(port: number): DirectConnection | undefined {
    const [binding] = this.openPorts.get(port)?.bindings ?? [];
    if (binding === undefined) return undefined;
    const accepted = this.nextFd++;
    const connection = new DirectConnection(accepted, this.owner.notify);
    this.sockets.set(accepted, connection);
    const ip = isWildcard(binding.ip) ? LOOPBACK : binding.ip;
    const peer = formatAddress(ip, (this.owner.host.net as NodeNetwork).takeLocalPort());
    this.owner.notify({ kind: "accepted", fd: binding.fd, accepted, local: formatAddress(ip, port), peer });
    return connection;
  }

  private async shakeHands(fd: number, attempt: ConnectionAttempt, ip: string, port: number): Promise<void> {
    const { owner, hosts } = this;
    const isOwn = this.isOwn(ip);
    const host = isOwn ? owner.host.name : (hosts.find((name) => ipOfHost(hosts, name) === ip) ?? ip);
    // The network knows ports but no addresses. Nobody listens on port 0, so it refuses for an address that is not bound.
    const isUnbound = isOwn && this.findListener(ip, port) === undefined;
    const connection = (await owner.host.net.connect({ host, port: isUnbound ? 0 : port })) as SimulatedConnection;
    if (!attempt.end()) return connection.reset();
    if (isOwn) this.dialled.set(connection, ip);
    const local = formatAddress(isOwn ? ip : this.ownIp, connection.local.port);
    owner.notify({ kind: "connected", fd, local, peer: formatAddress(ip, port) });
    this.sockets.set(fd, new TcpStream(owner, fd, connection));
  }

  private openPort(port: number): OpenPort {
    const { host } = this.owner;
    const listener = host.net.listen(port) as SimulatedListener;
    const open = { listener, bindings: [] };
    listener.onRefused = (peer) => this.warnOfLoopback(open, peer);
    this.openPorts.set(listener.local.port, open);
    host.spawn("accept", async () => {
      try {
        for (;;) this.accept((await listener.accept()) as SimulatedConnection);
      } catch (error) {
        if (!isNetworkError(error, "ECONNABORTED")) throw error;
      }
    });
    return open;
  }

  /** Only a node counts, because the fault foreign-messages also tries ports that are rightly private. */
  private warnOfLoopback({ listener, bindings: [binding] }: OpenPort, peer: string): void {
    if (binding === undefined || !this.hosts.includes(peer)) return;
    const { host, port } = listener.local;
    warnings.add({ kind: "loopback-only", where: binding.ip, key: String(port), known: [host] });
  }

  private bind(open: OpenPort, bindings: OpenPort["bindings"]): void {
    open.bindings = bindings;
    open.listener.isLoopbackOnly = bindings.every(({ ip }) => isLoopback(ip));
    if (bindings.length > 0) return;
    open.listener.close();
    this.openPorts.delete(open.listener.local.port);
  }

  private accept(connection: SimulatedConnection): void {
    const dialled = this.dialled.get(connection.other);
    const ip = dialled ?? this.ownIp;
    const fd = this.findListener(ip, connection.local.port);
    if (fd === undefined) return connection.reset();
    const accepted = this.nextFd++;
    const peer = formatAddress(dialled ?? ipOfHost(this.hosts, connection.peer.host), connection.peer.port);
    this.owner.notify({ kind: "accepted", fd, accepted, local: formatAddress(ip, connection.local.port), peer });
    this.sockets.set(accepted, new TcpStream(this.owner, accepted, connection));
  }

  private findListener(ip: string, port: number): number | undefined {
    const { bindings = [] } = this.openPorts.get(port) ?? {};
    return (bindings.find((binding) => binding.ip === ip) ?? bindings.find((binding) => isWildcard(binding.ip)))?.fd;
  }

  private isOwn(ip: string): boolean {
    return isLoopback(ip) || ip === this.ownIp;
  }
}
