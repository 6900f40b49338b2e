import { compareBytes } from "../../../engine/index.ts";
import { Codec } from "../../../host/codec.ts";
import type { Recorder } from "../../../host/host.ts";
import { decodeUtf8 } from "../../../host/utf8.ts";
import type { Change } from "../../operations/effect.ts";
import type { Sessions } from "../../raft/group/sessions.ts";
import { type MachineInspection, type Overlay, StateMachine } from "../../raft/group/state-machine.ts";
import type { ReplicatedStore, StoreContent } from "../../replication/replicated-store.ts";
import type { StoredChange } from "../../replication/stored-changes.ts";
import { nameOfStored, storedKey, type StoredKind } from "../../operations/stored-values.ts";
import { CHANGED_LETTER, ChangedKeys } from "./changed-keys.ts";
import { DECISION_LETTER, DecisionTable } from "./decision-table.ts";
import { decodeOwnership, encodeOwnership, type Ownership } from "./ownership.ts";
import { COORDINATOR, MAP_KEY } from "../layout.ts";
import { type EncodedLock, LockTable } from "./lock-table.ts";
import type { Placement } from "../placement.ts";
import { contains, FIRST_TOKEN, type RouteTable, type TokenRange } from "../route-table.ts";
import { SESSION_LETTER, SessionTable } from "./session-table.ts";
import { allRows, OWNERSHIP_KEY, LOCKS_KEY } from "./stored-rows.ts";

/** What a group knows about itself, the same on all its nodes. */
export interface ShardSeat {
  readonly group: number;
  readonly placement: Placement;
  /** The routes when the cluster begins. */
  readonly routes: RouteTable;
  /** Whether the group serves every key that it is asked for, without looking at its ranges. */
  readonly servesAll: boolean;
  /** The number of client sessions to remember. */
  readonly sessions: number;
  /** The size in bytes of the parts in which a range moves to another group. */
  readonly partBytes: number;
  /** Records each command and its outcome; undefined unless the run is recorded. */
  readonly recorder?: Recorder | undefined;
}

/**
 * A group stores data that it does not own. If the range moved back to the group, this outdated data would reappear.
 */
export class StrayDataError extends Error {
  override readonly name = "StrayDataError";

  constructor(group: number, token: string) {
    super(`group ${group} has data at token '${token}', which another group owns`);
  }
}

/** The shard map as stored, and the index of a log entry at which the map had this content. */
export interface StoredMap {
  readonly text: string;
  readonly index: number;
}

/** What invariants read of a group. They must change none of it. */
export interface GroupInspection extends MachineInspection {
  readonly seat: ShardSeat;
  readonly clients: SessionTable;
  readonly decisions: DecisionTable;
  readonly changed: ChangedKeys;
  readonly locks: LockTable;
  readonly ownership: Ownership;
}

/**
 * The data of one group, with the state that sharding needs: the known routes, the locks for changes that involve other
 * groups, the decisions about such changes, and the results sent to clients. Only entries of the group's log change
 * this state, in the same writes as the data, so that every node reaches the same state.
 */
export abstract class GroupState extends StateMachine {
  protected readonly seat: ShardSeat;
  protected readonly rows = new Codec();
  protected readonly clients: SessionTable;
  protected readonly decisions: DecisionTable;
  /** Index of the entry that is being applied. */
  protected index = 0;
  protected readonly changed = new ChangedKeys();
  private ownership_: Ownership;
  private locks_ = new LockTable([]);
  private map_: StoredMap | undefined;

  constructor(store: ReplicatedStore, sessions: Sessions, codec: Codec, seat: ShardSeat) {
    super(store, sessions, codec);
    this.seat = seat;
    this.clients = new SessionTable(this.rows, seat.group, seat.sessions);
    this.decisions = new DecisionTable(this.rows);
    this.ownership_ = decodeOwnership(this.rows, undefined, seat.routes);
  }

  /** The group's knowledge of the routes, as of the last applied entry. */
  get ownership(): Ownership {
    return this.ownership_;
  }

  /** The shard map, if this is the coordinator's group; undefined before its first change. */
  get map(): StoredMap | undefined {
    return this.map_;
  }

  protected get locks(): LockTable {
    return this.locks_;
  }

  override async load(): Promise<void> {
    const { database } = this.store;
    this.clients.load(await allRows(database, SESSION_LETTER));
    this.decisions.load(await allRows(database, DECISION_LETTER));
    this.changed.load(await allRows(database, CHANGED_LETTER));
    this.ownership_ = decodeOwnership(this.rows, await database.get(OWNERSHIP_KEY), this.seat.routes);
    this.locks_ = decodeLocks(this.rows, await database.get(LOCKS_KEY));
    if (this.seat.group === COORDINATOR) this.noteMap(await database.get(storedKey("register", MAP_KEY)));
  }

