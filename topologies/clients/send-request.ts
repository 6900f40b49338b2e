import type { Host } from "../../host/host.ts";
import { isNetworkError } from "../../host/network-error.ts";
import type { Endpoint } from "../../host/network.ts";
import type { Duration } from "../../host/time.ts";

/** The result of a request that got no reply, in the form of a refusal. */
export interface NoReply {
  readonly ok: false;
  /** "failed": nothing was sent. "unknown": the request may have been carried out, or still may be. */
  readonly outcome: "failed" | "unknown";
  readonly code: "unreachable" | "timeout" | "connection-lost";
  readonly message: string;
}

/** Sends a request once. Returns the reply, or what the error of the network means for the request. */
export async function sendRequest(
  host: Host,
  to: Endpoint,
  request: Uint8Array,
  timeout: Duration,
): Promise<Uint8Array | NoReply> {
  try {
    return await host.net.request(to, request, { deadline: timeout });
  } catch (error) {
    if (!isNetworkError(error)) throw error;
    const { code, message } = error;
    if (code === "ECONNREFUSED" || code === "EHOSTUNREACH") {
      return { ok: false, outcome: "failed", code: "unreachable", message };
    }
    return { ok: false, outcome: "unknown", code: code === "ETIMEDOUT" ? "timeout" : "connection-lost", message };
  }
}
