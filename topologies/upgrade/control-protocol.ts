import * as v from "valibot";
import type { Host } from "../../host/host.ts";
import { ControlCaller, type MessageSchema, natural } from "../replication/control-messages.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { EpochStart } from "../wal-stream/epoch-history.ts";
import { type BootstrapState, bootstrapStateSchema, epochsSchema } from "./bootstrap-state.ts";

/** The port on which nodes report their protocol and are told to switch to another one. */
export const CONTROL_PORT = 7301;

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
  /** The bootstrap state with which it will start Raft, or has started it. */
  readonly foundation?: BootstrapState | undefined;
  /** Whether it is a primary or leader that serves clients. It may refuse changes because it is frozen. */
  readonly leads: boolean;
  /** Undefined unless the node runs WAL streaming. */
  readonly stream?: StreamStatus | undefined;
}

export type ControlRequest =
  | { readonly ask: "status" }
  /** Stop accepting changes. */
  | { readonly ask: "freeze" }
  /** Commit to starting Raft with this bootstrap state. */
  | { readonly ask: "seal"; readonly foundation: BootstrapState }
  /**
   * Switch to Raft with this bootstrap state. `decided` means that another node already runs Raft. In that case, a node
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

export const requestSchema: MessageSchema<ControlRequest> = v.variant("ask", [
  v.object({ ask: v.picklist(["status", "freeze"]) }),
  v.object({ ask: v.literal("seal"), foundation: bootstrapStateSchema }),
  v.object({ ask: v.literal("convert"), foundation: bootstrapStateSchema, decided: v.boolean() }),
]);

const streamSchema: MessageSchema<StreamStatus> = v.object({
  cluster: natural,
  copy: natural,
  epoch: natural,
  promised: natural,
  lastEpoch: natural,
  lastLsn: natural,
  applied: natural,
  digest: v.string(),
  whole: v.boolean(),
  epochs: epochsSchema,
});

export const statusSchema: MessageSchema<UpgradeStatus> = v.object({
  node: v.string(),
  protocol: v.picklist(["undecided", "wal-stream", "raft"]),
  frozen: v.boolean(),
  foundation: v.optional(bootstrapStateSchema),
  leads: v.boolean(),
  stream: v.optional(streamSchema),
});

export const answerSchema: MessageSchema<ControlAnswer> = v.object({
  done: v.boolean(),
  code: v.string(),
  standing: statusSchema,
});

/** Sends control requests to the nodes of a cluster that can change from WAL streaming to Raft. */
export class UpgradeCaller extends ControlCaller<ControlRequest, UpgradeStatus, ControlAnswer> {
  constructor(host: Host, config: ClusterConfig) {
    super(host, config, { port: CONTROL_PORT, status: statusSchema, answer: answerSchema });
  }
}
