/**
 * For each protocol, the requests that must be harmless if they are delivered again at any later time; see
 * `Topology.isIdempotent`.
 */
import { fieldsOf } from "../../host/message-name.ts";

/** Selects writes within a session, a member's request to join, and changes of members that carry a fencing number. */
export function isIdempotentInRaft(request: unknown, reply: unknown): boolean {
  const { sequence, ask, fence } = fieldsOf(request);
  // A write is idempotent only if it succeeded. After a refusal, the client may have reported that the write failed,
  // and a duplicate could then still apply it.
  return sequence === undefined ? ask === "join" || fence !== undefined : fieldsOf(reply)["ok"] === true;
}

/**
 * Selects the steps of procedures and of transactions, and the balancer's transfers, which name their term. "open" is
 * excluded, because each duplicate would start another session.
 */
export function isIdempotentInShards(request: unknown, reply: unknown): boolean {
  const { do: command, procedure, join, successor } = fieldsOf(request);
  if (command === undefined) return join === true || successor !== undefined || isIdempotentInRaft(request, reply);
  return procedure !== undefined || (command !== "open" && fieldsOf(reply)["ok"] === true);
}

/** Selects the steps of a failover, which name their epoch. */
export function isIdempotentInStreaming(request: unknown): boolean {
  const { ask } = fieldsOf(request);
  return ask === "promise" || ask === "promote";
}

/** Selects the steps of the upgrades to Raft and to shards, and the requests of the protocols before and after them. */
export function isIdempotentInUpgrade(request: unknown, reply: unknown): boolean {
  const isStep = ["freeze", "seal", "convert", "advance"].includes(String(fieldsOf(request)["ask"]));
  return isStep || isIdempotentInStreaming(request) || isIdempotentInShards(request, reply);
}

/** Selects a replica's lists of pinned tables, which are numbered. */
export function isIdempotentOnSharedDisk(request: unknown): boolean {
  return fieldsOf(request)["kind"] === "pin";
}
