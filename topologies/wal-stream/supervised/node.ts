import type { Database } from "../../../engine/index.ts";
import type { Host } from "../../../host/host.ts";
import { MILLISECOND, type Duration } from "../../../host/time.ts";
import { DataDirectory } from "../../replication/data-directory.ts";
import { isFullDisk, isStorageError } from "../../replication/disk-error.ts";
import type { Scope } from "../../serving/scoped-host.ts";
import type { ClusterConfig, TopologyNode } from "../../definition/topology.ts";
import { trace } from "../events.ts";
import type { Failover } from "../failover.ts";
import { type WalStreamNodeState, WalStreamNode } from "../node.ts";
import type { ModeSettings } from "../settings.ts";
import { startLeaseStore } from "./lease-store.ts";
import { defaultSupervisorParts, type SupervisorParts } from "./parts.ts";
import { supervisorSettingsOf } from "./settings.ts";
import type { LeaseState, Supervisor } from "./supervisor.ts";

/** The state of a node that has a supervisor. */
export interface SupervisedNodeState extends WalStreamNodeState {
  /** Undefined until the supervisor runs. */
  readonly lease: LeaseState | undefined;
}

/** The directory and ports of the lease store on each machine. */
const STORE: Scope = { directory: "lease-store", number: 1, label: { part: "lease-store" } };
const STORE_DIRECTORY = new DataDirectory("/lease-store");
/** The time between two attempts to create the directory of the lease store on a full disk. */
const RETRY: Duration = 100 * MILLISECOND;

/** A node of WAL streaming together with its supervisor and its member of the Raft group that stores the lease. */
export class SupervisedNode implements TopologyNode {
  private readonly host: Host;
  private readonly config: ClusterConfig;
  private readonly node: WalStreamNode;
  private readonly failover: Failover;
  private readonly parts: SupervisorParts;
  private supervisor: Supervisor | undefined;

  constructor(
    host: Host,
    config: ClusterConfig,
    mode: ModeSettings,
    failover: Failover,
    parts: SupervisorParts = defaultSupervisorParts,
  ) {
    this.host = host;
    this.config = config;
    const holdsLease = (epoch: number): boolean => this.supervisor?.holdsLease(epoch) === true;
    this.node = new WalStreamNode(host, config, mode, undefined, undefined, holdsLease);
    this.failover = failover;
    this.parts = parts;
  }

  async run(): Promise<void> {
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
    const { host, config, node, failover, parts } = this;
    if (!(await this.makeStore())) return;
    const store = startLeaseStore(host, config, STORE);
    const settings = supervisorSettingsOf(config);
    const lease = new parts.Lease(host, store, settings.leaseTerm);
    this.supervisor = new parts.Supervisor(host, node, lease, failover, settings);
    await this.supervisor.run();
  }

  /** Creates the directory of the lease store. @returns false if the disk does not allow it, or the node stops */
  private async makeStore(): Promise<boolean> {
    const { host } = this;
    while (!host.stop.requested) {
      try {
        await STORE_DIRECTORY.make(host.fs("local"));
        return true;
      } catch (error) {
        if (!isStorageError(error)) throw error;
        if (!isFullDisk(error)) {
          trace(host, { kind: "lease-store-failed", reason: (error as Error).message });
          return false;
        }
      }
      await host.clock.sleep(RETRY);
    }
    return false;
  }
}
