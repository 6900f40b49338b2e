import { compareBytes } from "../../../engine/index.ts";
import { Codec } from "../../../host/codec.ts";
import { decodeUtf8 } from "../../../host/utf8.ts";
import { effectOf, type KeyedOperation } from "../../operations/effect.ts";
import { kindOf, keysOf, type DataValue } from "../../operations/operation.ts";
import type { ClientReply } from "../../serving/protocol.ts";
import type { RaftDriver } from "../../raft/group/driver.ts";
import { Reads } from "../../raft/group/reads.ts";
import { nameOfStored, registersFrom, storedKey } from "../../operations/stored-values.ts";
import { compareKeys } from "../../operations/key-order.ts";
import { placeOf } from "../../operations/position.ts";
import { positionIn, refused, type ShardOutcome } from "../outcome.ts";
import { keyReasons } from "./command-reasons.ts";
import { decodeLocks, type ShardSeat } from "./group-state.ts";
import { decodeOwnership, type Ownership, serves } from "./ownership.ts";
import type { StoredRow } from "../procedure-command.ts";
import { contains, isBefore, overlaps, type Route, type RouteTable, type TokenRange } from "../route-table.ts";
import type { ShardMachine } from "./shard-machine.ts";
import { OWNERSHIP_KEY, LOCKS_KEY } from "./stored-rows.ts";
import type { TokenLoads } from "../coordinator/balancer.ts";

/** Requests that change nothing. */
export type ShardRead =
  | { readonly read: KeyedOperation; readonly epochs: readonly number[] }
  /** The first registers from a key on, in those ranges that the group owns at the given epochs. */
  | { readonly scan: { readonly from: string; readonly limit: number }; readonly routes: readonly Route[] }
  /** The next part of the copy of a range that is leaving, after a stored key. */
  | { readonly copy: { readonly procedure: number; readonly after: Uint8Array | undefined } }
  /** The next keys that changed during the copy of a range that is now frozen, after the name of one of them. */
  | { readonly changes: { readonly procedure: number; readonly after: string } }
  /** The median of the tokens in a range that have keys. */
  | { readonly middle: TokenRange };

/** The maximum number of tokens counted between two samples. Requests for further tokens are not counted. */
const MAX_TOKENS = 1_024;

/** Counts the requests for each token of a group. */
class LoadMeter {
  private counts = new Map<string, number>();

  note(token: string): void {
    const { counts } = this;
    const count = counts.get(token);
    if (count !== undefined || counts.size < MAX_TOKENS) counts.set(token, (count ?? 0) + 1);
  }

  /** Returns the counts since the last call, most requested first, and resets them. */
  take(): TokenLoads {
    const loads = [...this.counts].sort(([, a], [, b]) => b - a);
    this.counts = new Map();
    return loads;
  }
}

/**
 * Answers reads from a group's data. Reads the routes and locks from the same view as the data, because a move or a
 * lock may take effect at any moment.
 */
export class ShardReads extends Reads {
  protected readonly seat: ShardSeat;
  protected readonly machineNow: () => ShardMachine;
  private readonly codec = new Codec();
  private readonly ownerships = new LastRow((row) => decodeOwnership(this.codec, row, this.seat.routes));
  private readonly meter = new LoadMeter();

  /** @param machine returns the group's current state machine; a snapshot replaces it */
  constructor(driver: RaftDriver, seat: ShardSeat, machine: () => ShardMachine) {
    super(driver);
    this.seat = seat;
    this.machineNow = machine;
  }

  /** Counts a request for keys. */
  note(keys: readonly string[]): void {
    for (const key of keys) this.meter.note(this.seat.placement.tokenOf(key));
  }

  /** Returns the requests that this replica has counted since the last call. */
  takeLoads(): TokenLoads {
    return this.meter.take();
  }

