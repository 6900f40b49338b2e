import type { PacketMarks } from "../../../sim/network/datagram-socket.ts";
import { ipOfHost, isWildcard } from "../../process/sockets/addresses.ts";
import type { DatagramNotice } from "../../process/turns.ts";
import { fail, refuse, stopAtGap } from "../abi/errors.ts";
import { ANY, type InternetAddress } from "../abi/socket-address.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import { drawFreePort } from "./free-ports.ts";
import { isOwnAddress, overlaps } from "./tcp-socket.ts";
import type { UdpSocket } from "./udp-socket.ts";

const DNS_PORT = 53;
/** The multicast addresses, and the broadcast addresses of the machine's subnet and of any. */
const GROUP_ADDRESS = /^(22[4-9]|23\d)\.|^(10\.0|255\.255)\.255\.255$/;

export interface Datagram {
  readonly bytes: Buffer;
  readonly source: InternetAddress;
  readonly destination: InternetAddress;
  readonly marks: PacketMarks;
}

/**
 * The UDP sockets of a machine that have a port. A datagram for the machine itself arrives at once, and one for another
 * node travels over the simulated network; ../../process/sockets/open-udp-ports.ts has that half.
 */
export class UdpPorts {
  private readonly kernel: LinuxKernel;
  private readonly sockets = new Set<UdpSocket>();

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  /** Call this when the local address of a socket has changed. A closed socket has the port 0. */
  update(socket: UdpSocket, formerPort: number): void {
    const { port: newPort } = socket.local;
    if (newPort === 0) this.sockets.delete(socket);
    else this.sockets.add(socket);
    const port = newPort || formerPort;
    if (port === 0 || !this.isNode) return;
    const isReachable = this.findBound({ ip: this.ownIp, port }).length > 0;
    this.kernel.guest.orders.push({ kind: isReachable ? "udp-open" : "udp-close", port });
  }

  findBound(address: InternetAddress): UdpSocket[] {
    return [...this.sockets].filter(({ local }) => overlaps(local, address));
  }

  findFreePort(): number {
    return drawFreePort(this.kernel, (port) => this.findBound({ ...ANY, port }).length === 0);
  }

  /** A datagram for an address that no node has is lost. Only a resolver learns at once that no name server runs there. */
  send(datagram: Datagram): void {
    const { kernel } = this;
    const { source, destination, bytes, marks } = datagram;
    if (GROUP_ADDRESS.test(destination.ip))
      refuse("ENETUNREACH", "multicast or broadcast", "list the peers in its configuration");
    if (isOwnAddress(kernel, destination.ip)) {
      if (!this.deliver(datagram)) this.reportRefusal(source, destination);
      return;
    }
    const { hosts } = kernel.launch;
    const node = hosts.find((name) => ipOfHost(hosts, name) === destination.ip);
    if (node === undefined) {
      if (destination.port === DNS_PORT) this.reportRefusal(source, destination);
      return;
    }
    // All machines of clients have one address, so no answer could reach them.
    if (!this.isNode) stopAtGap("sent a UDP datagram from a client to a node", "configure it to use TCP");
    if (source.ip !== this.ownIp) fail("EINVAL");
    const wantsErrors = this.findReceiver(destination, source)?.peer !== undefined;
    kernel.guest.orders.push({
      kind: "udp-send",
      port: source.port,
      node,
      peer: destination,
      bytes,
      marks,
      wantsErrors,
    });
  }

  take(notice: DatagramNotice): void {
    const local = { ip: this.ownIp, port: notice.port };
    if (notice.kind === "udp-refused") return this.reportRefusal(local, notice.peer);
    const { bytes, peer: source, marks } = notice;
    this.deliver({ bytes: Buffer.from(bytes), source, destination: local, marks });
  }

  private get ownIp(): string {
    return ipOfHost(this.kernel.launch.hosts, this.kernel.launch.hostName);
  }

  private get isNode(): boolean {
    return this.kernel.launch.hosts.includes(this.kernel.launch.hostName);
  }

  /** Returns whether a socket was there for it. */
  private deliver(datagram: Datagram): boolean {
    const receiver = this.findReceiver(datagram.source, datagram.destination);
    receiver?.receive(datagram);
    return receiver !== undefined;
  }

  /** Only a connected socket learns that nobody has the port. */
  private reportRefusal(local: InternetAddress, peer: InternetAddress): void {
    const sender = this.findReceiver(peer, local);
    if (sender?.peer !== undefined) sender.noteRefusal();
  }

  /** Of the sockets that share a port, Linux prefers a connected one, then one with an address, and then the latest. */
  private findReceiver(source: InternetAddress, to: InternetAddress): UdpSocket | undefined {
    const willing = this.findBound(to).filter(({ peer }) => peer === undefined || overlaps(peer, source));
    return (
      willing.findLast(({ peer }) => peer !== undefined) ??
      willing.findLast(({ local }) => !isWildcard(local.ip)) ??
      willing.at(-1)
    );
  }
}
