import type { Host } from "../../host/host.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import { withoutStack } from "../../host/without-stack.ts";
import { OperationError, type Answer } from "./client-interface.ts";
import type { ClientOperation } from "../operations/operation.ts";
import { CLIENT_PORT, ClientProtocol, type ClientReply, type RequestTerms } from "../serving/protocol.ts";
import { type NoReply, sendRequest } from "./send-request.ts";

/** How long a client waits for an answer before it reports the result as unknown, unless its timeout is given. */
export const REQUEST_TIMEOUT: Duration = 5 * SECOND;

/**
 * Sends a client's requests to nodes and reports their results. It never retries, because only the design knows whether
 * that is safe.
 */
export class NodeCaller {
  private readonly host: Host;
  private readonly timeout: Duration;
  private readonly protocol = new ClientProtocol();

  /** @param timeout how long to wait for an answer if a request has no timeout of its own */
  constructor(host: Host, timeout: Duration = REQUEST_TIMEOUT) {
    this.host = host;
    this.timeout = timeout;
  }

  /**
   * @param timeout how long to wait for the answer
   * @throws OperationError "failed" if the node refused or was unreachable, "unknown" if no answer arrived
   */
  async execute(
    node: string,
    operation: ClientOperation,
    terms: RequestTerms = {},
    timeout: Duration = this.timeout,
  ): Promise<Answer> {
    const result = await this.send(node, operation, terms, timeout);
    if (!(result instanceof Uint8Array))
      throw withoutStack(() => new OperationError(result.outcome, result.code, result.message));
    const reply = this.protocol.decodeReply(result);
    if (!reply.ok)
      throw withoutStack(() => new OperationError(reply.outcome, reply.code, reply.message, node, reply.primary));
    return { value: reply.value, node: reply.answeredBy ?? node, position: reply.position ?? undefined };
  }

  /** Forwards a request for a client that cannot reach the node. Returns the reply for that client. */
  async relay(node: string, operation: ClientOperation, terms: RequestTerms): Promise<ClientReply> {
    const result = await this.send(node, operation, { ...terms, relay: false }, this.timeout);
    return result instanceof Uint8Array ? this.protocol.decodeReply(result) : result;
  }

  private send(
    node: string,
    operation: ClientOperation,
    terms: RequestTerms,
    timeout: Duration,
  ): Promise<Uint8Array | NoReply> {
    const request = this.protocol.encodeRequest(operation, terms);
    return sendRequest(this.host, { host: node, port: CLIENT_PORT }, request, timeout);
  }
}
