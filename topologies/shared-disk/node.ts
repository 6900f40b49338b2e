import { DatabaseLockedError, type Database } from "../../engine/index.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import type { ClientOperation } from "../operations/operation.ts";
import { ProtocolError, type ClientReply, type RequestTerms } from "../serving/protocol.ts";
import { refusalOf } from "../operations/refusal.ts";
import { NOT_PRIMARY } from "../clients/routed-client.ts";
import { serveClients } from "../serving/serve.ts";
import type { NodeState, TopologyNode } from "../definition/topology.ts";
import { ClaimError, type EpochClaim } from "./epoch-claims.ts";
import { trace, type SharedDiskFields } from "./events.ts";
import { DeposedError, reservationOf } from "./fence.ts";
import { ExclusiveReplica } from "./exclusive-replica.ts";
import type { NodeContext } from "./node-context.ts";
import { Signal, type NodeRole } from "./node-role.ts";
import { Notices } from "./notices.ts";
import { PEER_PORT, type NodeStatus, type PeerReply, type PeerRequest } from "./peer-protocol.ts";
import { Primary } from "./primary.ts";
import { beginEpoch, OvertakenError } from "./succession.ts";
import { promotionTimeoutOf } from "./promotion.ts";

/** What a node says about the epochs that it has begun. */
export interface ClaimantState extends NodeState<SharedDiskFields> {
  /** The last epoch that it has claimed since it started; 0 if there is none. */
  readonly claimed: number;
  /** Whether an operator has asked it to become the primary. */
  readonly promoting: boolean;
}

/** The pause before the next attempt to take on a role. */
const PAUSE: Duration = 200 * MILLISECOND;
/** How long a node waits for the disk before a promotion. */
const DISK_TIMEOUT: Duration = 2 * SECOND;

/** An operator's request to make this node the primary. */
interface Promotion {
  /** The epoch of the new primary; undefined in modes without epochs. */
  readonly claim: EpochClaim | undefined;
  /** Reports the result to the operator. */
  readonly resolve: (reply: PeerReply) => void;
}

/** A node on the shared disk. It is the primary or a replica, and can change its role if the mode allows that. */
export class SharedDiskNode implements TopologyNode {
  private readonly context: NodeContext;
  private role: NodeRole | undefined;
  private notices: Notices | undefined;
  private promotion: Promotion | undefined;
  private promoting = false;
  private onPromotion: () => void = () => undefined;

  constructor(context: NodeContext) {
    this.context = context;
  }

  async run(): Promise<void> {
    const { host, switches } = this.context;
    if (switches.notices) this.notices = new Notices(this.context);
    if (!switches.epochs && !switches.promotion && !switches.reservation) {
      await this.keepRole(this.context.first ? new Primary(this.context, this.notices, undefined) : this.makeReplica());
      return;
    }
    this.servePeers();
    host.spawn("roles", () => this.changeRoles());
    await serveClients(host, (operation, terms) => this.answer(operation, terms));
    await this.role?.close();
  }

  inspect(): ClaimantState {
    const { context, promoting } = this;
    const state = this.role?.state() ?? { ready: false, role: "none", fields: {} };
    const { claimed } = context.claims;
    const fields: SharedDiskFields = context.switches["two-groups"]
      ? { ...state.fields, group: context.directory }
      : state.fields;
    return { claimed, promoting, ...state, fields };
  }

  databases(): Database[] {
    return this.role instanceof Primary ? this.role.databases() : [];
  }

  private makeReplica(): NodeRole {
    const { context, notices } = this;
    return context.switches["exclusive-open"]
      ? new ExclusiveReplica(context)
      : new context.parts.Replica(context, notices);
  }

  /** Runs a node whose role never changes. */
  private async keepRole(role: NodeRole): Promise<void> {
    const { host, switches } = this.context;
    this.role = role;
    await role.open();
    trace(host, { kind: "node-ready" });
    if (switches.leases) this.servePeers();
    await serveClients(host, (operation, terms) => role.answer(operation, terms));
    await role.close();
  }

  private async changeRoles(): Promise<void> {
    const { host } = this.context;
    while (!host.stop.requested) {
      try {
        const role = await this.nextRole();
        // A promotion may arrive while the choice waits for the disk. A replica must not report it as done.
        if (this.promotion === undefined || role instanceof Primary) await this.takeRole(role);
      } catch (error) {
        const reason = explain(error);
        if (reason === undefined) throw error;
        trace(host, { kind: "role-failed", reason });
        await host.clock.sleep(PAUSE);
      }
    }
  }

  /** Chooses the node's next role. */
  private async nextRole(): Promise<NodeRole> {
    const { context, notices, promotion } = this;
    if (promotion !== undefined) return new Primary(context, notices, promotion.claim);
    if (!context.switches.epochs) {
      const own = context.switches.reservation ? await this.mayReserve() : this.context.first;
      return own ? new Primary(context, notices, undefined) : this.makeReplica();
    }
    const newest = await context.claims.newest();
    const own =
      newest === undefined ? this.context.first : newest.owner === context.host.name && newest.sealedBy === undefined;
    // Every primary starts a new epoch, even on the same host, so that unfinished writes of the previous one cannot
    // harm it.
    return own ? new Primary(context, notices, await beginEpoch(context, newest)) : this.makeReplica();
  }

  /** Reports whether this node holds the reservation, or may take it because nobody does. */
  private async mayReserve(): Promise<boolean> {
    const { holder } = await reservationOf(this.context.fs);
    return holder === undefined ? this.context.first : holder === this.context.host.name;
  }

