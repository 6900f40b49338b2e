import * as v from "valibot";
import type { Host } from "../../host/host.ts";
import type { Duration } from "../../host/time.ts";
import { ControlCaller, type MessageSchema, natural } from "../replication/control-messages.ts";
import type { ClusterConfig } from "../definition/topology.ts";

/** The port on which a node answers control requests from other nodes and from operators. */
export const CONTROL_PORT = 7101;

/**
 * "alone": the primary acknowledges changes without its standby. "synchronous": the standby has all that was
 * acknowledged, and the primary will acknowledge nothing without it for the rest of the epoch.
 */
export type StandbyState = "alone" | "synchronous";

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
   * The latest epoch whose start its log has reached. To find the most advanced node, compare this before the LSN, and
   * not the epoch of the last entry: a primary may show its clients entries of earlier epochs before it writes its
   * first one.
   */
  readonly lastEpoch: number;
  /** The LSN of the last entry in its log. In the answer to a granted "promise", the log is durable up to it. */
  readonly lastLsn: number;
  /** Whether its data is consistent, and it could lead with it. */
  readonly whole: boolean;
  /** Whether it is receiving a full copy of the data. */
  readonly copying: boolean;
  /** Whether it serves clients in its role. */
  readonly serving: boolean;
  /** Set while an operator wants its data replaced, perhaps for a reason that no node knows. */
  readonly renewing?: true;
  /** Only for a primary with a standby, and only while it can carry out changes. */
  readonly standby?: StandbyState;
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
  /**
   * Become primary, in this node's own epoch of the promised round. With `alone`, do not wait for a missing standby.
   */
  | { readonly ask: "promote"; readonly promised: number; readonly by: string; readonly alone?: true }
  /** Begin to replace all data with a new copy. */
  | { readonly ask: "resync" }
  /** Read all data, to report its digest. */
  | { readonly ask: "survey" };

/**
 * The code of an answer if the disk failed during the request. The request may have taken effect once the node has
 * recovered.
 */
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

export const requestSchema: MessageSchema<ControlRequest> = v.variant("ask", [
  v.object({ ask: v.picklist(["status", "copy", "resync", "survey"]) }),
  v.object({ ask: v.literal("promise"), epoch: natural, by: v.string() }),
  v.object({ ask: v.literal("promote"), promised: natural, by: v.string(), alone: v.exactOptional(v.literal(true)) }),
]);

const statusSchema: MessageSchema<NodeStatus> = v.object({
  node: v.string(),
  cluster: natural,
  role: v.picklist(["primary", "replica", "none"]),
  epoch: natural,
  promised: natural,
  lastEpoch: natural,
  lastLsn: natural,
  whole: v.boolean(),
  copying: v.boolean(),
  serving: v.boolean(),
  renewing: v.exactOptional(v.literal(true)),
  standby: v.exactOptional(v.picklist(["alone", "synchronous"])),
});

const copySchema: MessageSchema<CopyInUse> = v.object({ copy: natural, whole: v.boolean() });

const answerSchema: MessageSchema<ControlAnswer> = v.object({
  done: v.boolean(),
  code: v.string(),
  reason: v.string(),
  status: statusSchema,
  copy: v.exactOptional(natural),
});

/** Sends control requests to nodes of WAL streaming. */
export class StreamCaller extends ControlCaller<ControlRequest, NodeStatus, ControlAnswer> {
  constructor(host: Host, config: ClusterConfig) {
    super(host, config, { port: CONTROL_PORT, status: statusSchema, answer: answerSchema });
  }

  copy(node: string, timeout: Duration = this.statusTimeout): Promise<CopyInUse | undefined> {
    return this.ask(node, { ask: "copy" }, copySchema, timeout);
  }
}
