import type { Host } from "../../../host/host.ts";
import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { askNode, ControlMessages } from "../../replication/control-messages.ts";
import type { SurveyAnswer } from "../../replication/local-disks.ts";
import type { ClusterConfig } from "../../topology.ts";
import { clusterOf } from "./members.ts";

/** The port on which a node answers control requests from other nodes and from operators. */
export const CONTROL_PORT = 7202;
/** Increase when the meaning of a message changes. */
const VERSION = 1;
/** How long a caller waits for an answer that a node can give at once. */
const STATUS_DEADLINE: Duration = 300 * MILLISECOND;

/** A node's report about itself. */
export interface NodeStatus {
  readonly cluster: string;
  /**
   * "empty": the node has no identity yet. "founding": it is a founder and has not voted yet. "formed": its cluster
   * exists, and other nodes may have voted.
   */
  readonly phase: "empty" | "founding" | "formed";
  /** The member id under which the node votes, or "". */
  readonly member: string;
  readonly leads: boolean;
  /** The host of the leader, or "" if the node knows of none. */
  readonly leader: string;
  /** Whether the node belongs to no cluster and waits to be added to this one. */
  readonly spare: boolean;
  /** The hosts of all members that the node knows of. */
  readonly members: readonly string[];
}

export type ControlRequest =
  | { readonly ask: "status" }
  /** Advances a member towards becoming a voter. It was either added or replaces the former members on its host. */
  | { readonly ask: "join"; readonly member: string }
  /** Adds a member on a host that has none. */
  | { readonly ask: "add"; readonly member: string }
  /** Removes all members on a host, unless fewer than `min` hosts would have one then. */
  | { readonly ask: "remove"; readonly host: string; readonly least?: number }
  /** Transfers the leadership to the member on a host. */
  | { readonly ask: "transfer"; readonly to: string }
  /** Reads all data of the node, to report its digest. */
  | { readonly ask: "survey" };

/** Whether the request is done, and if not, why. */
export interface ControlAnswer {
  readonly done: boolean;
  /**
   * The reason for a refusal, for example "not-leader" or "catching-up"; "under-way" if the work has begun; "" if it is
   * done.
   */
  readonly code: string;
}

/** Why bytes are not a valid request for this cluster. */
export type RequestProblem = "malformed" | "newer-version" | "other-cluster" | "unknown-kind";

/** Encodes and decodes control messages. Each host uses one instance. */
export class ControlProtocol extends ControlMessages {
  private readonly cluster: string;

  /** @param cluster distinguishes this cluster's messages from those of other clusters */
  constructor(cluster: string) {
    super();
    this.cluster = cluster;
  }

  encode(message: ControlRequest | ControlAnswer | NodeStatus | SurveyAnswer): Uint8Array {
    return this.codec.encode({ ...message, version: VERSION, of: this.cluster });
  }

  decodeRequest(bytes: Uint8Array): ControlRequest | RequestProblem {
    const { version, of, ask, member, host, least: min, to } = this.fields(bytes);
    if (typeof version !== "number" || typeof of !== "string") return "malformed";
    if (version !== VERSION) return "newer-version";
    // A node of another cluster may have the same name.
    if (of !== this.cluster) return "other-cluster";
    switch (ask) {
      case "status":
      case "survey":
        return { ask };
      case "join":
      case "add":
        return typeof member === "string" ? { ask, member } : "malformed";
      case "remove":
        if (typeof host !== "string") return "malformed";
        if (min === undefined) return { ask, host };
        return typeof min === "number" ? { ask, host, least: min } : "malformed";
      case "transfer":
        return typeof to === "string" ? { ask, to } : "malformed";
      default:
        return "unknown-kind";
    }
  }

  /** @returns undefined if the bytes are not a status */
  decodeStatus(bytes: Uint8Array): NodeStatus | undefined {
    const { cluster, phase, member, leads, leader, spare, members } = this.fields(bytes);
    const healthy =
      typeof cluster === "string" &&
      (phase === "empty" || phase === "founding" || phase === "formed") &&
      typeof member === "string" &&
      typeof leads === "boolean" &&
      typeof leader === "string" &&
      typeof spare === "boolean" &&
      Array.isArray(members) &&
      members.every((each) => typeof each === "string");
    return healthy ? { cluster, phase, member, leads, leader, spare, members } : undefined;
  }

  /** @returns undefined if the bytes are not an answer */
  decodeAnswer(bytes: Uint8Array): ControlAnswer | undefined {
    const { done, code } = this.fields(bytes);
    return typeof done === "boolean" && typeof code === "string" ? { done, code } : undefined;
  }
}

/**
 * Sends control requests. The result is undefined if no valid answer arrives: the request may still have been carried
 * out.
 */
export class ControlCaller {
  private readonly host: Host;
  private readonly protocol: ControlProtocol;

  constructor(host: Host, config: ClusterConfig) {
    this.host = host;
    this.protocol = new ControlProtocol(clusterOf(config));
  }

  async status(node: string): Promise<NodeStatus | undefined> {
    const bytes = await this.ask(node, { ask: "status" }, STATUS_DEADLINE);
    return bytes === undefined ? undefined : this.protocol.decodeStatus(bytes);
  }

  /** Returns the status of every node that answers, by node. */
  async statuses(nodes: readonly string[]): Promise<ReadonlyMap<string, NodeStatus>> {
    const answers = await Promise.all(nodes.map((node) => this.status(node)));
    const found = new Map<string, NodeStatus>();
    for (const [at, answer] of answers.entries()) if (answer !== undefined) found.set(nodes[at] as string, answer);
    return found;
  }

  /** Returns the only node that claims to lead. If two do, one does not know yet that it was replaced: then returns undefined. */
  async leader(nodes: readonly string[]): Promise<readonly [node: string, status: NodeStatus] | undefined> {
    const leaders = [...(await this.statuses(nodes))].filter(([, { leads }]) => leads);
    return leaders.length === 1 ? leaders[0] : undefined;
  }

  async command(node: string, request: ControlRequest, deadline = STATUS_DEADLINE): Promise<ControlAnswer | undefined> {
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