  /** Keeps a role until it ends or an operator promotes the node. */
  private async takeRole(role: NodeRole): Promise<void> {
    const { host } = this.context;
    const { promotion } = this;
    this.role = role;
    const wanted = new Signal();
    this.onPromotion = () => wanted.raise();
    try {
      const opened = role.open().then(() => true);
      // A role may never finish opening, for example if it waits for an epoch whose owner died before the epoch was
      // ready.
      if ((await Promise.race([opened, wanted.promise])) === true) {
        this.announceRole(role, promotion);
        await Promise.race([role.ended, wanted.promise, host.stop.whenRequested]);
      } else {
        opened.catch(() => undefined);
      }
    } catch (error) {
      if (promotion !== undefined) this.promotion = undefined;
      const locked = error instanceof DatabaseLockedError;
      promotion?.resolve(refused(locked ? "locked" : "promotion-failed", explain(error) ?? "the node crashes"));
      this.leave(role);
      // The database is locked, so another node writes and this one can read.
      if (locked && promotion === undefined) return this.takeRole(this.makeReplica());
      throw error;
    }
    if (!host.stop.requested) this.leave(role);
  }

  private announceRole(role: NodeRole, promotion: Promotion | undefined): void {
    trace(this.context.host, { kind: "node-ready", role: role.state().role });
    if (promotion === undefined) return;
    this.promotion = undefined;
    promotion.resolve({ kind: "done" });
  }

  /** Closes a role in the background, because an unresponsive disk must not delay the node's next role. */
  private leave(role: NodeRole): void {
    this.role = undefined;
    this.context.host.spawn("close-role", () => role.close());
  }

  private async answer(operation: ClientOperation, terms: RequestTerms): Promise<ClientReply> {
    const { role } = this;
    if (role !== undefined && role.state().role !== "none") return role.answer(operation, terms);
    return { ok: false, outcome: "failed", code: NOT_PRIMARY, message: `${this.context.host.name} has no role now` };
  }

  private servePeers(): void {
    const { host, protocol } = this.context;
    const service = host.net.serve(PEER_PORT, async (bytes) => {
      let request: PeerRequest;
      try {
        request = protocol.decodeRequest(bytes);
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error;
        trace(host, { kind: "control-refused", reason: error.message });
        return protocol.encode({ kind: "refused", code: "bad-request", message: error.message });
      }
      return protocol.encode(await this.answerPeer(request));
    });
    host.spawn("stop-peers", async () => {
      await host.stop.whenRequested;
      service.close();
    });
  }

  private async answerPeer(request: PeerRequest): Promise<PeerReply> {
    const { host } = this.context;
    switch (request.kind) {
      case "status":
        return { kind: "status", status: this.status() };
      case "promote":
        return this.promote();
      case "pin":
        return this.role === undefined
          ? { kind: "refused", code: NOT_PRIMARY, message: `${host.name} has no role now` }
          : this.role.answerPeer(request);
    }
  }

  private status(): NodeStatus {
    const { role, ready, fields } = this.inspect();
    const epoch = fields.epoch;
    return {
      role: role === "primary" || role === "replica" ? role : "none",
      ready,
      epoch: typeof epoch === "number" ? epoch : 0,
      ...(this.promoting && { promoting: true }),
    };
  }

  /** Promotes this replica to primary at an operator's request. */
  private async promote(): Promise<PeerReply> {
    const { context } = this;
    const { host, switches } = context;
    const { role } = this.inspect();
    if (!switches.promotion) return refused("no-promotion", "this mode has no promotion: the primary never changes");
    if (role === "primary") return refused("already-primary", `${host.name} is the primary`);
    if (this.promoting) return refused("promotion-under-way", `${host.name} is already being promoted`);
    this.promoting = true;
    try {
      return await this.promoteNow();
    } finally {
      this.promoting = false;
    }
  }

  /** Reports whether there is no database yet. A promotion does not decide which node creates it. */
  private async isEmpty(): Promise<boolean> {
    const { switches, claims, fs, directory } = this.context;
    if (switches.epochs) return (await claims.newest()) === undefined;
    try {
      await fs.stat(`${directory}/CURRENT`);
      return false;
    } catch (error) {
      if (isFileSystemError(error, "ENOENT")) return true;
      throw error;
    }
  }

  private async promoteNow(): Promise<PeerReply> {
    const { context } = this;
    const { host, fs, switches } = context;
    try {
      const answered = await Promise.race([fs.statfs().then(() => true), host.clock.sleep(DISK_TIMEOUT)]);
      if (answered !== true) return refused("disk-unreachable", `${host.name} gets no answer from the disk`);
      if (await this.isEmpty())
        return refused("no-database", "there is no database on the disk that it could take over");
      trace(host, { kind: "promotion-began" });
      const claim = switches.epochs ? await beginEpoch(context) : undefined;
      const replied = new Promise<PeerReply>((resolve) => {
        this.promotion = { claim, resolve };
      });
      this.onPromotion();
      const reply = await Promise.race([replied, host.clock.sleep(promotionTimeoutOf(context.config))]);
      return reply ?? refused("not-in-time", `${host.name} is not the primary yet; check again later`);
    } catch (error) {
      const reason = explain(error);
      if (reason === undefined) throw error;
      return refused("promotion-failed", reason);
    }
  }
}

/** Returns a message if the disk or other nodes prevented a role from starting, or undefined for any other error. */
function explain(error: unknown): string | undefined {
  if (error instanceof DeposedError || error instanceof OvertakenError || error instanceof ClaimError)
    return error.message;
  return refusalOf(error, "the database")?.message;
}

function refused(code: string, message: string): PeerReply {
  return { kind: "refused", code, message };
}