  override inspect(): GroupInspection {
    const { seat, clients, decisions, changed, locks, ownership, map } = this;
    return {
      // Spreading the inherited fields, most of which are replaced below, would slow down every step of a run.
      neglectedSession: super.inspect().neglectedSession,
      seat,
      clients,
      decisions,
      changed,
      locks,
      ownership,
      memory: () => ({
        sessions: clients.content(),
        decisions: decisions.content(),
        locks: locks.locks,
        ranges: ownership,
        "changed-keys": changed.names(),
        "shard-map": map?.text,
      }),
      answeredCommands: () => clients.commandsIn(ALL_TOKENS),
      countsAsNew: (command) => clients.find(command) === "new",
    };
  }

  /** @throws StrayDataError if the group has data outside its own ranges and the one that it is receiving */
  override async checkedContent(): Promise<StoreContent> {
    const { group, placement, routes, servesAll } = this.seat;
    const tokens = new Set<string>();
    let stored: Uint8Array | undefined;
    const content = await this.store.checkedContent((key, value) => {
      const named = nameOfStored(key);
      if (named !== undefined) tokens.add(placement.tokenOf(named.key));
      else if (compareBytes(key, OWNERSHIP_KEY) === 0) stored = value;
    });
    const { table, arriving } = decodeOwnership(this.rows, stored, routes);
    for (const token of tokens) {
      const isOwn = table.at(token).group === group || (arriving !== undefined && contains(arriving, token));
      if (!isOwn && !servesAll) throw new StrayDataError(group, token);
    }
    return content;
  }

  protected override change(made: readonly Change[], changes: StoredChange[], overlay: Overlay): void {
    super.change(made, changes, overlay);
    if (this.seat.group === COORDINATOR) for (const { key, value } of made) if (key === MAP_KEY) this.noteMap(value);
    const { leaving } = this.ownership_;
    if (leaving === undefined || leaving.frozen) return;
    const { tokenOf } = this.seat.placement;
    for (const { kind, key } of made) if (contains(leaving, tokenOf(key))) this.changed.add(kind, key, changes);
  }

  private noteMap(value: Uint8Array | undefined): void {
    const index = Math.max(this.index, this.store.applied.lsn);
    this.map_ = value === undefined ? undefined : { text: decodeUtf8(value), index };
  }

  protected hold(ownership: Partial<Ownership>, changes: StoredChange[]): void {
    this.ownership_ = { ...this.ownership_, ...ownership, index: this.index };
    changes.push({ key: OWNERSHIP_KEY, value: encodeOwnership(this.rows, this.ownership_) });
  }

  protected setLocks(locks: LockTable, changes: StoredChange[]): void {
    this.locks_ = locks;
    const { length } = locks.locks;
    changes.push({ key: LOCKS_KEY, value: length === 0 ? undefined : this.rows.encode(locks.locks) });
  }

  /** Removes all data of a range, together with its locks and decisions. */
  protected async clear(range: TokenRange, changes: StoredChange[], overlay: Overlay): Promise<void> {
    const { tokenOf } = this.seat.placement;
    const isWithin = (key: string): boolean => contains(range, tokenOf(key));
    const found = new Map<string, { readonly kind: StoredKind; readonly key: string }>();
    for await (const [stored] of this.store.database.iterator()) {
      const named = nameOfStored(stored);
      if (named !== undefined && isWithin(named.key)) found.set(`${named.kind} ${named.key}`, named);
    }
    // The database does not contain the writes of earlier entries in this batch yet.
    for (const [name, value] of overlay) {
      const blank = name.indexOf(" ");
      const named = { kind: name.slice(0, blank) as StoredKind, key: name.slice(blank + 1) };
      if (value === undefined) found.delete(name);
      else if (isWithin(named.key)) found.set(name, named);
    }
    const removed = [...found.values()].map(({ kind, key }) => ({ kind, key, value: undefined }));
    this.change(removed, changes, overlay);
    this.setLocks(new LockTable(this.locks.locks.filter(([, key]) => !isWithin(key))), changes);
    this.decisions.forgetRange(range, changes);
  }
}

const ALL_TOKENS: TokenRange = { from: FIRST_TOKEN, to: undefined };

/** Decodes the stored locks; without a row there are none. */
export function decodeLocks(codec: Codec, row: Uint8Array | undefined): LockTable {
  return new LockTable(row === undefined ? [] : (codec.decode(row) as readonly EncodedLock[]));
}
