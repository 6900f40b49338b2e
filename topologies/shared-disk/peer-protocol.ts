import { Codec, CodecError } from "../../host/codec.ts";
import { isNatural, ProtocolError } from "../serving/protocol.ts";
import type { PinStatement } from "./pin-table.ts";

/** The port on which a node answers other nodes and operators. */
export const PEER_PORT = 7001;
/** The port for notices of changes, which are datagrams. */
export const NOTICE_PORT = 7002;

/** A request from a node or an operator. */
export type PeerRequest =
  /** Asks for the node's status. */
  | { readonly kind: "status" }
  /** Asks the node to become the primary. Only an operator sends this. */
  | { readonly kind: "promote" }
  /** Lists the tables that a replica reads, to lease them. */
  | { readonly kind: "pin"; readonly epoch: number; readonly statement: PinStatement };

/** A node's status. */
export interface NodeStatus {
  readonly role: "primary" | "replica" | "none";
  readonly ready: boolean;
  readonly epoch: number;
  /** Present while the node carries out an operator's request to become the primary. */
  readonly promoting?: true;
}

export type PeerReply =
  | { readonly kind: "status"; readonly status: NodeStatus }
  | { readonly kind: "done" }
  | { readonly kind: "pinned"; readonly missing: readonly number[] }
  | { readonly kind: "refused"; readonly code: string; readonly message: string };

/** Announces that an epoch has a new version or new writes. */
export interface Notice {
  readonly epoch: number;
  readonly version: number;
  readonly sequence: number;
}

/**
 * Encodes and decodes the messages between nodes. Each host uses one instance, because the codec reuses its buffers.
 */
export class PeerProtocol {
  private readonly codec = new Codec();

  encode(message: PeerRequest | PeerReply | Notice): Uint8Array {
    return this.codec.encode(message);
  }

  /** @throws ProtocolError if the bytes are not a request */
  decodeRequest(bytes: Uint8Array): PeerRequest {
    const { kind, epoch, statement } = this.fields(bytes);
    if (kind === "status" || kind === "promote") return { kind };
    if (kind === "pin" && isNatural(epoch) && isStatement(statement)) return { kind, epoch, statement };
    throw new ProtocolError("not a request between nodes");
  }

  /** @throws ProtocolError if the bytes are not a reply */
  decodeReply(bytes: Uint8Array): PeerReply {
    const { kind, status, missing, code, message } = this.fields(bytes);
    if (kind === "done") return { kind };
    if (kind === "status" && isStatus(status)) return { kind, status };
    if (kind === "pinned" && isNumbers(missing)) return { kind, missing };
    if (kind === "refused" && typeof code === "string" && typeof message === "string") return { kind, code, message };
    throw new ProtocolError("not a reply between nodes");
  }

  /** @throws ProtocolError if the bytes are not a notice */
  decodeNotice(bytes: Uint8Array): Notice {
    const { epoch, version, sequence } = this.fields(bytes);
    if (isNatural(epoch) && isNatural(version) && isNatural(sequence)) return { epoch, version, sequence };
    throw new ProtocolError("not a notice");
  }

  private fields(bytes: Uint8Array): Readonly<Record<string, unknown>> {
    let message: unknown;
    try {
      message = this.codec.decode(bytes);
    } catch (error) {
      if (error instanceof CodecError) throw new ProtocolError(`undecodable message: ${error.message}`);
      throw error;
    }
    if (!isMap(message)) throw new ProtocolError("a message must be a map");
    return message;
  }
}

function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isNumbers(value: unknown): value is readonly number[] {
  return Array.isArray(value) && value.every(isNatural);
}

function isStatement(value: unknown): value is PinStatement {
  return (
    isMap(value) && typeof value["holder"] === "string" && isNatural(value["number"]) && isNumbers(value["tables"])
  );
}

function isStatus(value: unknown): value is NodeStatus {
  if (!isMap(value)) return false;
  const { role, ready, epoch } = value;
  return (
    (role === "primary" || role === "replica" || role === "none") && typeof ready === "boolean" && isNatural(epoch)
  );
}
