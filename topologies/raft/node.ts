import { Codec } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { isNetworkError } from "../../host/network-error.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { isBlind, type KeyedOperation } from "../effect.ts";
import { isReadOnly, keysText, type ClientOperation } from "../operation.ts";
import { CLIENT_PORT, ClientProtocol, type ClientReply, type RequestTerms } from "../protocol.ts";
import { failed, refusalOf, refusedRead } from "../refusal.ts";
import { awaitRoom } from "../replication/await-room.ts";
import { isFullDisk } from "../replication/disk-error.ts";
import { NOT_PRIMARY } from "../routed-client.ts";
import { serveClients } from "../serve.ts";
import type { ClusterConfig, NodeState, TopologyNode } from "../topology.ts";
import { type Command, encodeCommand } from "./group/command.ts";
import { type ControlledNode, serveControl } from "./group/control-service.ts";
import { initialConfiguration, NO_CONFIGURATION } from "./core/configuration.ts";
import type { CoreInspection } from "./core/inspection.ts";
import { isDamage, isDiskError } from "./group/disk-error.ts";
import { type DriverContext, RaftDriver } from "./group/driver.ts";
import { MembershipAgent } from "./group/membership-agent.ts";
import { Identity } from "./group/identity.ts";
import { coreIncarnation, foundersOf } from "./group/members.ts";
import { defaultRaftParts, type RaftParts } from "./group/parts.ts";
import type { Proposed } from "./group/pending-requests.ts";
import type { Reads } from "./group/reads.ts";
import { settingsOf, type ModeSettings } from "./group/settings.ts";
import { acceptSnapshots, type SnapshotOwner } from "./group/snapshot-listener.ts";
import type { StateFile } from "./group/state-file.ts";
import { DATA, type Storage } from "./group/storage.ts";

/** The time between two checks of a full disk. */
const RETRY: Duration = 100 * MILLISECOND;

/** A node's state, including the core that the invariants examine. */
export interface RaftNodeState extends NodeState {
  readonly core: CoreInspection | undefined;
  /** What the node still owes its clients and others. */
  readonly driver?: Pick<
    RaftDriver,
    "compacting" | "context" | "lastRefused" | "openProposals" | "overdueAnswers" | "replacing" | "snapshots"
  >;
  /** What the core's disk holds. */
  readonly storage?: Pick<Storage, "damagedBefore" | "keepsDamaged" | "kept" | "log" | "machine" | "store">;
}

/** The phase of a node's life. */
export type NodePhase = "starting" | "running" | "full" | "renewing" | "failed" | "stopping";

/** A Raft node: its identity, and the driver of its core while it takes part in the cluster. */
export class RaftNode implements ControlledNode, SnapshotOwner, TopologyNode {
  readonly isTimeless = true;
  private readonly host: Host;
  readonly context: DriverContext;
  readonly state: StateFile;
  private readonly protocol = new ClientProtocol();
  private phase: NodePhase = "starting";
  private storage: Storage | undefined;
  private driver_: RaftDriver | undefined;
  private reads: Reads | undefined;
  private membershipAgent: MembershipAgent | undefined;
  /** Why the node must give up its identity and data; undefined if it keeps them. */
  private renewalReason: "let-go" | "damaged" | undefined;
  private generation = 0;
  private starts = 0;

  constructor(host: Host, config: ClusterConfig, mode: ModeSettings, parts: RaftParts = defaultRaftParts) {
    this.host = host;
    this.context = { host, config, settings: settingsOf(config, mode), parts, codec: new Codec() };
    this.state = new parts.StateFile(host.fs("local"), DATA.path);
  }

  get driver(): RaftDriver | undefined {
    return this.phase === "running" ? this.driver_ : undefined;
  }

  get spare(): boolean {
    return this.driver !== undefined && this.membershipAgent?.spare === true;
  }

  async run(): Promise<void> {
    const { host } = this;
    const control = serveControl(this);
    const snapshots = acceptSnapshots(host, this);
    host.spawn("begin", () => this.begin());
    await serveClients(host, (operation, terms) => this.answer(operation, terms));
    control.close();
    snapshots.close();
    this.phase = "stopping";
    await this.close("stopped");
  }