  /** @throws the errors of the engine's reads */
  async find(request: ShardRead): Promise<ShardOutcome> {
    const { driver } = this;
    const read = driver.reads.begin();
    const refusal = (await this.admit()) as Extract<ClientReply, { ok: false }> | undefined;
    if (refusal !== undefined) return refused(refusal.code, refusal.message);
    if (driver.ended) return refused("stopping", "the node is stopping");
    driver.reads.serve(read, driver.storage.store.visible.lsn);
    if ("read" in request) {
      this.note(keysOf(request.read));
      return this.read(request.read, request.epochs);
    }
    if ("scan" in request) return this.scan(request.scan, request.routes);
    if ("changes" in request) return this.changes(request.changes.procedure, request.changes.after);
    return "copy" in request
      ? this.copy(request.copy.procedure, request.copy.after)
      : { ok: true, value: await this.middleOf(request.middle), position: 0 };
  }

  private async read(operation: KeyedOperation, epochs: readonly number[]): Promise<ShardOutcome> {
    const { seat, codec, driver, ownerships } = this;
    const { database } = driver.storage.store;
    const kind = kindOf(operation);
    const keys = keysOf(operation);
    // Start all reads before awaiting the first, so that they use the same view.
    const index = placeOf(driver.visiblePosition);
    const rows = [OWNERSHIP_KEY, LOCKS_KEY, ...keys.map((key) => storedKey(kind, key))].map((key) => database.get(key));
    const [ownershipRow, locksRow, ...values] = await Promise.all(rows);
    const ownership = ownerships.decode(ownershipRow);
    const tokens = keys.map((key) => seat.placement.tokenOf(key));
    const own = tokens.map((token) => ownership.table.at(token));
    const elsewhere = this.elsewhere(ownership, tokens, epochs);
    const record = (outcome: string): void =>
      driver.context.host.recorder?.decided("read", outcome, {
        keys: keys.join(" "),
        visible: index,
        ...keyReasons(keys, epochs, ownership, decodeLocks(codec, locksRow), seat.placement),
      });
    if (elsewhere !== undefined) {
      record("refused");
      return elsewhere;
    }
    const locks = decodeLocks(codec, locksRow);
    for (const key of keys) {
      // The client that holds the lock may already have its answer, while the new value has not arrived here yet.
      const holder = locks.holder(kind, key, false);
      if (holder === undefined) continue;
      record("refused");
      return refused("locked", `${kind} ${key} is locked`, holder);
    }
    record("served");
    const effect = effectOf(operation, new Map(keys.map((key, at) => [key, values[at]])));
    if (effect.refused) throw new TypeError(`${operation.op} changes data; only reads can use a view`);
    return { ok: true, value: effect.value, position: positionIn(own[0]?.epoch ?? 0, index) };
  }

  /** The refusal if the group does not serve all tokens at the given epochs. */
  protected elsewhere(
    ownership: Ownership,
    tokens: readonly string[],
    epochs: readonly number[],
  ): ShardOutcome | undefined {
    const { group, servesAll } = this.seat;
    if (servesAll) return undefined;
    const own = tokens.map((token) => ownership.table.at(token));
    if (own.some((route) => route.group !== group)) return refused("not-owner", "a key is another group's");
    if (!tokens.every((token) => serves(ownership, group, token))) return refused("moving", "a key may be on its way");
    if (own.some(({ epoch }, at) => epoch !== epochs[at])) return refused("old-route", "the route has changed");
    return undefined;
  }

  /**
   * Reads registers in order. It ignores locks, because the only operation on several registers is "write-many", which
   * fills a database before its use.
   */
  private async scan(
    { from, limit }: { readonly from: string; readonly limit: number },
    asked: readonly Route[],
  ): Promise<ShardOutcome> {
    const { seat, codec, driver } = this;
    const { database } = driver.storage.store;
    const row = database.get(OWNERSHIP_KEY);
    const iterator = database.iterator(registersFrom(from));
    try {
      const { table, leaving } = decodeOwnership(codec, await row, seat.routes);
      if (!asked.every((route) => isOwned(table, route, seat.group))) {
        return refused("old-route", "the routes have changed");
      }
      if (leaving?.frozen === true && asked.some((route) => overlaps(route, leaving))) {
        return refused("moving", "a range may be on its way to another group");
      }
      const found: DataValue[] = [];
      for await (const [key, value] of iterator) {
        const name = decodeUtf8(key);
        const token = seat.placement.tokenOf(name);
        // Skip keys that were copied here but are not owned yet, or no longer.
        if (!asked.some((route) => contains(route, token))) {
          if (seat.placement.ordered && !asked.some(({ to }) => isBefore(token, to))) break;
          continue;
        }
        found.push([name, decodeUtf8(value)]);
        if (found.length >= limit) break;
      }
      return { ok: true, value: found, position: 0 };
    } finally {
      iterator.close();
    }
  }

