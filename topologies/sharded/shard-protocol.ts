import { Codec, CodecError } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { fieldsOf } from "../../host/message-name.ts";
import type { Duration } from "../../host/time.ts";
import { decodeOperation, keysOf } from "../operations/operation.ts";
import { CLIENT_PORT, isNatural } from "../serving/protocol.ts";
import { sendRequest } from "../clients/send-request.ts";
import { type ChangeId, decodeShardCommand, ownKeys, type ShardCommand } from "./command.ts";
import type { ReplicaStatus, ReportRequest } from "./node-report.ts";
import type { ShardOutcome } from "./outcome.ts";
import { decodeRoutes, encodeRoutes, type Route } from "./route-table.ts";
import type { ShardRead } from "./shard/shard-reads.ts";

/** A request to a group, sent to one of its nodes. */
export interface ShardRequest {
  readonly group: number;
  /** Asks a node that is not the leader to forward the request, because the client could not reach the leader. */
  readonly relay: boolean;
  readonly ask: ShardCommand | ShardRead | JoinRequest | ReportRequest | SuccessorRequest;
}

/** Asks a node to open a replica of the group. */
export interface JoinRequest {
  readonly join: true;
}

/** Asks the leader of a term to hand its group to a node. The term keeps a delayed request from moving a later leader. */
export interface SuccessorRequest {
  readonly successor: string;
  readonly term: number;
}

/** The keys for which the asked group must be responsible; none for requests that name no keys. */
export function keysIn(ask: ShardRequest["ask"]): readonly string[] {
  if ("read" in ask) return keysOf(ask.read);
  if (!("do" in ask)) return [];
  switch (ask.do) {
    case "change":
    case "lock":
      return ownKeys(ask);
    case "release":
      return ask.keys;
    case "settle":
      return [ask.change.home];
    default:
      return [];
  }
}

/** A node's reply. */
export type ShardReply =
  | (Extract<ShardOutcome, { readonly ok: true }> & {
      /** The answer to a {@link ReportRequest}. */
      readonly replicas?: readonly ReplicaStatus[];
    })
  | {
      readonly ok: false;
      /**
       * "failed": this request has changed nothing and never will. "unknown": it may have been carried out, or still
       * may be.
       */
      readonly outcome: "failed" | "unknown";
      readonly code: string;
      readonly message: string;
      /**
       * Whether the group has agreed on this answer. If not, it is one node's knowledge, and says nothing about earlier
       * attempts.
       */
      readonly agreed: boolean;
      /** The change whose lock prevented the request. */
      readonly holder?: ChangeId | undefined;
      /** The host that leads the group, as far as the node knows. */
      readonly primary?: string | undefined;
      /** The newest routes that the node knows. Sent if the client's route is wrong, or may be. */
      readonly routes?: readonly Route[] | undefined;
    };

export type Refusal = Extract<ShardReply, { readonly ok: false }>;

/**
 * Encodes and decodes the messages between clients and nodes. Each host needs its own instance, because the codec
 * reuses its buffers.
 */
export class ShardProtocol {
  private readonly codec = new Codec();

  encodeCommand(command: ShardCommand): Uint8Array {
    return this.codec.encode(command);
  }

  encodeRequest({ group, relay, ask }: ShardRequest): Uint8Array {
    const fields = "scan" in ask ? { scan: ask.scan, routes: encodeRoutes(ask.routes) } : ask;
    return this.codec.encode({ ...fields, group, relay });
  }

  encodeReply(reply: ShardReply): Uint8Array {
    const routes = !reply.ok && reply.routes !== undefined ? { routes: encodeRoutes(reply.routes) } : {};
    return this.codec.encode({ ...reply, ...routes });
  }

  /** @returns undefined if the bytes are not a valid request */
  decodeRequest(bytes: Uint8Array): ShardRequest | undefined {
    const fields = this.fields(bytes);
    const { group, relay } = fields;
    const ask = nodeRequestOf(fields) ?? decodeShardCommand(fields) ?? readOf(fields);
    if (ask === undefined || !isNatural(group) || typeof relay !== "boolean") return undefined;
    return { group, relay, ask };
  }

  /** @returns undefined if the bytes are not a valid reply */
  decodeReply(bytes: Uint8Array): ShardReply | undefined {
    const fields = this.fields(bytes);
    if (fields["ok"] === true) return fields as unknown as ShardReply;
    if (fields["ok"] !== false) return undefined;
    const routes = decodeRoutes(fields["routes"]);
    return { ...(fields as unknown as Refusal), routes };
  }

  /** Sends a request to one node, once. A missing or malformed reply becomes a refusal. */
  async send(host: Host, node: string, request: ShardRequest, timeout: Duration): Promise<ShardReply> {
    const result = await sendRequest(host, { host: node, port: CLIENT_PORT }, this.encodeRequest(request), timeout);
    if (!(result instanceof Uint8Array)) return { ...result, agreed: false };
    const reply = this.decodeReply(result);
    if (reply !== undefined) return reply;
    return {
      ok: false,
      outcome: "unknown",
      code: "bad-reply",
      message: `${node} did not answer as a node does`,
      agreed: false,
    };
  }

  private fields(bytes: Uint8Array): Readonly<Record<string, unknown>> {
    try {
      return fieldsOf(this.codec.decode(bytes));
    } catch (error) {
      if (error instanceof CodecError) return {};
      throw error;
    }
  }
}

function nodeRequestOf(
  fields: Readonly<Record<string, unknown>>,
): JoinRequest | ReportRequest | SuccessorRequest | undefined {
  const { join, report, successor, term } = fields;
  if (join === true) return { join };
  if (report === "leaders" || report === "load") return { report };
  return typeof successor === "string" && isNatural(term) ? { successor, term } : undefined;
}

function readOf(fields: Readonly<Record<string, unknown>>): ShardRead | undefined {
  const { read, epochs, scan, copy, changes, middle } = fields;
  if (copy !== undefined) {
    const { procedure, after } = fieldsOf(copy);
    if (!isNatural(procedure)) return undefined;
    return { copy: { procedure, after: after instanceof Uint8Array ? after : undefined } };
  }
  if (changes !== undefined) {
    const { procedure, after } = fieldsOf(changes);
    return isNatural(procedure) && typeof after === "string" ? { changes: { procedure, after } } : undefined;
  }
  if (middle !== undefined) {
    const { from, to } = fieldsOf(middle);
    return typeof from === "string" ? { middle: { from, to: typeof to === "string" ? to : undefined } } : undefined;
  }
  if (scan !== undefined) {
    const { from, limit } = fieldsOf(scan);
    const routes = decodeRoutes(fields["routes"]);
    return typeof from === "string" && isNatural(limit) && routes !== undefined
      ? { scan: { from, limit }, routes }
      : undefined;
  }
  const operation = decodeOperation(fieldsOf(read));
  if (operation === undefined || operation.op === "scan") return undefined;
  return Array.isArray(epochs) && epochs.every(isNatural) ? { read: operation, epochs } : undefined;
}
