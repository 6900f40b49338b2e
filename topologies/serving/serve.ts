import type { Host } from "../../host/host.ts";
import type { RequestHandler, Service } from "../../host/network.ts";
import { completeReply, isCompleteReply } from "../definition/check-reply.ts";
import { trace } from "../definition/events.ts";
import type { ClientOperation } from "../operations/operation.ts";
import {
  CLIENT_PORT,
  ClientProtocol,
  ProtocolError,
  type ClientReply,
  type ClientRequest,
  type RequestTerms,
} from "./protocol.ts";

/**
 * CPU time for decoding a request, scheduling it and encoding its reply, in nanoseconds. The engine's work and
 * the two messages come on top, so a request takes at least 25 µs, and eight cores answer at most 320,000 per second.
 * etcd does more per request: it needs eight cores for 44,000 to 50,000 writes per second (etcd documentation,
 * "Performance").
 */
const REQUEST_COST = 15_000;

/** Listens on the client port. Every design does so through this function, so that a request costs the same in all. */
export function serveRequests(host: Host, answer: RequestHandler): Service {
  return host.net.serve(CLIENT_PORT, async (bytes, from) => {
    await host.cpu(REQUEST_COST, "request");
    return await answer(bytes, from);
  });
}

/** Serves clients on the client port until the node is told to stop. */
export async function serveClients(
  host: Host,
  answer: (operation: ClientOperation, terms: RequestTerms, client: string) => Promise<ClientReply>,
): Promise<void> {
  const protocol = new ClientProtocol();
  const service = serveRequests(host, async (bytes, from) => {
    let request: ClientRequest;
    try {
      request = protocol.decodeRequest(bytes);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      trace(host, { kind: "control-refused", reason: error.message });
      return protocol.encode({ ok: false, outcome: "failed", code: "bad-request", message: error.message });
    }
    const reply = await answer(request.operation, request.terms, from.host);
    return protocol.encode(isCompleteReply(reply) ? reply : completeReply(request.operation, reply, answer));
  });
  await host.stop.whenRequested;
  service.close();
}