  inspect(): RaftNodeState {
    const { driver } = this;
    if (this.phase === "failed") return { ready: false, role: "none", fields: { failed: true }, core: undefined };
    if (driver === undefined) return { ready: false, role: "none", fields: {}, core: undefined };
    const core = driver.inspect();
    const { storage } = driver;
    const { store } = storage;
    const { id: identity } = core;
    const fields = {
      member: identity,
      term: core.term,
      leader: core.leader,
      commit: core.commit,
      applied: store.applied.lsn,
      appliedEpoch: store.applied.epoch,
      digest: storage.digest,
    };
    // A spare has nothing to serve yet, so it counts as ready.
    if (this.spare)
      return { ready: true, role: "none", fields: { member: identity, spare: true }, identity, core, driver, storage };
    const role = core.role === "leader" ? "leader" : "replica";
    return { ready: driver.serves, role, fields, identity, core, driver, storage };
  }

  nextGeneration(): number {
    this.generation = Math.max(this.generation, this.state.current?.generation ?? 0) + 1;
    return this.generation;
  }

  /**
   * Handles a failure. After a full disk the node continues once there is room, and after damage it rejoins as a new
   * member. Other disk errors stop it until an operator steps in. Any other error is a bug and ends the process.
   */
  fail(error: unknown): void {
    if (this.phase !== "running" && this.phase !== "starting") return;
    if (!isDiskError(error)) {
      this.host.fatal(error);
      return;
    }
    const full = isFullDisk(error);
    const damaged = !full && isDamage(error);
    this.phase = full ? "full" : damaged ? "renewing" : "failed";
    const kind = full ? "disk-full" : damaged ? "data-damaged" : "node-failed";
    this.host.trace({ kind, reason: (error as Error).message });
    this.host.spawn("give up", async () => {
      await this.close("disk-failed");
      if (full && this.phase === "full") {
        // Later errors must not be mistaken for a full disk.
        this.phase = "starting";
        await this.begin();
      }
      if (damaged) await this.renew("damaged");
    });
  }

  protected async answer(operation: ClientOperation, terms: RequestTerms): Promise<ClientReply> {
    const { host, reads } = this;
    try {
      if (this.phase === "full") return failed("disk-full", `the disk of ${host.name} is full; free some space`);
      const { driver } = this;
      if (driver === undefined || reads === undefined) return failed("not-ready", `${host.name} is ${this.phase}`);
      if (this.spare) return failed("not-ready", `${host.name} is not a member`);
      const isRead = isReadOnly(operation) && terms.session !== 0;
      const reply = isRead ? await reads.answer(operation) : await this.change(driver, operation, terms);
      const isElsewhere = !reply.ok && reply.code === NOT_PRIMARY && reply.primary !== undefined;
      return isElsewhere && terms.relay === true ? await this.relay(reply.primary, operation, terms) : reply;
    } catch (error) {
      if (isDamage(error)) this.fail(error);
      const refusal = refusalOf(error, DATA.path);
      if (refusal === undefined) throw error;
      host.trace(refusedRead(keysText(operation), refusal));
      return failed(refusal.reason, refusal.message);
    }
  }

  private async change(driver: RaftDriver, operation: ClientOperation, terms: RequestTerms): Promise<ClientReply> {
    const { fullDisk } = driver.storage.store;
    // A full disk would delay the command until there is room, and the client would never learn its result.
    if (fullDisk !== undefined) return failed("disk-full", `${fullDisk.message}; free some space`);
    const { session, sequence = 0, received = 0 } = terms;
    const command: Command =
      session === 0
        ? { kind: "open-session" }
        : {
            kind: "operation",
            operation: operation as KeyedOperation,
            origin: session === undefined ? undefined : { session, sequence, received },
          };
    const waits = !this.context.settings.answerAfterPropose || session === 0 || !isBlind(operation);
    return this.replyFor(driver, await driver.propose(encodeCommand(this.context.codec, command), waits));
  }

  private replyFor(driver: RaftDriver, proposed: Proposed): ClientReply {
    switch (proposed.how) {
      case "applied": {
        const { index, term, outcome } = proposed.applied;
        if (!outcome.ok) return failed(outcome.code, outcome.message);
        return { ok: true, value: outcome.value, position: driver.position(index, term) };
      }
      case "proposed":
        return { ok: true, value: null, position: driver.position(proposed.index) };
      case "refused": {
        if (proposed.code !== "not-leader") return failed(proposed.code, "the leader cannot accept it now; try again");
        const { leaderHost: primary } = driver;
        const message = `${this.host.name} is not the leader`;
        const refusal: ClientReply = { ok: false, outcome: "failed", code: NOT_PRIMARY, message };
        return primary === undefined ? refusal : { ...refusal, primary };
      }
      case "unknown": {
        const message = "it was not agreed on in time; it may have happened, or may yet";
        return { ok: false, outcome: "unknown", code: proposed.code, message };
      }
    }
  }

