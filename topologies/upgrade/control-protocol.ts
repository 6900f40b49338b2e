import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { isNatural } from "../protocol.ts";
import { askNode, type ControlFields, ControlMessages } from "../replication/control-messages.ts";
import type { EpochStart } from "../wal-stream/epoch-history.ts";
import { epochsOf, type BootstrapState, bootstrapStateOf } from "./bootstrap-state.ts";

/** The port on which nodes report their protocol and are told to switch to another one. */
export const CONTROL_PORT = 7301;
/** How long a caller waits for an answer that a node can give at once. */
const STATUS_DEADLINE: Duration = 300 * MILLISECOND;

/** A node's report about its data while it runs WAL streaming. */
export interface StreamStatus {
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
export interface UpgradeStatus {
  readonly node: string;
  /** "undecided": its disk is empty, and it does not know yet what the other nodes run. */
  readonly protocol: "undecided" | "wal-stream" | "raft";
  readonly frozen: boolean;
  /** The foundation with which it will start Raft, or has started it. */
  readonly foundation: BootstrapState | undefined;
  /** Whether it is a primary or leader that serves clients. It may refuse changes because it is frozen. */
  readonly leads: boolean;
  /** Undefined unless the node runs WAL streaming. */
  readonly stream: StreamStatus | undefined;
}

export type ControlRequest =
  | { readonly ask: "status" }
  /** Stop accepting changes. */
  | { readonly ask: "freeze" }
  /** Commit to starting Raft with this foundation. */
  | { readonly ask: "seal"; readonly foundation: BootstrapState }
  /**
   * Switch to Raft with this foundation. `decided` means that another node already runs Raft. In that case, a node
   * without the required data joins as a new member.
   */
  | { readonly ask: "convert"; readonly foundation: BootstrapState; readonly decided: boolean };

/** Whether the request was carried out, and if not, why. */
export interface ControlAnswer {
  readonly done: boolean;
  /** The reason for a refusal, for example "not-level" or "sealed-otherwise"; "" if the request was carried out. */
  readonly code: string;
  readonly standing: UpgradeStatus;
}

/** Encodes and decodes control messages. Each host uses one instance. */
export class ControlProtocol extends ControlMessages {
  encode(message: ControlRequest | ControlAnswer | UpgradeStatus): Uint8Array {
    return this.codec.encode(message);
  }

  /** @returns undefined if the bytes are not a request */
  decodeRequest(bytes: Uint8Array): ControlRequest | undefined {
    const { ask, foundation: bootstrap, decided } = this.fields(bytes);
    const wanted = bootstrapStateOf(bootstrap);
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
  decodeStatus(bytes: Uint8Array): UpgradeStatus | undefined {
    return upgradeStatusOf(this.fields(bytes));
  }

  /** @returns undefined if the bytes are not an answer */
  decodeAnswer(bytes: Uint8Array): ControlAnswer | undefined {
    const { done, code, standing: status } = this.fields(bytes);
    const decoded = typeof status === "object" && status !== null ? upgradeStatusOf(status) : undefined;
    return typeof done === "boolean" && typeof code === "string" && decoded !== undefined
      ? { done, code, standing: decoded }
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
  async statuses(nodes: readonly string[]): Promise<UpgradeStatus[]> {
    const answers = await Promise.all(
      nodes.map(async (node) => {
        const bytes = await this.ask(node, { ask: "status" }, STATUS_DEADLINE);
        return bytes === undefined ? undefined : this.protocol.decodeStatus(bytes);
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

function upgradeStatusOf(fields: object): UpgradeStatus | undefined {
  const { node, protocol, frozen, foundation: bootstrap, leads, stream } = fields as ControlFields;
  const [decodedBootstrapState, decodedStream] = [bootstrapStateOf(bootstrap), streamOf(stream)];
  const healthy =
    typeof node === "string" &&
    (protocol === "undecided" || protocol === "wal-stream" || protocol === "raft") &&
    typeof frozen === "boolean" &&
    typeof leads === "boolean" &&
    (decodedBootstrapState !== undefined || bootstrap === undefined) &&
    (decodedStream !== undefined || stream === undefined);
  return healthy
    ? { node, protocol, frozen, foundation: decodedBootstrapState, leads, stream: decodedStream }
    : undefined;
}

function streamOf(value: unknown): StreamStatus | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const { cluster, copy, epoch, promised, lastEpoch, lastLsn, applied, digest, whole, epochs } = value as ControlFields;
  const starts = epochsOf(epochs);
  const healthy =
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
  return healthy
    ? { cluster, copy, epoch, promised, lastEpoch, lastLsn, applied, digest, whole, epochs: starts }
    : undefined;
}
