import {
  DatabaseClosedError,
  DatabaseExistenceError,
  LogMissingError,
  ManifestUnavailableError,
  TableMissingError,
} from "../../engine/index.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import type { Watcher } from "../../host/file-system.ts";
import { MILLISECOND, type Duration, type MonotonicTime } from "../../host/time.ts";
import type { FreshReader } from "../operations/position.ts";
import { isReadOnly, keysText, type ClientOperation } from "../operations/operation.ts";
import { epochOf, placeOf, positionOf } from "../operations/position.ts";
import type { ClientReply, RequestTerms } from "../serving/protocol.ts";
import { readOperation } from "../operations/read-operation.ts";
import { failed, refusalOf, refusedRead } from "../operations/refusal.ts";
import { NOT_PRIMARY } from "../clients/routed-client.ts";
import type { NodeState } from "../definition/topology.ts";
import { trace, type SharedDiskFields } from "./events.ts";
import type { Follower } from "./follower.ts";
import { LeaseHolder, type LeaseKeepers } from "./lease-holder.ts";
import type { NodeContext } from "./node-context.ts";
import { Signal, type NodeRole } from "./node-role.ts";
import type { Notices } from "./notices.ts";
import type { Notice, PeerReply } from "./peer-protocol.ts";
import { withMargin } from "./settings.ts";
import { TableLinks } from "./table-links.ts";
import type { View } from "./view.ts";

/** The state of a replica. */
export interface ReaderState extends NodeState<SharedDiskFields> {
  readonly reader: FreshReader;
  /** The tables that it relies on, and until when by its own clock; undefined in modes without leases. */
  readonly lease?: { readonly tables: readonly number[]; readonly until: MonotonicTime } | undefined;
}

/** The pause before a read that missed a file is repeated. It doubles each time. */
const RETRY_PAUSE: Duration = 2 * MILLISECOND;

/** The replica cannot answer at the moment, for the given reason. */
class UnfitError extends Error {
  override readonly name = "UnfitError";
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/**
 * A reader of the primary's files. Without any switches it works exactly like the document's version: each read loads
 * the manifest and opens the SSTable that the manifest names. It takes no lock, does not inform the primary, and never
 * retries.
 */
export class Replica implements NodeRole, FreshReader {
  private readonly context: NodeContext;
  private readonly notices: Notices | undefined;
  private readonly follower: Follower;
  private readonly links: TableLinks | undefined;
  private readonly leases: LeaseHolder | undefined;
  private readonly over = new Signal();
  private watcher: Watcher | undefined;
  private closed = false;

  constructor(context: NodeContext, notices: Notices | undefined) {
    const { switches } = context;
    this.context = context;
    this.notices = notices;
    this.links = switches["hard-links"] ? new TableLinks(context) : undefined;
    this.follower = new context.parts.Follower(context, this.links);
    this.leases = switches.leases ? new LeaseHolder(context, () => this.view, this.keepers()) : undefined;
  }

  get ended(): Promise<void> {
    return this.over.promise;
  }

  /** See {@link Follower.asOf}. */
  get asOf(): MonotonicTime | undefined {
    return this.follower.asOf;
  }

  get now(): MonotonicTime {
    return this.context.host.clock.monotonic();
  }

  async open(): Promise<void> {
    const closed = (): boolean => this.closed;
    await this.links?.begin();
    await this.follower.open(closed);
    if (!this.closed) this.startTasks();
  }