  /** Forwards a request to the leader for a client that cannot reach it. */
  private async relay(leader: string, operation: ClientOperation, terms: RequestTerms): Promise<ClientReply> {
    const { host, protocol } = this;
    const request = protocol.encodeRequest(operation, { ...terms, relay: false });
    try {
      const endpoint = { host: leader, port: CLIENT_PORT };
      return protocol.decodeReply(
        await host.net.request(endpoint, request, { deadline: this.context.settings.patience }),
      );
    } catch (error) {
      if (isNetworkError(error, "ECONNREFUSED") || isNetworkError(error, "EHOSTUNREACH")) {
        return failed("unreachable", error.message);
      }
      if (!isNetworkError(error)) throw error;
      return { ok: false, outcome: "unknown", code: "timeout", message: error.message };
    }
  }

  /** Opens the storage and starts the driver, and waits for room if the disk is full. */
  private async begin(): Promise<void> {
    for (;;) {
      try {
        await this.open();
        return;
      } catch (error) {
        if (!isDiskError(error)) throw error;
        if (!isFullDisk(error)) {
          this.fail(error);
          return;
        }
        this.phase = "full";
      }
      await awaitRoom(this.host, RETRY);
      this.phase = "starting";
    }
  }

  private async open(): Promise<void> {
    const { host, context, state } = this;
    const fs = host.fs("local");
    const stops = (): boolean => host.stop.requested;
    if (stops()) return;
    await DATA.make(fs);
    const identity = new Identity(context, state);
    if (this.renewalReason !== undefined) await this.giveUp(identity);
    const own = await identity.find();
    if (own === undefined || stops()) return;
    await DATA.removeUnused(fs, own.generation, own.damaged);
    const storage = await context.parts.Storage.open({ ...context, state });
    this.storage = storage;
    // Without this sync, a power loss could remove the log's directory with acknowledged entries.
    await fs.syncDirectory(DATA.path);
    const initial =
      own.phase === "joining" ? NO_CONFIGURATION : initialConfiguration(foundersOf(context.config, context.settings));
    const stored = await storage.stored(initial);
    if (stops()) return;
    const member = { id: own.member, incarnation: coreIncarnation(host, this.starts++) };
    const driver = new RaftDriver(context, storage, member, stored, (error) => this.fail(error));
    this.driver_ = driver;
    this.reads = new context.parts.Reads(driver);
    this.phase = "running";
    host.trace({ kind: "node-ready", member: own.member, term: driver.core.term, applied: driver.core.applied });
    driver.start();
    const membershipAgent = new MembershipAgent(driver);
    this.membershipAgent = membershipAgent;
    host.spawn("enrol", () => this.enrol(driver, membershipAgent));
  }

  /**
   * Turns this node into a new member that has promised nothing. The state file changes in one atomic step: after an
   * earlier crash the node still has its old identity and detects the problem again. Damaged data is kept until the
   * node is a voter again, in case the others turn out to lack part of it.
   */
  private async giveUp(identity: Identity): Promise<void> {
    const latest = await DATA.latestGeneration(this.host.fs("local"));
    const { generation = latest, damaged: kept = 0 } = this.state.current ?? {};
    const damaged = this.renewalReason === "damaged" ? kept || generation : 0;
    await identity.beginAnew(Math.max(this.nextGeneration(), latest + 1), damaged);
    this.renewalReason = undefined;
  }

  /** Keeps the node a voter. Once it is removed, the node gives up its data and waits to be added as a new member. */
  private async enrol(driver: RaftDriver, membershipAgent: MembershipAgent): Promise<void> {
    if (!(await membershipAgent.run()) || this.phase !== "running") return;
    this.phase = "renewing";
    this.host.trace({ kind: "node-removed", member: driver.core.id });
    await this.close("removed");
    await this.renew("let-go");
  }

  /** Restarts the node as a new member. */
  private async renew(why: "let-go" | "damaged"): Promise<void> {
    if (this.phase !== "renewing") return;
    this.phase = "starting";
    this.renewalReason = why;
    await this.begin();
  }

  private async close(code: string): Promise<void> {
    const { driver_: driver, storage } = this;
    this.driver_ = undefined;
    this.reads = undefined;
    this.storage = undefined;
    await driver?.end(code);
    const failure = await storage?.close();
    if (isDiskError(failure)) this.host.trace({ kind: "database-close-failed", reason: (failure as Error).message });
  }
}
