import type { Database } from "../../../engine/index.ts";
import type { Host } from "../../../host/host.ts";
import type { SyncMode } from "../../clients/client-interface.ts";
import { membersOf } from "../../definition/members.ts";
import type { ClusterConfig, TopologyNode } from "../../definition/topology.ts";
import { isWitnessedPair } from "../members.ts";
import { type WalStreamNodeState, WalStreamNode } from "../node.ts";
import { defaultWalStreamParts } from "../parts.ts";
import { walStreamSettingsOf } from "../settings.ts";
import type { StreamStatement } from "../statement.ts";
import { AutomaticFailover } from "./automatic-failover.ts";
import { openLeaseStore } from "./lease-store.ts";
import { PairAcknowledgements, PairFailover } from "./pair.ts";
import { defaultSupervisorParts, type SupervisorParts } from "./parts.ts";
import { supervisorSettingsOf } from "./settings.ts";
import type { LeaseState, Supervisor } from "./supervisor.ts";

/** The state of a node that has a supervisor. */
export interface SupervisedNodeState extends WalStreamNodeState {
  /** Undefined until the supervisor runs. */
  readonly lease: LeaseState | undefined;
}

/** A node of WAL streaming together with its supervisor and its member of the Raft group that stores the lease. */
export class SupervisedNode implements TopologyNode {
  private readonly host: Host;
  private readonly config: ClusterConfig;
  private readonly node: WalStreamNode;
  private readonly sync: SyncMode;
  private readonly parts: SupervisorParts;
  private readonly isStandby: boolean;
  private supervisor: Supervisor | undefined;

  constructor(host: Host, config: ClusterConfig, sync: SyncMode, parts: SupervisorParts = defaultSupervisorParts) {
    this.host = host;
    this.config = config;
    this.sync = sync;
    this.parts = parts;
    this.isStandby = membersOf(config).standbys.includes(host.name);
    // An operator promotes a standby when the group that stores the lease is gone, so a standby serves without the lease.
    const holdsLease = (epoch: number): boolean => this.isStandby || this.supervisor?.holdsLease(epoch) === true;
    const isPair = isWitnessedPair(config, walStreamSettingsOf(config, { sync }).sync);
    const ownParts = isPair ? { ...defaultWalStreamParts, Acknowledgements: PairAcknowledgements } : undefined;
    this.node = new WalStreamNode(host, config, { sync }, ownParts, undefined, holdsLease);
  }

  async run(): Promise<void> {
    if (this.isStandby) this.host.witness?.<StreamStatement>({ kind: "lease-changed", until: Infinity });
    this.host.spawn("supervise", () => this.supervise());
    await this.node.run();
  }

  inspect(): SupervisedNodeState {
    return { ...this.node.inspect(), lease: this.supervisor?.inspect() };
  }

  databases(): Database[] {
    return this.node.databases();
  }

  private async supervise(): Promise<void> {
    const { host, config, node, parts } = this;
    const store = await openLeaseStore(host, config);
    if (store === undefined || this.isStandby) return;
    const settings = supervisorSettingsOf(config);
    const lease = new parts.Lease(host, store, settings.leaseTerm);
    const { sync } = node.context.settings;
    const failover = isWitnessedPair(config, sync)
      ? new PairFailover(host, config, lease)
      : new AutomaticFailover(host, config, this.sync);
    this.supervisor = new parts.Supervisor(host, node, lease, failover, settings);
    await this.supervisor.run();
  }
}
