import { Codec, CodecError } from "../../host/codec.ts";
import type { Duration } from "../../host/time.ts";
import type { SyncMode } from "../clients/client-interface.ts";
import type { ClientOperation, DataValue } from "../operations/operation.ts";
import { decodeOperation } from "../operations/operation.ts";
import { customOperationOf, decodeCustomOperation, flattenOperation } from "../operations/custom-operation.ts";

/** The port on which every node serves clients. */
export const CLIENT_PORT = 7000;

/** The requirements that a client adds to an operation. */
export interface RequestTerms {
  /** A read must include all writes up to this position. */
  readonly atLeast?: number;
  /**
   * The highest positions seen in earlier epochs, which a read must include as well. A later position does not imply
   * them, since a failover may have dropped them.
   */
  readonly earlier?: readonly number[];
  /** A read must not return data that is older than this. */
  readonly staleness?: Duration;
  /** The acknowledgement that a change waits for. */
  readonly sync?: SyncMode;
  /** A read must be answered by the primary, or refused. */
  readonly fromPrimary?: boolean;
  /** The session of a change, which makes retries safe: the change is applied once. 0 requests a new session. */
  readonly session?: number;
  /** The number of the change in its session, starting at 1. */
  readonly sequence?: number;
  /** The client no longer waits for answers to changes with lower numbers. */
  readonly received?: number;
  /**
   * Whether the node should forward the request if it cannot answer it, because the client cannot reach the right node.
   */
  readonly relay?: boolean;
}

/** A node's answer. */
export type ClientReply =
  | {
      readonly ok: true;
      readonly value: DataValue;
      readonly position: number | null;
      /** The node that has answered. Default: the one that was asked. */
      readonly answeredBy?: string;
    }
  | {
      readonly ok: false;
      /** "failed": the operation certainly did not happen. "unknown": it may have happened, or may still happen. */
      readonly outcome: "failed" | "unknown";
      readonly code: string;
      readonly message: string;
      /** The node that accepts changes, if this one knows it. */
      readonly primary?: string | undefined;
    };

/** A client's request to a node. */
export interface ClientRequest {
  readonly operation: ClientOperation;
  readonly terms: RequestTerms;
}

/** The bytes are not a message of this protocol. */
export class ProtocolError extends Error {
  override readonly name = "ProtocolError";
}

/**
 * Encodes and decodes the messages between clients and nodes. Each host uses one instance, because the codec reuses its
 * buffers.
 */
export class ClientProtocol {
  private readonly codec = new Codec();

  encode(message: ClientOperation | ClientReply): Uint8Array {
    return this.codec.encode(message);
  }

  encodeRequest(operation: ClientOperation, terms: RequestTerms): Uint8Array {
    return this.codec.encode({ ...(customOperationOf(operation) ?? operation), ...terms });
  }

  /** @throws ProtocolError if the bytes are not a request */
  decodeRequest(bytes: Uint8Array): ClientRequest {
    const fields = this.fields(bytes, "request");
    const operation = decodeOperation(fields);
    if (operation !== undefined) return { operation, terms: termsOf(fields) };
    const custom = decodeCustomOperation(fields);
    if (custom !== undefined) return { operation: flattenOperation(custom) as ClientOperation, terms: termsOf(fields) };
    const { op } = fields;
    const what = typeof op === "string" ? `'${op.slice(0, 20)}'` : typeof op;
    throw new ProtocolError(`not an operation that clients can request, or incomplete or too large: op ${what}`);
  }

  /** @throws ProtocolError if the bytes are not a reply */
  decodeReply(bytes: Uint8Array): ClientReply {
    const { ok, value, position, outcome, code, message, primary, answeredBy } = this.fields(bytes, "reply");
    if (ok === true && isData(value) && (position === null || typeof position === "number")) {
      return typeof answeredBy === "string" ? { ok, value, position, answeredBy } : { ok, value, position };
    }
    const certain = outcome === "failed" || outcome === "unknown";
    if (ok === false && certain && typeof code === "string" && typeof message === "string") {
      return typeof primary === "string" ? { ok, outcome, code, message, primary } : { ok, outcome, code, message };
    }
    throw new ProtocolError("not a reply for a client");
  }

  private fields(bytes: Uint8Array, what: string): MessageFields {
    let message: unknown;
    try {
      message = this.codec.decode(bytes);
    } catch (error) {
      if (error instanceof CodecError) throw new ProtocolError(`undecodable ${what}: ${error.message}`);
      throw error;
    }
    if (typeof message !== "object" || message === null) throw new ProtocolError(`a ${what} must be a map`);
    return message;
  }
}

/** @throws ProtocolError if a requirement is malformed; ignoring it would promise less than the client asked for */
function termsOf(fields: MessageFields): RequestTerms {
  const { atLeast, earlier, staleness, sync, fromPrimary, session, sequence, received, relay } = fields;
  if (atLeast !== undefined && !isNatural(atLeast)) throw new ProtocolError("atLeast is not a position");
  if (earlier !== undefined && !(Array.isArray(earlier) && earlier.every(isNatural))) {
    throw new ProtocolError("earlier is not a list of positions");
  }
  if (staleness !== undefined && !isNatural(staleness)) throw new ProtocolError("staleness is not a duration");
  if (sync !== undefined && sync !== "async" && sync !== "semi" && sync !== "full") {
    throw new ProtocolError("sync is neither async nor semi nor full");
  }
  if (fromPrimary !== undefined && typeof fromPrimary !== "boolean") {
    throw new ProtocolError("fromPrimary is neither true nor false");
  }
  for (const number of [session, sequence, received]) {
    if (number !== undefined && !isNatural(number))
      throw new ProtocolError("session, sequence or received is no number");
  }
  if (relay !== undefined && typeof relay !== "boolean") throw new ProtocolError("relay is neither true nor false");
  // Assign the fields one by one, which is several times faster than spreading objects. The order of the assignments
  // determines the order of the fields in a forwarded request.
  const terms: { -readonly [Name in keyof RequestTerms]: RequestTerms[Name] } = {};
  if (atLeast !== undefined) terms.atLeast = atLeast;
  if (earlier !== undefined) terms.earlier = earlier;
  if (staleness !== undefined) terms.staleness = staleness;
  if (sync !== undefined) terms.sync = sync;
  if (fromPrimary !== undefined) terms.fromPrimary = fromPrimary;
  if (session !== undefined) terms.session = session as number;
  if (sequence !== undefined) terms.sequence = sequence as number;
  if (received !== undefined) terms.received = received as number;
  if (relay !== undefined) terms.relay = relay;
  return terms;
}

/** Reports whether a decoded value is a whole number from 0 to 2^53 - 1. */
export function isNatural(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}

/** Reports whether a decoded value is plain data without byte arrays. */
function isData(value: unknown): value is DataValue {
  if (value === null || typeof value === "boolean" || typeof value === "number" || typeof value === "string")
    return true;
  if (typeof value !== "object" || value instanceof Uint8Array) return false;
  return Object.values(value).every(isData);
}

interface MessageFields {
  readonly op?: unknown;
  readonly value?: unknown;
  readonly ok?: unknown;
  readonly position?: unknown;
  readonly outcome?: unknown;
  readonly code?: unknown;
  readonly message?: unknown;
  readonly primary?: unknown;
  readonly answeredBy?: unknown;
  readonly atLeast?: unknown;
  readonly earlier?: unknown;
  readonly staleness?: unknown;
  readonly sync?: unknown;
  readonly fromPrimary?: unknown;
  readonly session?: unknown;
  readonly sequence?: unknown;
  readonly received?: unknown;
  readonly relay?: unknown;
}
