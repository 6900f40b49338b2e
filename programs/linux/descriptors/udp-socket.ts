import { ipOfHost, isLoopback, isWildcard, LOOPBACK } from "../../process/sockets/addresses.ts";
import { fail, stopAtGap, type Errno } from "../abi/errors.ts";
import { POLL, WRITABLE } from "../abi/flags.ts";
import {
  ANY,
  decodeInternetAddress,
  encodeInternetAddress,
  FAMILY,
  SOCKET_TYPE,
  type InternetAddress,
} from "../abi/socket-address.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { Task } from "../kernel/task.ts";
import type { Transfer } from "./description.ts";
import { Socket } from "./socket.ts";
import { checkOwnAddress } from "./tcp-socket.ts";

const DNS_PORT = 53;
const SOME_PORT = 32_768;

/**
 * A UDP socket that carries no data. That is enough for a program that connects one to learn its own address, as
 * getaddrinfo does, and for a resolver, which finds that no name server runs.
 */
export class UdpSocket extends Socket {
  readonly isListening = false;
  private local = ANY;
  private peer: InternetAddress | undefined;
  private error: Errno | undefined;

  constructor(kernel: LinuxKernel, flags: number) {
    super(kernel, FAMILY.INET, SOCKET_TYPE.DGRAM, flags);
  }

  get localAddress(): Buffer {
    return encodeInternetAddress(this.local);
  }

  get peerAddress(): Buffer | undefined {
    return this.peer && encodeInternetAddress(this.peer);
  }

  override events(): number {
    return WRITABLE | (this.error === undefined ? 0 : POLL.ERR);
  }

  *bind(address: Buffer): Task {
    const { ip, port } = decodeInternetAddress(address);
    checkOwnAddress(this.kernel, this, ip);
    this.local = { ip, port: port || SOME_PORT };
  }

  *connect(address: Buffer): Task {
    const { hosts, hostName } = this.kernel.launch;
    this.peer =
      address.length >= 2 && address.readUInt16LE() === FAMILY.UNSPECIFIED ? undefined : decodeInternetAddress(address);
    if (this.peer === undefined) return;
    const isLocal = isLoopback(this.peer.ip) || isWildcard(this.peer.ip);
    this.local = { ip: isLocal ? LOOPBACK : ipOfHost(hosts, hostName), port: this.local.port || SOME_PORT };
  }

  shutdown(): void {
    stopAtGap("shut a UDP socket down");
  }

  override *read(_length: number, { flags }: Transfer): Task<Uint8Array> {
    yield* this.awaitReadable(flags);
    return fail(this.takeError() ?? "EAGAIN");
  }

  override *write(bytes: Buffer, { address }: Transfer): Task<number> {
    const { port } = address === undefined ? (this.peer ?? fail("EDESTADDRREQ")) : decodeInternetAddress(address);
    if (port !== DNS_PORT) stopAtGap(`sent a UDP datagram to port ${port}`, "configure it to use TCP");
    if (this.peer !== undefined) {
      this.error = "ECONNREFUSED";
      this.wake(POLL.ERR);
    }
    return bytes.length;
  }

  override takeError(): Errno | undefined {
    const { error } = this;
    this.error = undefined;
    return error;
  }
}
