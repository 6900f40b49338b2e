import type { Host } from "../host/host.ts";
import { isNetworkError } from "../host/network-error.ts";
import { SECOND, type Duration } from "../host/time.ts";
import type { ClientOperation } from "./operation.ts";
import { CLIENT_PORT, ClientProtocol, type RequestTerms } from "./protocol.ts";
import { OperationError, type Answer } from "./topology.ts";

/** How long a client waits for an answer before it reports the result as unknown, unless its timeout is given. */
export const REQUEST_DEADLINE: Duration = 5 * SECOND;

/**
 * Sends a client's requests to nodes and reports their results. It never retries, because only the design knows whether
 * that is safe.
 */
export class NodeCaller {
  private readonly host: Host;
  private readonly timeout: Duration;
  private readonly protocol = new ClientProtocol();

  /** @param timeout how long to wait for an answer if a request has no deadline of its own */
  constructor(host: Host, timeout: Duration = REQUEST_DEADLINE) {
    this.host = host;
    this.timeout = timeout;
  }

  /**
   * @param deadline how long to wait for the answer
   * @throws OperationError "failed" if the node refused or was unreachable, "unknown" if no answer arrived
   */
  async execute(
    node: string,
    operation: ClientOperation,
    terms: RequestTerms = {},
    deadline: Duration = this.timeout,
  ): Promise<Answer> {
    const { host, protocol } = this;
    let bytes: Uint8Array;
    try {
      const endpoint = { host: node, port: CLIENT_PORT };
      bytes = await host.net.request(endpoint, protocol.encodeRequest(operation, terms), { deadline });
    } catch (error) {
      if (isNetworkError(error, "ECONNREFUSED") || isNetworkError(error, "EHOSTUNREACH")) {
        throw new OperationError("failed", "unreachable", error.message);
      }
      if (isNetworkError(error, "ETIMEDOUT")) throw new OperationError("unknown", "timeout", error.message);
      if (isNetworkError(error)) throw new OperationError("unknown", "connection-lost", error.message);
      throw error;
    }
    const reply = protocol.decodeReply(bytes);
    if (!reply.ok) throw new OperationError(reply.outcome, reply.code, reply.message, node, reply.primary);
    return { value: reply.value, node, position: reply.position ?? undefined };
  }
}
