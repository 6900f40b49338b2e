import { crc32c } from "../../engine/base/crc32c.ts";
import type { Host } from "../../host/host.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import { encodeUtf8 } from "../../host/utf8.ts";
import { OperationError, type Answer, type ClusterClient, type ReadTarget } from "./client-interface.ts";
import { NodeCaller, REQUEST_TIMEOUT } from "./cluster-client.ts";
import { isConflict } from "../operations/conflict.ts";
import { isReadOnly, keysOf, type ClientOperation } from "../operations/operation.ts";
import { NOT_PRIMARY } from "./routed-client.ts";

/** The refusals that concern only the node that was asked, so that another node may succeed. */
const RETRIED: ReadonlySet<string> = new Set(["unreachable", "unavailable", "not-ready", NOT_PRIMARY]);

/** After an error, the client avoids the node for a second plus this multiple of the failed attempt's duration. */
const BACKOFF_FACTOR = 10;

/**
 * A client of a cluster in which every node accepts every operation. It spreads its operations over the nodes, and
 * avoids those that have failed lately. It never repeats an operation that may have happened.
 */
export class LeaderlessClient implements ClusterClient {
  private readonly host: Host;
  private readonly nodes: readonly string[];
  private readonly caller: NodeCaller;
  private readonly timeout: Duration;
  private readonly followsAims: boolean;
  private readonly salt: number;
  private readonly avoidedUntil = new Map<string, number>();

  /** @param followsAims whether it begins with the node that a target names as `first` */
  constructor(host: Host, nodes: readonly string[], timeout: Duration = REQUEST_TIMEOUT, followsAims = false) {
    this.host = host;
    this.nodes = nodes;
    this.caller = new NodeCaller(host, timeout);
    this.timeout = timeout;
    this.followsAims = followsAims;
    this.salt = host.random("choice of nodes").below(1 << 30);
  }

  async execute(operation: ClientOperation, { role, choice, node: named, via, first }: ReadTarget): Promise<Answer> {
    const { host, nodes, caller } = this;
    const reads = isReadOnly(operation);
    // Reads from replicas check whether the nodes have converged, so they must not be retried on another node.
    if (reads && role === "replica")
      return caller.execute(
        nodes.find((node) => node === named) ?? (nodes[choice % nodes.length] as string),
        operation,
      );
    const deadline = host.clock.monotonic() + this.timeout;
    const place = via ?? (this.followsAims && first !== undefined ? nodes.indexOf(first) : -1);
    const untried = place < 0 ? this.rankNodes(operation) : this.listNodesFrom(place);
    for (;;) {
      const [node, began] = [untried.shift() as string, host.clock.monotonic()];
      try {
        return await caller.execute(node, operation, reads ? { fromPrimary: true } : {}, Math.max(deadline - began, 1));
      } catch (error) {
        if (!(error instanceof OperationError)) throw error;
        // A conflict says nothing against the node.
        if (isConflict(error.code)) throw error;
        const now = host.clock.monotonic();
        this.avoidedUntil.set(node, now + SECOND + BACKOFF_FACTOR * (now - began));
        const mayRetry = error.outcome === "failed" && RETRIED.has(error.code);
        if (!mayRetry || untried.length === 0 || now >= deadline) throw error;
      }
    }
  }

  /**
   * Returns the nodes in the order in which to try them. A hash chooses the first. If the nodes took turns, removing
   * one operation from a plan would send all later ones elsewhere, and failing plans could hardly be shrunk.
   */
  private rankNodes(operation: ClientOperation): string[] {
    const bytes = encodeUtf8([this.salt, operation.op, ...keysOf(operation)].join());
    const first = crc32c(bytes, 0, bytes.length) >>> 0;
    const now = this.host.clock.monotonic();
    const usableAt = (node: string): number => Math.max(now, this.avoidedUntil.get(node) ?? now);
    return this.listNodesFrom(first).sort((a, b) => usableAt(a) - usableAt(b));
  }

  private listNodesFrom(place: number): string[] {
    const { nodes } = this;
    const first = place % nodes.length;
    return [...nodes.slice(first), ...nodes.slice(0, first)];
  }
}
