import { Codec, CodecError } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { fieldsOf } from "../../host/message-name.ts";
import { makeDirectories } from "../serving/make-directories.ts";
import { RaftNode } from "../raft/node.ts";
import type { ModeSettings as RaftModeSettings } from "../raft/group/settings.ts";
import { refusalOf } from "../operations/refusal.ts";
import { ScopedHost, type Scope } from "../serving/scoped-host.ts";
import type { ShardedNodeState } from "../sharded/inspection.ts";
import { GroupHost, ShardedNode } from "../sharded/node.ts";
import { defaultShardedParts } from "../sharded/parts.ts";
import type { StoredRow } from "../sharded/procedure-command.ts";
import { shardedSettingsOf, type ModeSettings } from "../sharded/settings.ts";
import { nameOfStored } from "../operations/stored-values.ts";
import type { ClusterConfig, TopologyNode, NodeState } from "../definition/topology.ts";
import { closingParts, encodeStage, type ClosingStage, STAGES, stageOf } from "./closing-group.ts";
import type { UpgradeFields } from "./events.ts";

/** The port on which a node reports the stage of its Raft group, advances it, and gives its data away. */
export const STAGE_PORT = 7303;
/** The scope of the sharded cluster, whose own groups use the ports that follow. */
export const SHARDS: Scope = { directory: "shards", number: 100, label: {} };
const GROUP: Scope = { directory: "group", number: 0, label: {} };
/** The number under which invariants and fault models see the Raft group. The groups of the shards have lower ones. */
export const GROUP_NUMBER = 1_000;

export const RAFT_MODE: RaftModeSettings = { reads: "read-index" };
export const SHARDED_MODE: ModeSettings = { reads: "read-index" };

export type StageRequest =
  | { readonly ask: "stage" }
  | { readonly ask: "advance"; readonly stage: ClosingStage }
  /** The next rows after a stored key. */
  | { readonly ask: "rows"; readonly after: Uint8Array | null };

export interface StageReply {
  readonly stage: ClosingStage;
  /** Whether a requested stage has been reached. */
  readonly done: boolean;
  /** The requested rows; none if the node cannot give them now. */
  readonly rows?: readonly StoredRow[];
  readonly more?: boolean;
}

/**
 * A node with two programs: a member of a Raft group that serves first, and a node of a sharded cluster that takes over
 * its data. The Raft group remains, and tells clients that still ask it where the data is.
 */
export class ShardingNode implements TopologyNode {
  private readonly host: Host;
  private readonly former: GroupHost;
  private readonly group: RaftNode;
  private readonly shards: ShardedNode;
  private readonly codec = new Codec();
  private readonly partBytes: number;

  constructor(host: Host, config: ClusterConfig) {
    this.host = host;
    this.former = new GroupHost(host, GROUP);
    this.group = new RaftNode(this.former, config, RAFT_MODE, closingParts);
    const settings = shardedSettingsOf(config, SHARDED_MODE);
    this.partBytes = settings.partBytes;
    this.shards = new ShardedNode(new ScopedHost(host, SHARDS), config, settings, defaultShardedParts);
  }

  async run(): Promise<void> {
    const { host, codec } = this;
    await makeDirectories(host, [GROUP.directory, SHARDS.directory]);
    if (host.stop.requested) return;
    const service = host.net.serve(STAGE_PORT, async (bytes) => codec.encode(await this.answer(bytes)));
    await Promise.all([this.group.run(), this.shards.run()]);
    service.close();
  }

  inspect(): ShardedNodeState & NodeState<UpgradeFields> {
    const [group, shards] = [this.group.inspect(), this.shards.inspect()];
    const stage = this.stage();
    const groups = new Map(shards.groups);
    if (group.core !== undefined) groups.set(GROUP_NUMBER, { ...group, traced: this.former.traced });
    const failed: UpgradeFields = [group, shards].some(({ fields }) => fields.failed === true) ? { failed: true } : {};
    const { role, fields } = stage === "moved" ? shards : group;
    const ready = group.ready && shards.ready;
    return { ...shards, ready, role, fields: { ...fields, stage: stage ?? "", ...failed }, groups };
  }

  /** The stage of the Raft group; undefined while the node does not take part in it. */
  private stage(): ClosingStage | undefined {
    const { driver } = this.group;
    return driver === undefined ? undefined : stageOf(driver);
  }

  private async answer(bytes: Uint8Array): Promise<StageReply> {
    const request = this.decode(bytes);
    const refusal: StageReply = { stage: this.stage() ?? "serving", done: false };
    const { driver } = this.group;
    if (driver === undefined || request === undefined) return refusal;
    switch (request.ask) {
      case "stage":
        return refusal;
      case "advance": {
        const { how } = await driver.propose(encodeStage(new Codec(), request.stage));
        return { stage: stageOf(driver), done: how === "applied" };
      }
      case "rows":
        try {
          // Before the group is closed, the data could still change.
          return stageOf(driver) === "serving" ? refusal : { ...refusal, ...(await this.rowsAfter(request.after)) };
        } catch (error) {
          if (refusalOf(error, "/") === undefined) throw error;
          return refusal;
        }
    }
  }

  private async rowsAfter(after: Uint8Array | null): Promise<Pick<StageReply, "rows" | "more">> {
    const { driver } = this.group;
    if (driver === undefined) return {};
    const rows: StoredRow[] = [];
    let size = 0;
    for await (const [key, value] of driver.storage.store.database.iterator(after === null ? {} : { gt: after })) {
      if (nameOfStored(key) === undefined) continue;
      rows.push([key, value]);
      size += key.length + value.length;
      if (size >= this.partBytes) return { rows, more: true };
    }
    return { rows, more: false };
  }

  private decode(bytes: Uint8Array): StageRequest | undefined {
    try {
      const { ask, stage, after } = fieldsOf(this.codec.decode(bytes));
      if (ask === "stage") return { ask };
      if (ask === "rows") return { ask, after: after instanceof Uint8Array ? after : null };
      const wanted = STAGES.find((each) => each === stage);
      return ask === "advance" && wanted !== undefined ? { ask, stage: wanted } : undefined;
    } catch (error) {
      if (error instanceof CodecError) return undefined;
      throw error;
    }
  }
}
