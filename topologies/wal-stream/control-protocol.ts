import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { askNode, type ControlFields, ControlMessages } from "../replication/control-messages.ts";
import type { SurveyAnswer } from "../replication/local-disks.ts";
import { isNatural } from "../protocol.ts";

/** The port on which a node answers control requests from other nodes and from operators. */
export const CONTROL_PORT = 7101;
/** How long a caller waits for an answer that a node can give at once. */
export const STATUS_DEADLINE: Duration = 300 * MILLISECOND;

/** A node's report about itself. */
export interface NodeStatus {
  readonly node: string;
  /** The id of its cluster, or 0 if its disk is empty. */
  readonly cluster: number;
  readonly role: "primary" | "replica" | "none";
  /** The epoch that it leads or follows. */
  readonly epoch: number;
  readonly promised: number;
  /**
   * The latest epoch whose start its log has reached. To find the most advanced node, compare this before the LSN, and not
   * the epoch of the last entry: a primary may show its clients entries of earlier epochs before it writes its first one.
   */
  readonly lastEpoch: number;
  /** The last entry of its log, which is durable completely. */
  readonly lastLsn: number;
  /** Whether its data is consistent and usable. */
  readonly whole: boolean;
  /** Whether it is receiving a full copy of the data. */
  readonly copying: boolean;
  /** Whether it serves clients in its role. */
  readonly serving: boolean;
  /** Set while an operator wants its data replaced, perhaps for a reason that no node knows. */
  readonly renewing?: true;
}

/** A node's report about its copy of the data. */
export interface CopyInUse {
  /** The id of the copy, or 0 if the disk is empty. Each new copy has another one. */
  readonly copy: number;
  /** Whether the copy is consistent and usable. */
  readonly whole: boolean;
}

export type ControlRequest =
  | { readonly ask: "status" }
  /** Say which copy of the data is in use. */
  | { readonly ask: "copy" }
  /**
   * Stop leading, and follow no primary of an epoch before the round that starts with `epoch`. Allow `by` to promote
   * this node.
   */
  | { readonly ask: "promise"; readonly epoch: number; readonly by: string }
  /** Become primary, in this node's own epoch of the promised round. */
  | { readonly ask: "promote"; readonly promised: number; readonly by: string }
  /** Begin to replace all data with a new copy. */
  | { readonly ask: "resync" }
  /** Read all data, to report its digest. */
  | { readonly ask: "survey" };

/** The code of an answer if the disk failed during the request. The request may have taken effect once the node has recovered. */
export const DISK_FAILED = "disk-failed";

/** Whether the request was carried out, and if not, why. */
export interface ControlAnswer {
  readonly done: boolean;
  readonly code: string;
  readonly reason: string;
  readonly status: NodeStatus;
  /** For "resync": the id of the copy that is to be replaced. */
  readonly copy?: number;
}

/** Encodes and decodes control messages. Each host uses one instance. */
export class ControlProtocol extends ControlMessages {
  encode(message: ControlRequest | ControlAnswer | NodeStatus | CopyInUse | SurveyAnswer): Uint8Array {
    return this.codec.encode(message);
  }

  /** @returns undefined if the bytes are not a request */
  decodeRequest(bytes: Uint8Array): ControlRequest | undefined {
    const { ask, epoch, promised, by } = this.fields(bytes);
    switch (ask) {
      case "status":
      case "copy":
      case "resync":
      case "survey":
        return { ask };
      case "promise":
        return isNatural(epoch) && typeof by === "string" ? { ask, epoch, by } : undefined;
      case "promote":
        return isNatural(promised) && typeof by === "string" ? { ask, promised, by } : undefined;
      default:
        return undefined;
    }
  }

  /** @returns undefined if the bytes are not a status */
  decodeStatus(bytes: Uint8Array): NodeStatus | undefined {
    return statusOf(this.fields(bytes));
  }

  /** @returns undefined if the bytes do not describe a copy */
  decodeCopy(bytes: Uint8Array): CopyInUse | undefined {
    const { copy, whole } = this.fields(bytes);
    return isNatural(copy) && typeof whole === "boolean" ? { copy, whole } : undefined;
  }

  /** @returns undefined if the bytes are not an answer */
  decodeAnswer(bytes: Uint8Array): ControlAnswer | undefined {
    const { done, code, reason, status, copy } = this.fields(bytes);
    const decoded = typeof status === "object" && status !== null ? statusOf(status) : undefined;
    if (typeof done !== "boolean" || typeof code !== "string" || typeof reason !== "string" || decoded === undefined) {
      return undefined;
    }
    return { done, code, reason, status: decoded, ...(isNatural(copy) ? { copy } : {}) };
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

  async status(node: string): Promise<NodeStatus | undefined> {
    const bytes = await this.ask(node, { ask: "status" }, STATUS_DEADLINE);
    return bytes === undefined ? undefined : this.protocol.decodeStatus(bytes);
  }

  /** Returns the status of every node that answers. */
  async statuses(nodes: readonly string[]): Promise<NodeStatus[]> {
    const answers = await Promise.all(nodes.map((node) => this.status(node)));
    return answers.filter((answer) => answer !== undefined);
  }

  /** @param deadline the time for the answer */
  async copy(node: string, deadline: Duration): Promise<CopyInUse | undefined> {
    const bytes = await this.ask(node, { ask: "copy" }, deadline);
    return bytes === undefined ? undefined : this.protocol.decodeCopy(bytes);
  }

  async command(node: string, request: ControlRequest, deadline: Duration): Promise<ControlAnswer | undefined> {
    const bytes = await this.ask(node, request, deadline);
    return bytes === undefined ? undefined : this.protocol.decodeAnswer(bytes);
  }

  async survey(node: string, deadline: Duration): Promise<SurveyAnswer | undefined> {
    const bytes = await this.ask(node, { ask: "survey" }, deadline);
    return bytes === undefined ? undefined : this.protocol.decodeSurvey(bytes);
  }

  private ask(node: string, request: ControlRequest, deadline: Duration): Promise<Uint8Array | undefined> {
    return askNode(this.host, node, CONTROL_PORT, this.protocol.encode(request), deadline);
  }
}

function statusOf(fields: object): NodeStatus | undefined {
  const { node, cluster, role, epoch, promised, lastEpoch, lastLsn, whole, copying, serving, renewing } =
    fields as ControlFields;
  const healthy =
    typeof node === "string" &&
    isNatural(cluster) &&
    (role === "primary" || role === "replica" || role === "none") &&
    isNatural(epoch) &&
    isNatural(promised) &&
    isNatural(lastEpoch) &&
    isNatural(lastLsn) &&
    typeof whole === "boolean" &&
    typeof copying === "boolean" &&
    typeof serving === "boolean";
  if (!healthy) return undefined;
  const status: NodeStatus = { node, cluster, role, epoch, promised, lastEpoch, lastLsn, whole, copying, serving };
  return renewing === true ? { ...status, renewing } : status;
}
