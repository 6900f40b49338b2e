/** The requests that each protocol must tolerate again at any later time; see `Topology.isIdempotent`. */
import { fieldsOf } from "../host/message-name.ts";

/** Selects writes within a session, a member's request to join, and changes of members that carry a fencing number. */
export function isIdempotentInRaft(request: unknown, reply: unknown): boolean {
  const { sequence, ask, fence } = fieldsOf(request);
  // A client whose only attempt was refused reports that the write has failed, so a copy must not carry it out.
  return sequence === undefined ? ask === "join" || fence !== undefined : fieldsOf(reply)["ok"] === true;
}

/** Selects the steps of procedures and of transactions. Each copy of "open" would start another session. */
export function isIdempotentInShards(request: unknown, reply: unknown): boolean {
  const { do: command, procedure, join } = fieldsOf(request);
  if (command === undefined) return join === true || isIdempotentInRaft(request, reply);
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
