import { Condition } from "../../engine/index.ts";
import { MILLISECOND, type Duration, type MonotonicTime } from "../../host/time.ts";
import type { Connection } from "../../host/network.ts";
import { isNetworkError } from "../../host/network-error.ts";
import { statusTimeoutOf } from "../replication/control-messages.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import { StreamCaller, type NodeStatus } from "./control-protocol.ts";
import { peersOf } from "./node-context.ts";
import type { Receiver, ReplicaOwner } from "./receiver.ts";
import { STREAM_PORT } from "./stream-protocol.ts";

/** The first and the longest pause before the next search for the primary. */
const FIRST_PAUSE: Duration = 20 * MILLISECOND;
const LONGEST_PAUSE: Duration = 320 * MILLISECOND;
const CONNECT_TIMEOUT: Duration = 500 * MILLISECOND;
/** The longest time between the beginnings of two searches, unless the node has followed a primary in between. */
export function longestSearch(config: ClusterConfig): Duration {
  return statusTimeoutOf(config) + CONNECT_TIMEOUT + LONGEST_PAUSE;
}

/** A node's time as a replica: it repeatedly looks for the primary and follows it. */
export class Replica {
  protected readonly owner: ReplicaOwner;
  private readonly caller: StreamCaller;
  private readonly awake = new Condition();
  private over = false;
  private receiver_: Receiver | undefined;
  private primary_: string | undefined;
  private searches = 0;
  private following = false;

  constructor(owner: ReplicaOwner, primary: string | undefined) {
    this.owner = owner;
    this.caller = new StreamCaller(owner.context.host, owner.context.config);
    this.primary_ = primary;
  }

  start(): void {
    this.owner.context.host.spawn("follow the primary", () => this.follow());
  }

  /** The primary that the node follows or last followed. */
  get primary(): string | undefined {
    return this.primary_;
  }

  /** The current stream from the primary, if there is one. */
  get receiver(): Receiver | undefined {
    return this.receiver_;
  }

  /**
   * The number of the current or latest search for the primary. Undefined while the node follows a primary. It is also
   * undefined once this role has ended, because the next role may have to wait for the disk before it searches.
   */
  get search(): number | undefined {
    return this.following || this.over ? undefined : this.searches;
  }

  tick(now: MonotonicTime): void {
    this.receiver_?.tick(now);
  }

  /** Ends the role. Resolves when nothing more is appended to the log. */
  async end(): Promise<void> {
    this.over = true;
    this.receiver_?.end("stopped");
    this.awake.notify();
    await this.receiver_?.settled();
  }

  /** Returns the primary of the latest epoch among the answers, unless this node has promised an even later epoch. */
  protected choose(statuses: readonly NodeStatus[]): NodeStatus | undefined {
    const { cluster = 0, promised = 0 } = this.owner.context.metadata.current ?? {};
    return statuses
      .filter((status) => status.role === "primary" && status.epoch >= promised)
      .filter((status) => cluster === 0 || status.cluster === cluster)
      .reduce<NodeStatus | undefined>(
        (best, next) => (best === undefined || next.epoch > best.epoch ? next : best),
        undefined,
      );
  }

  private async follow(): Promise<void> {
    const { owner } = this;
    let pause = FIRST_PAUSE;
    while (!this.over) {
      this.searches++;
      const found = this.choose(await this.caller.statuses(peersOf(owner.context)));
      if (this.isOver()) break;
      if (found !== undefined) {
        this.primary_ = found.node;
        const connection = await this.connect(found.node);
        if (connection !== undefined && this.isOver()) connection.reset();
        else if (connection !== undefined) {
          const since = owner.context.host.clock.monotonic();
          this.receiver_ = new owner.context.parts.Receiver(owner, connection, found.node);
          this.following = true;
          await this.receiver_.run();
          // Two receivers must not append at the same time.
          await this.receiver_.settled();
          this.following = false;
          if (owner.context.host.clock.monotonic() - since > LONGEST_PAUSE) pause = FIRST_PAUSE;
        }
      }
      if (this.isOver()) break;
      await this.rest(pause);
      pause = Math.min(2 * pause, LONGEST_PAUSE);
    }
  }

  /** A method, because the type checker would assume that the field does not change during an await. */
  private isOver(): boolean {
    return this.over;
  }

  private async connect(node: string): Promise<Connection | undefined> {
    const { host } = this.owner.context;
    let patient = true;
    return new Promise((resolve) => {
      const timer = host.clock.timer(CONNECT_TIMEOUT, () => {
        patient = false;
        resolve(undefined);
      });
      host.net.connect({ host: node, port: STREAM_PORT }).then(
        (connection) => {
          timer.cancel();
          if (patient) resolve(connection);
          else connection.reset();
        },
        (error: unknown) => {
          timer.cancel();
          if (!isNetworkError(error)) host.fatal(error);
          resolve(undefined);
        },
      );
    });
  }

  private async rest(pause: Duration): Promise<void> {
    const timer = this.owner.context.host.clock.timer(pause, () => this.awake.notify());
    await this.awake.wait();
    timer.cancel();
  }
}
