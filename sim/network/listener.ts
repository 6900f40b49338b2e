import { NetworkError } from "../../host/network-error.ts";
import { formatEndpoint, type Connection, type Endpoint, type Listener } from "../../host/network.ts";
import { never, type Incarnation } from "../incarnation.ts";
import type { SimulatedConnection } from "./connection.ts";
import type { HostStack } from "./host-stack.ts";
import { Waiters } from "./waiters.ts";

/** A listening port of one incarnation. */
export class SimulatedListener implements Listener {
  readonly local: Endpoint;
  readonly incarnation: Incarnation;
  /** Whether other machines are refused, as by a socket that is bound to 127.0.0.1. */
  isLoopbackOnly = false;
  /** Called with the name of each machine that is refused for that reason. */
  onRefused: ((host: string) => void) | undefined;
  private readonly host: HostStack;
  private readonly acceptors: Waiters<Connection>;
  private readonly ready: SimulatedConnection[] = [];
  private opening = 0;
  private open = true;

  constructor(host: HostStack, incarnation: Incarnation, local: Endpoint) {
    this.host = host;
    this.incarnation = incarnation;
    this.local = local;
    this.acceptors = new Waiters(host.kernel, incarnation);
  }

  /** @throws NetworkError ECONNABORTED if the node closes the listener before a connection arrives */
  accept(): Promise<Connection> {
    if (!this.incarnation.alive) return never();
    if (!this.open) return Promise.reject(this.closedError());
    const next = this.ready.shift();
    return next === undefined ? this.acceptors.wait() : Promise.resolve(next);
  }

  close(): void {
    if (!this.incarnation.alive || !this.open) return;
    this.open = false;
    this.host.listeners.delete(this.local.port);
    for (const connection of this.ready.splice(0)) connection.reset();
    this.acceptors.failAll(() => this.closedError());
  }

  get hasRoom(): boolean {
    return this.ready.length + this.opening < this.host.options.backlog;
  }

  get waitingTasks(): readonly string[] {
    return this.acceptors.tasks;
  }

  /** Called when a handshake takes a place in the backlog. */
  attempted(): void {
    this.opening++;
  }

  /** Called when a handshake fails. */
  givenUp(): void {
    this.opening--;
  }

  /** Called when a handshake is complete. */
  established(connection: SimulatedConnection): void {
    this.opening--;
    if (!this.incarnation.alive) return;
    if (!this.open) connection.reset();
    else if (this.acceptors.length > 0) this.acceptors.hand(connection);
    else this.ready.push(connection);
  }

  private closedError(): NetworkError {
    return new NetworkError("ECONNABORTED", "accept", formatEndpoint(this.local));
  }
}