  async answer(operation: ClientOperation, terms: RequestTerms): Promise<ClientReply> {
    const { context } = this;
    const { host } = context;
    if (!isReadOnly(operation)) return this.refuseChange();
    if (terms.fromPrimary === true) return this.notPrimary();
    if (this.follower.view === undefined) return failed("starting", `${host.name} has not found a database yet`);
    const key = keysText(operation);
    trace(host, { kind: "get-began", key });
    let pause = RETRY_PAUSE;
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.read(operation, terms, key);
      } catch (error) {
        if (attempt < context.settings.readAttempts && this.mayTryAgain(error)) {
          trace(host, { kind: "get-retried", key, attempt });
          await host.clock.sleep(pause);
          pause *= 2;
          await this.follower.refresh().catch(() => undefined);
          continue;
        }
        if (error instanceof UnfitError) {
          trace(host, { kind: "get-refused", key, code: error.code });
          return failed(error.code, error.message);
        }
        const refusal = refusalOf(error, this.view.directory);
        if (refusal === undefined) throw error;
        host.trace(refusedRead(key, refusal));
        return failed(refusal.reason, refusal.message);
      }
    }
  }

  answerPeer(): Promise<PeerReply> {
    return Promise.resolve({ kind: "refused", code: NOT_PRIMARY, message: `${this.context.host.name} only reads` });
  }

  state(): ReaderState {
    const { view } = this.follower;
    if (view === undefined) return { ready: false, role: "none", fields: {}, reader: this };
    const { database, claim } = view;
    const lease = this.leases && { tables: this.leases.held, until: this.leases.end };
    const fields: SharedDiskFields = {
      version: database.version.number,
      ...(claim === undefined ? {} : ({ epoch: claim.epoch } satisfies SharedDiskFields)),
      ...(this.tails ? ({ sequence: database.lastSequence } satisfies SharedDiskFields) : {}),
      ...(lease === undefined
        ? {}
        : ({ leased: lease.tables.join(","), forgotten: view.forgotten } satisfies SharedDiskFields)),
      ...(this.links === undefined ? {} : ({ links: this.links.count } satisfies SharedDiskFields)),
    };
    return { ready: true, role: "replica", fields, reader: this, lease };
  }

  async close(): Promise<void> {
    this.closed = true;
    this.watcher?.close();
    this.notices?.listen(() => undefined);
    await this.follower.close();
  }

  /**
   * Reports whether a failed read can succeed after loading the manifest again, because a file was deleted during the
   * read.
   */
  private mayTryAgain(error: unknown): boolean {
    return (
      this.context.switches.retry &&
      (error instanceof TableMissingError ||
        error instanceof ManifestUnavailableError ||
        error instanceof LogMissingError ||
        error instanceof DatabaseExistenceError ||
        error instanceof DatabaseClosedError ||
        isFileSystemError(error, "ENOENT") ||
        isFileSystemError(error, "ESTALE"))
    );
  }

  /** Reports whether the replica may read without a lease if the primary does not answer. */
  private mayReadUnleased(): boolean {
    return this.context.switches.retry;
  }

  private get view(): View {
    const { view } = this.follower;
    if (view === undefined) throw new UnfitError("starting", `${this.context.host.name} has not found a database yet`);
    return view;
  }

  /** The host that writes, if the replica knows it. Only a claim names it, so it is unknown in modes without epochs. */
  private get primary(): string | undefined {
    return this.follower.view?.claim?.owner;
  }

  /** Returns the nodes to ask for leases. */
  private keepers(): LeaseKeepers {
    const { peers, switches } = this.context;
    // Without epochs, nothing names the primary, so ask one node after the other.
    let turn = 0;
    return {
      current: () => {
        // A renewal that has waited for an earlier one may begin after a promotion has closed the view.
        if (this.follower.view === undefined) return undefined;
        return switches.epochs ? this.primary : peers[turn % peers.length];
      },
      unhelpful: () => void turn++,
    };
  }

  private get tails(): boolean {
    const { switches } = this.context;
    return switches["wal-tailing"] || switches["unsynced-tailing"];
  }

  /** Whether each read loads the manifest, because nothing else does. */
  private get refreshesAtReads(): boolean {
    const { switches } = this.context;
    return !switches["periodic-pull"] && !switches.watch && !switches.notices;
  }

  private async read(operation: ClientOperation, terms: RequestTerms, key: string): Promise<ClientReply> {
    if (this.refreshesAtReads) await this.follower.refreshAlone();
    await this.ensureFresh(terms);
    await this.ensureLeased();
    const { view } = this;
    const { database } = view;
    const version = database.version.number;
    const position = this.positionOf(view);
    this.context.host.recorder?.decided("read", "served", {
      keys: key,
      role: "replica",
      version,
      epoch: view.claim?.epoch,
      visible: database.lastSequence,
      clientHasSeen: terms.atLeast && `${epochOf(terms.atLeast)}/${placeOf(terms.atLeast)}`,
      ageNs: this.refreshesAtReads ? undefined : this.follower.age,
      maxAgeNs:
        terms.staleness ??
        (this.context.switches["bounded-staleness"] ? this.context.settings.stalenessBound : undefined),
      leased: this.leases?.covers(),
    });
    const value = await view.read(() => this.find(database, operation));
    trace(this.context.host, { kind: "get-served", key, version });
    return { ok: true, value, position };
  }

  protected find(...[database, operation]: Parameters<typeof readOperation>): ReturnType<typeof readOperation> {
    return readOperation(database, operation);
  }

  /** Returns the position of a view in the order of writes, or null if it is unknown. */
  private positionOf({ database, claim }: View): number | null {
    if (!this.tails) return null;
    return claim === undefined ? database.lastSequence : positionOf(claim.epoch, database.lastSequence);
  }

  /** Makes sure that the data is recent enough. @throws UnfitError */
  protected async ensureFresh({ atLeast, staleness }: RequestTerms): Promise<void> {
    const { host, switches, settings } = this.context;
    const own = switches["bounded-staleness"] ? settings.stalenessBound : Number.MAX_SAFE_INTEGER;
    const bound = withMargin(Math.min(own, staleness ?? own));
    const isFresh = (): boolean =>
      this.follower.age <= bound && (atLeast === undefined || (this.positionOf(this.view) ?? -1) >= atLeast);
    if (isFresh()) return;
    // A refresh can take for ever on a mount that retries for ever. Answer the client before it gives up.
    await Promise.race([this.follower.refresh().catch(() => undefined), host.clock.sleep(settings.stalenessBound)]);
    if (!isFresh()) throw new UnfitError("not-fresh", `${host.name} cannot confirm that its data is new enough`);
  }

  /** Makes sure that no table is deleted during the read. @throws UnfitError */
  private async ensureLeased(): Promise<void> {
    const { leases } = this;
    if (leases === undefined) return;
    for (let attempt = 1; attempt <= this.context.settings.readAttempts; attempt++) {
      const leased = await leases.ensure();
      if (leased === "pinned") return;
      if (leased === "unanswered") break;
      await this.follower.refresh();
    }
    if (!this.mayReadUnleased())
      throw new UnfitError("unleased", "the primary does not grant a lease on the tables to read");
  }

  private startTasks(): void {
    const { host, switches, settings } = this.context;
    const closed = (): boolean => this.closed;
    if (switches["periodic-pull"]) host.spawn("pull-manifest", () => this.pull(settings.pullPeriod));
    if (switches.watch) this.watch();
    if (switches.notices) this.notices?.listen((notice) => this.onNotice(notice));
    const { leases } = this;
    if (leases !== undefined) host.spawn("renew-leases", () => leases.run(closed));
  }

  private async pull(period: Duration): Promise<void> {
    while (!this.closed) {
      await this.refreshQuietly();
      await this.context.host.clock.sleep(period);
    }
  }

  /**
   * Watches the directory. A mount reports only changes made through its own machine, so never those of the primary.
   */
  private watch(): void {
    const { host, fs, directory } = this.context;
    try {
      this.watcher = fs.watch(this.follower.view?.directory ?? directory, ({ name }) => {
        trace(host, { kind: "change-noticed", file: name });
        this.refreshSoon();
      });
    } catch (error) {
      // A mount without a name cache reports no changes.
      if (!isFileSystemError(error)) throw error;
      trace(host, { kind: "watch-failed", code: error.code, path: error.path });
    }
  }

  private onNotice({ epoch, version, sequence }: Notice): void {
    const { view } = this.follower;
    if (view === undefined) return;
    const { database } = view;
    const known =
      epoch < view.epoch ||
      (epoch === view.epoch &&
        version <= database.version.number &&
        (!this.tails || sequence <= database.lastSequence));
    if (!known) this.refreshSoon();
  }

  private refreshSoon(): void {
    this.context.host.spawn("refresh", () => this.refreshQuietly());
  }

  private async refreshQuietly(): Promise<void> {
    try {
      await this.follower.refresh();
    } catch (error) {
      const refusal = refusalOf(error, this.follower.view?.directory ?? this.context.directory);
      if (refusal === undefined) throw error;
      trace(this.context.host, { kind: "refresh-failed", code: refusal.code, reason: refusal.message });
    }
  }

  private refuseChange(): ClientReply {
    const { host, switches } = this.context;
    const changing = switches.promotion || switches.epochs || switches.reservation;
    return changing ? this.notPrimary() : failed("read-only", `${host.name} only reads`);
  }

  private notPrimary(): ClientReply {
    const { host, settings } = this.context;
    // An outdated hint would lead clients back to a dead primary for ever, and they would never ask its successor.
    const primary = this.follower.claimAge > settings.lease ? undefined : this.primary;
    return { ok: false, outcome: "failed", code: NOT_PRIMARY, message: `${host.name} is not the primary`, primary };
  }
}
