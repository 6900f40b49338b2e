import type { Host } from "../../host/host.ts";
import type { Duration, MonotonicTime } from "../../host/time.ts";
import { OperationError, type Answer, type ClusterClient, type ReadTarget } from "../clients/client-interface.ts";
import { NodeCaller, REQUEST_TIMEOUT } from "../clients/cluster-client.ts";
import { isReadOnly, type ClientOperation } from "../operations/operation.ts";
import type { RequestTerms } from "../serving/protocol.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import { nodeNames } from "../replication/local-disks.ts";
import { RaftCaller } from "./group/control-protocol.ts";
import { type FirstAsked, type LastAttempt, LeaderCaller } from "./group/leader-caller.ts";
import { raftSettingsOf, type ModeSettings, type ReadMode } from "./group/settings.ts";

/** Refusals that would be the same from any node at any time. */
const FINAL: ReadonlySet<string> = new Set(["mismatch", "overdrawn", "out-of-range", "bad-request"]);
const SESSION_EXPIRED = "session-expired";
const OPENING: ClientOperation = { op: "txn", steps: [] };

type Reply = Answer | OperationError;

/**
 * A client of a Raft cluster. A write keeps its sequence number in the client's session when it is retried, so it is
 * applied exactly once (dissertation 6.3). If no answer arrives in time, the result is unknown.
 */
export class RaftClient implements ClusterClient {
  private readonly host: Host;
  private readonly nodes: readonly string[];
  private readonly caller: NodeCaller;
  private readonly reads: ReadMode;
  private readonly timeout: Duration;
  private readonly leader: LeaderCaller;
  private session: Promise<number> | undefined;
  private sequence = 0;
  /** The sequence numbers of the writes that still wait for an answer. */
  private readonly open = new Set<number>();

  /** @param timeout how long to try to carry out an operation */
  constructor(host: Host, config: ClusterConfig, mode: ModeSettings, timeout: Duration = REQUEST_TIMEOUT) {
    this.host = host;
    this.nodes = nodeNames(config);
    this.caller = new NodeCaller(host);
    const control = new RaftCaller(host, config);
    this.leader = new LeaderCaller(host, this.nodes, async () => (await control.leader(this.nodes))?.[0]);
    this.timeout = timeout;
    this.reads = raftSettingsOf(config, mode).reads;
  }

  async execute(operation: ClientOperation, target: ReadTarget): Promise<Answer> {
    const until = this.host.clock.monotonic() + this.timeout;
    if (target.first !== undefined) this.leader.prefer(target.first);
    if (!isReadOnly(operation)) return this.change(operation, until);
    return answerOf(await this.send(operation, this.termsOf(target), until, this.firstReader(target)));
  }

  /**
   * Returns the requirements of a read. In the mode "stale", nodes answer from local data by default. A read that
   * targets the primary or needs any freshness therefore asks for the latest data, with a staleness of 0.
   */
  private termsOf({ role, fresh }: ReadTarget): RequestTerms {
    return this.reads === "stale" && (role === "primary" || fresh !== undefined) ? { staleness: 0 } : {};
  }

  /** Returns the node that is asked for a read first; undefined for the leader. */
  private firstReader(target: ReadTarget): FirstAsked | undefined {
    if (target.role === "replica" && target.node !== undefined) return target.node;
    if (this.reads === "local") return this.host.random("reads").below(this.nodes.length);
    return target.role === "replica" ? this.leader.follower(target.choice) : undefined;
  }

  private async change(operation: ClientOperation, until: MonotonicTime): Promise<Answer> {
    for (;;) {
      const opened = this.begin(until);
      const session = await opened;
      const sequence = ++this.sequence;
      this.open.add(sequence);
      const received = Math.min(...this.open);
      const last = await this.send(operation, { session, sequence, received }, until);
      this.open.delete(sequence);
      const { reply } = last;
      if (!(reply instanceof OperationError) || reply.code !== SESSION_EXPIRED) return answerOf(last);
      // A concurrent change may already have opened a new session. Keep that session, because opening more than
      // necessary could evict the sessions of other clients.
      if (this.session === opened) this.session = undefined;
      // With the session gone, nobody can tell whether an earlier attempt was applied.
      if (last.maybeApplied) throw new OperationError("unknown", reply.code, reply.message, reply.node);
    }
  }

  /**
   * Returns the session for writes, and opens one if necessary. A failure to open it leaves the data unchanged, so it
   * is never reported as unknown.
   */
  private begin(until: MonotonicTime): Promise<number> {
    this.session ??= this.send(OPENING, { session: 0 }, until).then(({ reply }) => {
      if (!(reply instanceof OperationError)) return reply.value as number;
      this.session = undefined;
      throw new OperationError("failed", reply.code, reply.message, reply.node, reply.primary);
    });
    return this.session;
  }

  private send(
    operation: ClientOperation,
    terms: RequestTerms,
    until: MonotonicTime,
    start?: FirstAsked,
  ): Promise<LastAttempt<Reply>> {
    return this.leader.call<Reply>(
      {
        send: (node, relay, timeout) =>
          this.caller.execute(node, operation, relay ? { ...terms, relay } : terms, timeout).catch(asReply),
        retryable: (reply) =>
          reply instanceof OperationError && !this.isFinal(reply.code) && reply.code !== SESSION_EXPIRED
            ? reply
            : undefined,
      },
      until,
      start,
    );
  }

  /** Whether every node would refuse the request for the same reason, at any time. */
  protected isFinal(code: string): boolean {
    return FINAL.has(code);
  }
}

function asReply(error: unknown): OperationError {
  if (error instanceof OperationError) return error;
  throw error;
}

/** @throws OperationError unless the last attempt has succeeded */
function answerOf({ reply, timedOut, maybeApplied }: LastAttempt<Reply>): Answer {
  if (!(reply instanceof OperationError)) return reply;
  if (!timedOut) throw reply;
  throw new OperationError(maybeApplied ? "unknown" : "failed", reply.code, reply.message, reply.node, reply.primary);
}
