import { Codec } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import type { Listener, Service } from "../../host/network.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import { initialConfiguration, NO_CONFIGURATION } from "../raft/core/configuration.ts";
import { type ControlledNode, serveControl } from "../raft/group/control-service.ts";
import { isDiskError } from "../raft/group/disk-error.ts";
import { type DriverContext, RaftDriver, type SharedWork } from "../raft/group/driver.ts";
import { MembershipAgent } from "../raft/group/membership-agent.ts";
import { clusterOf, coreIncarnation, furtherMember } from "../raft/group/members.ts";
import type { RaftParts } from "../raft/group/parts.ts";
import type { RaftSettings } from "../raft/group/settings.ts";
import { acceptSnapshots, type SnapshotOwner } from "../raft/group/snapshot-listener.ts";
import type { NodeFile, StateFile } from "../raft/group/state-file.ts";
import { DATA, type Storage } from "../raft/group/storage.ts";
import type { ClusterConfig } from "../topology.ts";

/** How often a replica with a vote and a leader checks its membership. A node may have many idle replicas. */
const MEMBERSHIP_PERIOD: Duration = SECOND / 2;

/** How long a new replica waits until its group adds it. By then, the coordinator has given up moving a replica there. */
const SPARE_TIMEOUT: Duration = 20 * SECOND;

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
  /** Called after a disk error, damaged data or a bug. */
  readonly onFailure: (error: unknown) => void;
  /** Called when the group has removed this replica, or has not added it for long. */
  readonly onRemoval: () => void;
}

/** One node's replica of one group: its copy of the data, and its vote. */
export class Replica implements ControlledNode, SnapshotOwner {
  readonly context: DriverContext;
  private readonly owner: ReplicaContext;
  readonly state: StateFile;
  private control: Service | undefined;
  private snapshots: Listener | undefined;
  private storage: Storage | undefined;
  private driver_: RaftDriver | undefined;
  private membershipAgent: MembershipAgent | undefined;
  private generation = 0;
  private beginnings = 0;

  constructor(owner: ReplicaContext) {
    const { host, config, settings, parts, shared } = owner;
    this.owner = owner;
    this.context = { host, config, settings, parts, shared, codec: new Codec() };
    this.state = new parts.StateFile(host.fs("local"), DATA.path);
  }

  get driver(): RaftDriver | undefined {
    return this.driver_;
  }

  /** Whether the replica is not a member of the group: not yet, or no longer. */
  get spare(): boolean {
    return this.membershipAgent?.spare === true;
  }

  nextGeneration(): number {
    this.generation = Math.max(this.generation, this.state.current?.generation ?? 0) + 1;
    return this.generation;
  }

  fail(error: unknown): void {
    this.owner.onFailure(error);
  }

  /**
   * Opens the stored replica, and takes part in the group.
   *
   * @param founds whether the node has existed since the cluster began: an empty directory then belongs to a new group
   * @param joins whether to join as a new member, without data or earlier votes, if nothing is stored
   * @returns whether the replica takes part
   * @throws disk errors, and errors about damaged data
   */
  async open(founds: boolean, joins: boolean): Promise<boolean> {
    const { owner, context, state } = this;
    const { host, parts, founders } = owner;
    const fs = host.fs("local");
    await DATA.make(fs);
    let own = await state.load();
    if (own === undefined && founds && founders.includes(host.name)) own = await this.found();
    if (own === undefined || own.generation === LET_GO) {
      if (!joins) {
        // A power loss can bring back what leave() has deleted.
        await DATA.removeUnused(fs);
        return false;
      }
      own = await this.beginAnew((await DATA.latestGeneration(fs)) + 1, 0);
    }
    this.control ??= serveControl(this);
    this.snapshots ??= acceptSnapshots(host, this);
    await DATA.removeUnused(fs, own.generation, own.damaged);
    const storage = await parts.Storage.open({ ...context, state });
    this.storage = storage;
    // Without this sync, the log's directory could be lost after a power loss, with entries that were acknowledged.
    await fs.syncDirectory(DATA.path);
    const stored = await storage.stored(own.phase === "joining" ? NO_CONFIGURATION : initialConfiguration(founders));
    const member = { id: own.member, incarnation: coreIncarnation(host, this.beginnings++) };
    const driver = new RaftDriver(context, storage, member, stored, (error) => this.fail(error));
    this.driver_ = driver;
    driver.start();
    const membershipAgent = new MembershipAgent(driver, MEMBERSHIP_PERIOD, SPARE_TIMEOUT);
    this.membershipAgent = membershipAgent;
    host.spawn("enrol", async () => {
      if (await membershipAgent.run()) owner.onRemoval();
    });
    return true;
  }

  /**
   * Deletes the replica's data, and records that the group has removed it. Without this record, the empty directory would look
   * like that of a new group. Call after {@link close}.
   */
  async leave(): Promise<void> {
    await this.state.replace({ ...(this.state.current as NodeFile), generation: LET_GO, damaged: 0 });
    await DATA.removeUnused(this.owner.host.fs("local"));
  }

  /** Closes the replica's files and network services. */
  async close(code: string): Promise<void> {
    const { driver_: driver, storage } = this;
    this.driver_ = undefined;
    this.storage = undefined;
    this.membershipAgent = undefined;
    this.control?.close();
    this.snapshots?.close();
    this.control = undefined;
    this.snapshots = undefined;
    await driver?.end(code);
    const failure = await storage?.close();
    if (isDiskError(failure)) {
      this.context.host.trace({ kind: "database-close-failed", reason: (failure as Error).message });
    }
  }

  /** Gives up the replica's identity and data in one step. Keeps damaged data until the replica is a voter again. */
  async giveUp(): Promise<void> {
    const fs = this.owner.host.fs("local");
    await DATA.make(fs);
    const latest = await DATA.latestGeneration(fs);
    const { generation = latest, damaged = 0 } = this.state.current ?? {};
    await this.beginAnew(Math.max(this.nextGeneration(), latest + 1), damaged === 0 ? generation : damaged);
  }

  private async found(): Promise<NodeFile> {
    const { host, config } = this.owner;
    const cluster = clusterOf(config);
    await this.state.replace({ ...FRESH, cluster, member: host.name, phase: "formed", generation: 1, damaged: 0 });
    return this.state.current as NodeFile;
  }

  private async beginAnew(generation: number, damaged: number): Promise<NodeFile> {
    const { host, config } = this.owner;
    const member = furtherMember(host.name, `${host.incarnation}-${host.random("member").below(2 ** 32)}`);
    await this.state.replace({
      ...FRESH,
      cluster: clusterOf(config),
      member,
      phase: "joining",
      generation,
      damaged,
    });
    return this.state.current as NodeFile;
  }
}

/** The generation of a removed replica: no directory has this number. */
const LET_GO = 0;
const FRESH = { term: 0, vote: undefined, commit: 0 };