  private async copy(procedure: number, after: Uint8Array | undefined): Promise<ShardOutcome> {
    const { seat, codec, driver } = this;
    const { database } = driver.storage.store;
    const row = database.get(OWNERSHIP_KEY);
    const iterator = database.iterator(after === undefined ? {} : { gt: after });
    try {
      const { leaving } = decodeOwnership(codec, await row, seat.routes);
      if (leaving?.procedure !== procedure) return refused("not-tracked", "the group does not track this range");
      const rows: StoredRow[] = [];
      let bytes = 0;
      for await (const [key, value] of iterator) {
        const named = nameOfStored(key);
        if (named === undefined || !contains(leaving, seat.placement.tokenOf(named.key))) continue;
        rows.push([key, value]);
        bytes += key.length + value.length;
        if (bytes >= seat.partBytes) return { ok: true, value: "more", position: 0, rows };
      }
      return { ok: true, value: null, position: 0, rows };
    } finally {
      iterator.close();
    }
  }

  private async changes(procedure: number, after: string): Promise<ShardOutcome> {
    const { database } = this.driver.storage.store;
    const changes = this.machineNow().changesOf(procedure, after);
    if (changes === undefined) return refused("not-frozen", "the group still serves this range");
    const { keys, luggage } = changes;
    const rows = await Promise.all(
      keys.map(async ([, { kind, key }]): Promise<StoredRow> => {
        const stored = storedKey(kind, key);
        return [stored, (await database.get(stored)) ?? null];
      }),
    );
    const last = keys.at(-1)?.[0] ?? after;
    return { ok: true, value: last, position: 0, rows, ...(luggage === undefined ? {} : { luggage }) };
  }

  /** @returns null if the range has keys at fewer than two tokens */
  private async middleOf(range: TokenRange): Promise<string | null> {
    const { seat, driver } = this;
    const tokens = new Set<string>();
    for await (const [key] of driver.storage.store.database.iterator()) {
      const named = nameOfStored(key);
      const token = named === undefined ? undefined : seat.placement.tokenOf(named.key);
      if (token !== undefined && contains(range, token)) tokens.add(token);
    }
    const ordered = [...tokens].sort(compareKeys);
    return ordered.length < 2 ? null : (ordered[ordered.length >> 1] as string);
  }
}

/** Decodes a stored row that many requests read and few entries change. */
class LastRow<Value> {
  private readonly decodeRow: (row: Uint8Array | undefined) => Value;
  private last: { readonly row: Uint8Array | undefined; readonly value: Value } | undefined;

  constructor(decodeRow: (row: Uint8Array | undefined) => Value) {
    this.decodeRow = decodeRow;
  }

  decode(row: Uint8Array | undefined): Value {
    if (this.last === undefined || !isSameRow(row, this.last.row)) {
      // Copy the row. It may be a view of a larger block, which a reference would keep in memory.
      this.last = { row: row?.slice(), value: this.decodeRow(row) };
    }
    return this.last.value;
  }
}

function isSameRow(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  return one === undefined || other === undefined ? one === other : compareBytes(one, other) === 0;
}

/** Whether a group owns a whole range, every part of it at the range's epoch. */
function isOwned(routes: RouteTable, route: Route, group: number): boolean {
  return routes.within(route).every((each) => each.group === group && each.epoch === route.epoch);
}
