/** The errors that say nothing about the data. */
import { NOT_PRIMARY } from "../../topologies/clients/routed-client.ts";
import type { RecordedOperation } from "./operation-log.ts";

/** A client program has printed an error. That may come from its library alone, such as one for an old connection. */
export const CLIENT_ERROR = "client-error";
/** A client program has ended before its result. That says nothing about the servers, not even that they were silent. */
export const CLIENT_EXITED = "client-exited";

/** The first three come from the network, "no-reply" from the adapter of a server, and "not-ready" from a node that starts. */
const NO_ANSWER: ReadonlySet<string> = new Set([
  "unreachable",
  "timeout",
  "connection-lost",
  "no-reply",
  "not-ready",
  CLIENT_ERROR,
]);

/** The codes with which a node says that it is starting, electing, recovering or not the primary. */
export const NOT_SERVING: ReadonlySet<string | undefined> = new Set([NOT_PRIMARY, "not-ready", "unavailable"]);

/** Whether an error says that no node has dealt with the request. */
export function isNoAnswer(code = ""): boolean {
  return NO_ANSWER.has(code);
}

/** Whether an error says that the request must be sent again, later or to another node. */
export function asksForRetry(code = ""): boolean {
  return isNoAnswer(code) || NOT_SERVING.has(code);
}

/** Whether an operation has neither succeeded nor been refused for good. */
export function hasNoResult({ outcome, error }: RecordedOperation): boolean {
  return outcome === "info" || asksForRetry(error);
}
