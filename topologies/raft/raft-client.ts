import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration, type MonotonicTime } from "../../host/time.ts";
import { NodeCaller, REQUEST_DEADLINE } from "../cluster-client.ts";
import { isReadOnly, type ClientOperation } from "../operation.ts";
import type { RequestTerms } from "../protocol.ts";
import { OperationError, type Answer, type ClusterClient, type ReadTarget } from "../topology.ts";
import { nodeNames } from "../replication/local-disks.ts";
import { RaftCaller } from "./group/control-protocol.ts";
import { KnownLeader } from "./group/known-leader.ts";
import { settingsOf, type ModeSettings } from "./group/settings.ts";
import type { ClusterConfig } from "../topology.ts";

/** How long the client waits for one node. Another node may become leader meanwhile. */
const ATTEMPT_TIMEOUT: Duration = SECOND;
/** The pause before the next attempt, to give a new leader time to take over. */
const PAUSE: Duration = 20 * MILLISECOND;
/** Refusals that would be the same from any node at any time. */
const FINAL: ReadonlySet<string> = new Set(["mismatch", "overdrawn", "out-of-range", "bad-request"]);
const OPENING: ClientOperation = { op: "txn", steps: [] };

/**
 * A client of a Raft cluster. It sends requests to the last known leader, follows redirects, and otherwise tries the
 * nodes in turn. A write keeps its sequence number in the client's session when it is retried, so it is applied exactly
 * once (dissertation 6.3). If no answer arrives in time, the result is unknown.
 */
export class RaftClient implements ClusterClient {
  private readonly host: Host;
  private readonly nodes: readonly string[];
  private readonly caller: NodeCaller;
  private readonly readsAnywhere: boolean;
  private readonly timeout: Duration;
  private readonly leader: KnownLeader;
  private session: Promise<number> | undefined;
  private sequence = 0;
  /** The sequence numbers of the writes that still wait for an answer. */
  private readonly open = new Set<number>();

  /** @param timeout how long to try to carry out an operation */
  constructor(host: Host, config: ClusterConfig, mode: ModeSettings, timeout: Duration = REQUEST_DEADLINE) {
    this.host = host;
    this.nodes = nodeNames(config);
    this.caller = new NodeCaller(host);
    const control = new RaftCaller(host, config);
    this.leader = new KnownLeader(host, this.nodes, async () => (await control.leader(this.nodes))?.[0]);
    this.timeout = timeout;
    this.readsAnywhere = settingsOf(config, mode).reads === "local";
  }

  execute(operation: ClientOperation, target: ReadTarget): Promise<Answer> {
    const until = this.host.clock.monotonic() + this.timeout;
    if (!isReadOnly(operation)) return this.change(operation, until);
    if (this.readsAnywhere) return this.read(operation, this.host.random("reads").below(this.nodes.length), until);
    return target.role === "replica"
      ? this.read(operation, this.replica(target.choice), until)
      : this.send(operation, {}, until, { uncertain: false });
  }

  /** Returns a node other than the supposed leader. */
  private replica(choice: number): number {
    const { nodes, leader } = this;
    return nodes.length === 1 ? 0 : (leader.index + 1 + (choice % (nodes.length - 1))) % nodes.length;
  }

  /** Reads from one node, and from the next ones if it does not answer. */
  private async read(operation: ClientOperation, first: number, until: MonotonicTime): Promise<Answer> {
    for (let at = first; ; at++) {
      try {
        return await this.attempt(this.nodes[at % this.nodes.length] as string, operation, { relay: true }, until);
      } catch (error) {
        if (!(error instanceof OperationError) || this.isFinal(error.code) || this.isOver(until)) throw error;
      }
      await this.host.clock.sleep(PAUSE);
    }
  }

  private async change(operation: ClientOperation, until: MonotonicTime): Promise<Answer> {
    const maybeApplied = { uncertain: false };
    for (;;) {
      const opened = this.begin(until);
      const session = await opened;
      const sequence = ++this.sequence;
      this.open.add(sequence);
      const received = Math.min(...this.open);
      try {
        return await this.send(operation, { session, sequence, received }, until, maybeApplied);
      } catch (error) {
        if (!(error instanceof OperationError) || error.code !== "session-expired") throw error;
        // Another change may have opened the next session already. Further ones could expire those of other clients.
        if (this.session === opened) this.session = undefined;
        // With the session gone, nobody can tell whether an earlier attempt was applied.
        if (maybeApplied.uncertain) throw new OperationError("unknown", error.code, error.message, error.node);
      } finally {
        this.open.delete(sequence);
      }
    }
  }

  /**
   * Returns the session for writes, and opens one if necessary. A failure to open it leaves the data unchanged, so it
   * is never reported as unknown.
   */
  private begin(until: MonotonicTime): Promise<number> {
    this.session ??= this.send(OPENING, { session: 0 }, until, { uncertain: false }).then(
      ({ value }) => value as number,
      (error: unknown) => {
        this.session = undefined;
        if (!(error instanceof OperationError)) throw error;
        throw new OperationError("failed", error.code, error.message, error.node, error.primary);
      },
    );
    return this.session;
  }

  /**
   * Sends a request to the leader until it gets a final answer or time runs out.
   *
   * @param maybeApplied records whether an attempt may have been applied
   */
  private async send(
    operation: ClientOperation,
    terms: RequestTerms,
    until: MonotonicTime,
    maybeApplied: { uncertain: boolean },
  ): Promise<Answer> {
    const { leader } = this;
    for (let first = true; ; first = false) {
      leader.poll();
      const asked = leader.index;
      try {
        const relay = leader.relays ? { relay: true } : {};
        return await this.attempt(this.nodes[asked] as string, operation, { ...terms, ...relay }, until);
      } catch (error) {
        if (!(error instanceof OperationError)) throw error;
        const { code, message, node, primary } = error;
        if (this.isFinal(code) || code === "session-expired") throw error;
        if (error.outcome === "unknown") maybeApplied.uncertain = true;
        // A client whose timeout ends with the first attempt would otherwise ask the same silent node for ever.
        if (asked === leader.index && (first || !this.isOver(until))) leader.reconsider(error);
        // If an earlier attempt may have been applied, a later refusal does not change that.
        if (this.isOver(until)) {
          throw new OperationError(maybeApplied.uncertain ? "unknown" : "failed", code, message, node, primary);
        }
      }
      await this.host.clock.sleep(PAUSE);
    }
  }

  private attempt(
    node: string,
    operation: ClientOperation,
    terms: RequestTerms,
    until: MonotonicTime,
  ): Promise<Answer> {
    const left = until - this.host.clock.monotonic();
    return this.caller.execute(node, operation, terms, Math.max(1, Math.min(ATTEMPT_TIMEOUT, left)));
  }

  /** Whether every node would refuse the request for the same reason, at any time. */
  protected isFinal(code: string): boolean {
    return FINAL.has(code);
  }

  private isOver(until: MonotonicTime): boolean {
    return until - this.host.clock.monotonic() <= PAUSE;
  }
}
