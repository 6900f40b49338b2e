import type { Host } from "../../../host/host.ts";
import type { SyncMode } from "../../clients/client-interface.ts";
import type { KeyedOperation } from "../../operations/effect.ts";
import { makeDirectories } from "../../serving/make-directories.ts";
import type { ClientOperation } from "../../operations/operation.ts";
import type { ClientReply, RequestTerms } from "../../serving/protocol.ts";
import type { ShardedFields } from "../events.ts";
import type { GroupedNodeState } from "../inspection.ts";
import { GroupHost } from "../node.ts";
import { AutomaticFailover } from "../../wal-stream/supervised/automatic-failover.ts";
import { startLeaseStore } from "../../wal-stream/supervised/lease-store.ts";
import { Lease } from "../../wal-stream/supervised/lease.ts";
import { supervisorSettingsOf } from "../../wal-stream/supervised/settings.ts";
import { Supervisor } from "../../wal-stream/supervised/supervisor.ts";
import type { ClusterConfig, TopologyNode } from "../../definition/topology.ts";
import { ChangeExecutor } from "../../wal-stream/change-executor.ts";
import { WalStreamNode } from "../../wal-stream/node.ts";
import { defaultWalStreamParts, type WalStreamParts } from "../../wal-stream/parts.ts";
import { Reads } from "../../wal-stream/reads.ts";
import { Shards, type StreamGroup } from "./shards.ts";

/** The acknowledgement that changes wait for by default. */
export const SYNC: SyncMode = "semi";

/** This machine's node of a group. */
interface Member {
  readonly group: StreamGroup;
  readonly host: GroupHost;
  readonly node: WalStreamNode;
  supervisor?: Supervisor;
}

/**
 * One machine of the cluster. It runs a node of WAL streaming for each of its groups, and a member of the coordinator:
 * a Raft group that stores which node is the primary of each group.
 */
export class ShardedStreamNode implements TopologyNode {
  private readonly host: Host;
  private readonly config: ClusterConfig;
  private readonly shards: Shards;
  private readonly members: readonly Member[];

  constructor(host: Host, config: ClusterConfig) {
    this.host = host;
    this.config = config;
    this.shards = new Shards(config);
    this.members = this.shards.groups
      .filter(({ hosts }) => hosts.includes(host.name))
      .map((group) => {
        const own = new GroupHost(host, group.scope);
        const parts = ownKeysOnly(this.shards, group.number);
        const holdsLease = (epoch: number): boolean => member.supervisor?.holdsLease(epoch) === true;
        const node = new WalStreamNode(own, config, { sync: SYNC }, parts, group.hosts, holdsLease);
        const member: Member = { group, host: own, node };
        return member;
      });
  }

  async run(): Promise<void> {
    const { host, config, members } = this;
    const { coordinator } = this.shards;
    await makeDirectories(host, [coordinator.directory, ...members.map(({ group }) => group.scope.directory)]);
    if (host.stop.requested) return;
    const leases = startLeaseStore(host, config, coordinator);
    const settings = supervisorSettingsOf(config);
    for (const member of members) {
      const { group, host: own, node } = member;
      const failover = new AutomaticFailover(own, config, SYNC, group.hosts);
      const lease = new Lease(own, leases, settings.leaseTerm, group.scope.directory);
      const supervisor = new Supervisor(own, node, lease, failover, settings);
      member.supervisor = supervisor;
      own.spawn("supervise", () => supervisor.run());
    }
    await Promise.all([host.stop.whenRequested, ...members.map(({ node }) => node.run())]);
  }

  inspect(): GroupedNodeState {
    const groups = new Map(
      this.members.map(({ group, host, node, supervisor }) => {
        const state = { ...node.inspect(), lease: supervisor?.inspect(), traced: host.traced };
        return [group.number, state] as const;
      }),
    );
    const states = [...groups.values()];
    const leads = [...groups].flatMap(([group, { role }]) => (role === "primary" ? [group] : []));
    const follows = states.some(({ role }) => role === "replica");
    const failed: ShardedFields = states.some(({ fields }) => fields.failed === true) ? { failed: true } : {};
    return {
      ready: states.every(({ ready }) => ready),
      role: leads.length > 0 ? "primary" : follows ? "replica" : "none",
      fields: { leads: leads.join(" "), groups: [...groups.keys()].join(" "), ...failed },
      groups,
    };
  }
}

/**
 * Returns the classes of a node that refuses other groups' keys. Otherwise a client with a wrong route could store a
 * key in a group in which no reader looks for it.
 */
function ownKeysOnly(shards: Shards, group: number): WalStreamParts {
  return {
    ...defaultWalStreamParts,
    Reads: class extends Reads {
      override async answer(operation: ClientOperation, terms: RequestTerms): Promise<ClientReply> {
        return shards.refusalBy(group, operation) ?? super.answer(operation, terms);
      }
    },
    ChangeExecutor: class extends ChangeExecutor {
      override async execute(operation: KeyedOperation, level: SyncMode): Promise<ClientReply> {
        return shards.refusalBy(group, operation) ?? super.execute(operation, level);
      }
    },
  };
}
