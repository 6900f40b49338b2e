import { Codec } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import type { Listener, Service } from "../../host/network.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import { type ControlledNode, serveControl } from "../raft/group/control-service.ts";
import type { DriverContext, SharedWork } from "../raft/group/driver.ts";
import type { RenewalReason } from "../raft/group/lifecycle.ts";
import { LocalMember } from "../raft/group/local-member.ts";
import { MembershipAgent } from "../raft/group/membership-agent.ts";
import type { RaftParts } from "../raft/group/parts.ts";
import type { RaftSettings } from "../raft/group/settings.ts";
import { acceptSnapshots, type SnapshotOwner } from "../raft/group/snapshot-listener.ts";
import type { NodeFile } from "../raft/group/state-file.ts";
import { DATA } from "../raft/group/storage.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import { machineOf } from "./shard-service.ts";

/** How often a replica with a vote and a leader checks its membership. A node may have many idle replicas. */
const MEMBERSHIP_PERIOD: Duration = SECOND / 2;

/**
 * How long a new replica waits until its group adds it. By then, the coordinator has given up moving a replica there.
 */
const SPARE_TIMEOUT: Duration = 20 * SECOND;

/** The generation of a removed replica: no directory has this number. */
const REMOVED = 0;

/** What a replica needs to open. */
export interface ReplicaContext {
  /** The group's own host: see {@link ScopedHost}. */
  readonly host: Host;
  readonly config: ClusterConfig;
  readonly settings: RaftSettings;
  readonly parts: RaftParts;
  readonly shared: SharedWork;
  /** The hosts of the group's first members. */
  readonly founders: readonly string[];
  readonly firstCampaign: DriverContext["firstCampaign"];
  /** Called after a disk error, damaged data or a bug. */
  readonly onFailure: (error: unknown) => void;
  /** Called when the group has removed this replica, or has not added it within SPARE_TIMEOUT. */
  readonly onRemoval: () => Promise<void>;
}

/** One node's replica of one group: its copy of the data, and its vote. */
export class Replica extends LocalMember implements ControlledNode, SnapshotOwner {
  private readonly owner: ReplicaContext;
  private control: Service | undefined;
  private snapshots: Listener | undefined;

  constructor(owner: ReplicaContext) {
    const { host, config, settings, parts, shared, firstCampaign } = owner;
    super({ host, config, settings, parts, shared, firstCampaign, codec: new Codec() }, owner.onFailure);
    this.owner = owner;
  }

  /**
   * Opens the stored replica, and takes part in the group.
   *
   * @param founds whether the node has existed since the cluster began: an empty directory then belongs to a new group
   * @param joins whether to join as a new member, without data or earlier votes, if nothing is stored
   * @returns whether the replica takes part
   * @throws disk errors, and errors about damaged data
   */
  async takePart(founds: boolean, joins: boolean): Promise<boolean> {
    const { owner, state, identity } = this;
    const { host, founders } = owner;
    const fs = host.fs("local");
    await DATA.make(fs);
    const stored = await state.load();
    if (stored === undefined && founds && founders.includes(host.name)) await identity.found("formed");
    else if (stored === undefined || stored.generation === REMOVED) {
      if (!joins) {
        // A power loss can bring back what leave() has deleted.
        await DATA.removeUnused(fs);
        return false;
      }
      await identity.beginAnew((await DATA.latestGeneration(fs)) + 1, 0);
    }
    this.control ??= serveControl(this);
    this.snapshots ??= acceptSnapshots(host, this);
    const driver = await this.open(state.current as NodeFile, founders);
    this.start(new MembershipAgent(driver, MEMBERSHIP_PERIOD, SPARE_TIMEOUT), owner.onRemoval);
    return true;
  }

  /** Returns why a membership change is refused. The request must carry the group's latest fencing token. */
  refusalOfChange(fence: number | undefined): string | undefined {
    const { driver } = this;
    if (driver?.leads !== true) return "not-leader";
    const { core } = driver;
    // Until a leader has applied an entry of its own, it may not know the fence that its predecessor has committed.
    if (!core.log.matches(core.applied, core.term)) return "not-ready";
    if (fence !== machineOf(driver).ownership.fence) return "fenced";
    // A change that was accepted under an older token may still wait to enter the log. Until it does, an answer based
    // on the current configuration could turn out to be wrong.
    return driver.coreState().comingConfiguration === undefined ? undefined : "under-way";
  }

  /** The balancer's successor may already be campaigning, so a second transfer would be accepted but not happen. */
  refusalOfTransfer(): string | undefined {
    return this.driver?.coreState().transferTarget === undefined ? undefined : "under-way";
  }

  /**
   * Deletes the replica's data, and records that the group has removed it. Without this record, the empty directory
   * would look like that of a new group. Call after {@link close}.
   */
  async leave(): Promise<void> {
    await this.state.replace({ ...(this.state.current as NodeFile), generation: REMOVED, damaged: 0 });
    await DATA.removeUnused(this.owner.host.fs("local"));
  }

  /** Closes the replica's files and network services. */
  override close(code: string): Promise<void> {
    this.control?.close();
    this.snapshots?.close();
    this.control = undefined;
    this.snapshots = undefined;
    return super.close(code);
  }

  override async giveUp(reason: RenewalReason): Promise<void> {
    // The directory may not exist yet, because the node also gives up replicas that it has never opened.
    await DATA.make(this.owner.host.fs("local"));
    await super.giveUp(reason);
  }
}
