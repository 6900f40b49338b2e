import type { Timer } from "../../../host/clock.ts";
import { SECOND, type Duration } from "../../../host/time.ts";
import type { SimulatedConnection } from "../../../sim/network/connection.ts";
import type { NodeProcess } from "../process/node-process.ts";

/** What `socket.setKeepAlive` sets, according to Node's documentation. */
const INTERVAL = SECOND;
const MAX_PROBES = 10;
/** Linux's tcp_keepalive_time, which applies if the program gives no delay. */
const DEFAULT_DELAY = 7_200 * SECOND;

/**
 * The probes of TCP on an idle connection. Without them, a client that only listens never learns that its server lost
 * power.
 */
export class KeepAlive {
  private readonly node: NodeProcess;
  private readonly connection: SimulatedConnection;
  private readonly delay: Duration;
  private timer: Timer | undefined;
  private unanswered = 0;
  private isStopped = false;

  constructor(node: NodeProcess, connection: SimulatedConnection, seconds: number) {
    this.node = node;
    this.connection = connection;
    this.delay = seconds * SECOND || DEFAULT_DELAY;
    this.heard();
  }

  /** Called when something has arrived. */
  heard(): void {
    this.unanswered = 0;
    this.probeAfter(this.delay);
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private probeAfter(delay: Duration): void {
    this.timer?.cancel();
    if (!this.isStopped) this.timer = this.node.host.clock.timer(delay, () => this.probe());
  }

  private probe(): void {
    const { connection } = this;
    const { local, peer, other } = connection;
    if (!connection.isOpen) return;
    if (this.unanswered++ === MAX_PROBES) {
      connection.fail("ETIMEDOUT");
      return;
    }
    const { network } = this.node.world.simulation;
    const label = { name: "keep-alive", routine: true };
    const answer = (): void => {
      if (!other.host.powered) return;
      const isKnown = other.host.connections.has(other);
      network.carry(peer.host, local.host, 0, () => (isKnown ? this.heard() : connection.peerReset()), label);
    };
    network.carry(local.host, peer.host, 0, answer, label);
    this.probeAfter(INTERVAL);
  }
}
