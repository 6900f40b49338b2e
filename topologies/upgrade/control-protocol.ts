import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { isNatural } from "../protocol.ts";
import { askNode, type ControlFields, ControlMessages } from "../replication/control-messages.ts";
import type { EpochStart } from "../wal-stream/epoch-history.ts";
import { epochsOf, type Foundation, foundationOf } from "./bootstrap-state.ts";

/** The port on which nodes report their protocol and are told to switch to another one. */
export const CONTROL_PORT = 7301;
/** How long a caller waits for an answer that a node can give at once. */
const STATUS_DEADLINE: Duration = 300 * MILLISECOND;

/** A node's report about its data while it runs WAL streaming. */
export interface StreamStanding {
  /** The id of its cluster, or 0 if its disk is empty. */
  readonly cluster: number;
  /** The id of its copy of the data, or 0 if it has none. */
  readonly copy: number;
  /** The epoch that it leads or follows. */
  readonly epoch: number;
  readonly promised: number;
  /** The last entry of its log. */
  readonly lastEpoch: number;
  readonly lastLsn: number;
  /** The last entry that it has applied. */
  readonly applied: number;
  /** The digest of its data, or "" if the data is inconsistent. */
  readonly digest: string;
  /** Whether its data is consistent and not being replaced. */
  readonly whole: boolean;
  readonly epochs: readonly EpochStart[];
}

/** A node's report about itself. */
export interface Standing {
  readonly node: string;
  /** "undecided": its disk is empty, and it does not know yet what the other nodes run. */
  readonly protocol: "undecided" | "wal-stream" | "raft";
  readonly frozen: boolean;
  /** The foundation with which it will start Raft, or has started it. */
  readonly foundation: Foundation | undefined;
  /** Whether it is a primary or leader that serves clients. It may refuse changes because it is frozen. */
  readonly leads: boolean;
  /** Undefined unless the node runs WAL streaming. */
  readonly stream: StreamStanding | undefined;
}

export type ControlRequest =
  | { readonly ask: "status" }
  /** Stop accepting changes. */
  | { readonly ask: "freeze" }
  /** Commit to starting Raft with this foundation. */
  | { readonly ask: "seal"; readonly foundation: Foundation }
  /**
   * Switch to Raft with this foundation. `decided` means that another node already runs Raft. In that case, a node
   * without the required data joins as a new member.
   */
  | { readonly ask: "convert"; readonly foundation: Foundation; readonly decided: boolean };

/** Whether the request was carried out, and if not, why. */
export interface ControlAnswer {
  readonly done: boolean;
  /** The reason for a refusal, for example "not-level" or "sealed-otherwise"; "" if the request was carried out. */
  readonly code: string;
  readonly standing: Standing;
}

/** Encodes and decodes control messages. Each host uses one instance. */
export class ControlProtocol extends ControlMessages {
  encode(message: ControlRequest | ControlAnswer | Standing): Uint8Array {
    return this.codec.encode(message);
  }

  /** @returns undefined if the bytes are not a request */
  decodeRequest(bytes: Uint8Array): ControlRequest | undefined {
    const { ask, foundation, decided } = this.fields(bytes);
    const wanted = foundationOf(foundation);
    switch (ask) {
      case "status":
      case "freeze":
        return { ask };
      case "seal":
        return wanted === undefined ? undefined : { ask, foundation: wanted };
      case "convert":
        return wanted === undefined || typeof decided !== "boolean" ? undefined : { ask, foundation: wanted, decided };
      default:
        return undefined;
    }
  }

  /** @returns undefined if the bytes are not a node's report */
  decodeStanding(bytes: Uint8Array): Standing | undefined {
    return standingOf(this.fields(bytes));
  }

  /** @returns undefined if the bytes are not an answer */
  decodeAnswer(bytes: Uint8Array): ControlAnswer | undefined {
    const { done, code, standing } = this.fields(bytes);
    const told = typeof standing === "object" && standing !== null ? standingOf(standing) : undefined;
    return typeof done === "boolean" && typeof code === "string" && told !== undefined
      ? { done, code, standing: told }
      : undefined;
  }
}

/**
 * Sends control requests. The result is undefined if no valid answer arrives: the request may still have been carried
 * out.
 */
export class ControlCaller {
  private readonly host: Host;
  private readonly protocol = new ControlProtocol();

  constructor(host: Host) {
    this.host = host;
  }

  /** Returns the reports of all nodes that answer, in the order of `nodes`. */
  async standings(nodes: readonly string[]): Promise<Standing[]> {
    const answers = await Promise.all(
      nodes.map(async (node) => {
        const bytes = await this.ask(node, { ask: "status" }, STATUS_DEADLINE);
        return bytes === undefined ? undefined : this.protocol.decodeStanding(bytes);
      }),
    );
    return answers.filter((answer) => answer !== undefined);
  }

  async command(node: string, request: ControlRequest, deadline: Duration): Promise<ControlAnswer | undefined> {
    const bytes = await this.ask(node, request, deadline);
    return bytes === undefined ? undefined : this.protocol.decodeAnswer(bytes);
  }

  private ask(node: string, request: ControlRequest, deadline: Duration): Promise<Uint8Array | undefined> {
    return askNode(this.host, node, CONTROL_PORT, this.protocol.encode(request), deadline);
  }
}

function standingOf(fields: object): Standing | undefined {
  const { node, protocol, frozen, foundation, leads, stream } = fields as ControlFields;
  const [decodedFoundation, decodedStream] = [foundationOf(foundation), streamOf(stream)];
  const sound =
    typeof node === "string" &&
    (protocol === "undecided" || protocol === "wal-stream" || protocol === "raft") &&
    typeof frozen === "boolean" &&
    typeof leads === "boolean" &&
    (decodedFoundation !== undefined || foundation === undefined) &&
    (decodedStream !== undefined || stream === undefined);
  return sound ? { node, protocol, frozen, foundation: decodedFoundation, leads, stream: decodedStream } : undefined;
}

function streamOf(value: unknown): StreamStanding | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const { cluster, copy, epoch, promised, lastEpoch, lastLsn, applied, digest, whole, epochs } = value as ControlFields;
  const starts = epochsOf(epochs);
  const sound =
    isNatural(cluster) &&
    isNatural(copy) &&
    isNatural(epoch) &&
    isNatural(promised) &&
    isNatural(lastEpoch) &&
    isNatural(lastLsn) &&
    isNatural(applied) &&
    typeof digest === "string" &&
    typeof whole === "boolean" &&
    starts !== undefined;
  return sound
    ? { cluster, copy, epoch, promised, lastEpoch, lastLsn, applied, digest, whole, epochs: starts }
    : undefined;
}
