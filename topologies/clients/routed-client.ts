import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { OperationError, type Answer, type ClusterClient, type ReadTarget, type SyncMode } from "./client-interface.ts";
import { NodeCaller, REQUEST_TIMEOUT } from "./cluster-client.ts";
import { isReadOnly, type ClientOperation } from "../operations/operation.ts";
import { epochOf } from "../operations/position.ts";
import type { ClientReply, RequestTerms } from "../serving/protocol.ts";

/** The code with which a node refuses changes if it is not the primary. The refusal may name the primary. */
export const NOT_PRIMARY = "not-primary";

/** Returns the refusal that makes a client try another node. Pass `primary` if this node knows the primary. */
export function notPrimary(primary?: string): ClientReply {
  return { ok: false, outcome: "failed", code: NOT_PRIMARY, message: "this node is not the primary", primary };
}

/** The pause before the next attempt, to give a new primary time to take over. */
const PAUSE: Duration = 20 * MILLISECOND;

/**
 * A client of a cluster whose primary can change. It sends requests to the last known primary, follows redirects, and
 * otherwise tries the nodes in turn. It never repeats an operation that may have happened: it tries another node only
 * after a refusal or if the node was unreachable, and only a limited number of times. It trusts every redirect, so a
 * node must stop naming a primary that it has lost contact with. Otherwise the client may alternate between those two
 * nodes, and never ask the new primary.
 *
 * The client is a session. With `fresh: "session"`, a read must include everything the client has seen in any epoch. If
 * a failover has dropped some of that, such reads are refused from then on, and the application must start a new
 * session.
 */
export class RoutedClient implements ClusterClient {
  private readonly host: Host;
  private readonly nodes: readonly string[];
  private readonly caller: NodeCaller;
  private readonly timeout: Duration;
  private readonly ownDisks: boolean;
  private primary: number;
  /** The highest position seen in each epoch. */
  private readonly seen = new Map<number, number>();

  /**
   * @param nodes every node that can be the primary, the most likely one first
   * @param timeout how long to try to carry out an operation
   * @param ownDisks whether each node has its own disk. If so, the client tries another node after "disk-full": the
   *   primary may have been replaced, and cannot find that out until its disk has room again
   */
  constructor(host: Host, nodes: readonly string[], timeout: Duration = REQUEST_TIMEOUT, ownDisks = true) {
    this.host = host;
    this.nodes = nodes;
    this.caller = new NodeCaller(host, timeout);
    this.timeout = timeout;
    this.ownDisks = ownDisks;
    this.primary = 0;
  }

  async execute(operation: ClientOperation, target: ReadTarget, sync?: SyncMode): Promise<Answer> {
    const reads = isReadOnly(operation);
    if (target.first !== undefined) this.primary = Math.max(0, this.nodes.indexOf(target.first));
    const terms = this.termsOf(reads, target, sync);
    const answer =
      reads && target.role === "replica"
        ? await this.askReplica(operation, target, terms)
        : await this.askPrimary(operation, terms);
    if (answer.position !== undefined) this.note(answer.position);
    return answer;
  }

  private termsOf(reads: boolean, { role, fresh }: ReadTarget, sync: SyncMode | undefined): RequestTerms {
    if (!reads) return sync === undefined ? {} : { sync };
    // Without this requirement, a node that is no longer the primary would answer like a replica.
    const terms: RequestTerms = role === "primary" ? { fromPrimary: true } : {};
    if (fresh === undefined) return terms;
    if (fresh !== "session") return { ...terms, staleness: fresh };
    const seen = [...this.seen.values()].sort((a, b) => a - b);
    const atLeast = seen.pop() ?? 0;
    return { ...terms, atLeast, ...(seen.length === 0 ? {} : { earlier: seen }) };
  }

  private note(position: number): void {
    const epoch = epochOf(position);
    this.seen.set(epoch, Math.max(this.seen.get(epoch) ?? 0, position));
  }

  /** Asks a node other than the supposed primary, or the only node if there is just one. */
  private askReplica(operation: ClientOperation, { choice, node }: ReadTarget, terms: RequestTerms): Promise<Answer> {
    const { nodes, primary } = this;
    const others = nodes.filter((_, index) => index !== primary);
    const asked = others.length === 0 ? nodes : others;
    return this.caller.execute(node ?? (asked[choice % asked.length] as string), operation, terms);
  }

  private async askPrimary(operation: ClientOperation, terms: RequestTerms): Promise<Answer> {
    const { host, nodes } = this;
    const since = host.clock.monotonic();
    for (let attempt = 1; ; attempt++) {
      const left = this.timeout - (host.clock.monotonic() - since);
      const asked = this.primary;
      try {
        return await this.caller.execute(nodes[asked] as string, operation, terms, Math.max(left, 1));
      } catch (error) {
        if (!(error instanceof OperationError)) throw error;
        this.reconsider(error, asked);
        const refused = error.code === NOT_PRIMARY || error.code === "unreachable";
        const certain = refused && error.outcome === "failed";
        if (!certain || attempt >= 2 * nodes.length || left <= PAUSE) throw error;
      }
      await host.clock.sleep(PAUSE);
    }
  }

  /**
   * Chooses the node to ask next after a failed attempt on the node `asked`. If other requests have moved on from that
   * node meanwhile, a late timeout must not lead the client away from the primary that they have found.
   */
  private reconsider({ code, outcome, primary }: OperationError, asked: number): void {
    const mayBeReplaced = code === NOT_PRIMARY || code === "unreachable" || (code === "disk-full" && this.ownDisks);
    if (!mayBeReplaced && outcome !== "unknown") return;
    const hinted = primary === undefined ? -1 : this.nodes.indexOf(primary);
    if (hinted >= 0) this.primary = hinted;
    else if (asked === this.primary) this.primary = (asked + 1) % this.nodes.length;
  }
}
