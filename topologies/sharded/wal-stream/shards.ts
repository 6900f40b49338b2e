import { keysOf, type ClientOperation } from "../../operations/operation.ts";
import type { ClientReply } from "../../serving/protocol.ts";
import { failed } from "../../operations/refusal.ts";
import type { Scope } from "../../serving/scoped-host.ts";
import { RAFT_SETTINGS } from "../../raft/group/settings.ts";
import { resolveSettings } from "../../definition/settings.ts";
import { orderByPreference } from "../../wal-stream/members.ts";
import { COORDINATOR, foundersOf, groupsOf } from "../layout.ts";
import { initialRoutes, type Placement, placementOf } from "../placement.ts";
import type { RouteTable } from "../route-table.ts";
import { LAYOUT_SETTINGS } from "../settings.ts";
import type { ClusterConfig } from "../../definition/topology.ts";

export const SHARD_SETTINGS = {
  ...LAYOUT_SETTINGS,
  // Every write waits for a replica.
  copies: { ...LAYOUT_SETTINGS.copies, min: 2 },
  founders: RAFT_SETTINGS.founders,
};

/** A primary and its replicas, which store one shard. */
export interface StreamGroup {
  readonly number: number;
  /** The hosts of its nodes. The first one is the primary when the cluster begins. */
  readonly hosts: readonly string[];
  /** The group's directory and ports on each of these machines. */
  readonly scope: Scope;
}

/** Which group stores which keys. This never changes, so every node and client derives it from the configuration. */
export class Shards {
  readonly groups: readonly StreamGroup[];
  /** The coordinator's directory and ports on each machine. Its ports follow the groups' ports, so none collide. */
  readonly coordinator: Scope;
  private readonly placement: Placement;
  private readonly routes: RouteTable;

  /** @throws SettingError */
  constructor(config: ClusterConfig) {
    const settings = resolveSettings(config, SHARD_SETTINGS);
    const { copies, founders, placement, shards } = settings;
    this.placement = placementOf(placement, shards);
    this.routes = initialRoutes(settings);
    this.groups = groupsOf(settings)
      .filter((number) => number !== COORDINATOR)
      .map((number) => ({
        number,
        hosts: orderByPreference(config, foundersOf(config, { copies, coordinators: 0, raft: { founders } }, number)),
        scope: { directory: `group-${number}`, number: number - 1, label: { group: number } },
      }));
    this.coordinator = { directory: "coordinator", number: shards, label: { group: COORDINATOR } };
  }

  /** The number of the group that stores a key. */
  groupOf(key: string): number {
    return this.routes.at(this.placement.tokenOf(key)).group;
  }

  /** The refusal if a group does not store all keys of an operation. */
  refusalBy(group: number, operation: ClientOperation): ClientReply | undefined {
    const keys = keysOf(operation);
    const [first] = keys;
    const other = keys.find((key) => this.groupOf(key) !== group);
    if (first === undefined || other === undefined) return undefined;
    if (other === first)
      return failed("not-owner", `${first} belongs to group ${this.groupOf(first)}, not to ${group}`);
    return failed(
      "cross-shard",
      `${first} and ${other} are in different shards, and there are no transactions across shards that use WAL streaming`,
    );
  }
}
