import type { DatabaseLook, EngineExhibit, LogProgress, TableIdentity } from "../../engine/base/exhibits.ts";
import { EntryType } from "../../engine/base/internal-key.ts";
import { applyBatch, batchCount, batchSequence } from "../../engine/write-batch.ts";
import type { Exhibit } from "../../host/host.ts";
import type { CutExhibit } from "../../runs/faults/effect.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import { hostOf } from "../../topologies/raft/group/members.ts";
import type { RaftNodeState } from "../../topologies/raft/node.ts";
import type { LogEntry } from "../../topologies/replication/position.ts";
import type { LogExhibit, ReplicatedLog } from "../../topologies/replication/replicated-log.ts";
import { initialMap, type ShardMap } from "../../topologies/sharded/coordinator/shard-map.ts";
import { COORDINATOR } from "../../topologies/sharded/layout.ts";
import { newerMap, type GroupedNodeState, type ShardedNodeState } from "../../topologies/sharded/inspection.ts";
import type { NodeState } from "../../topologies/topology.ts";
import {
  entryName,
  linkName,
  type Insides,
  type MemberState,
  type Sample,
  type StoredTable,
  type StoredWrite,
  type StoreHistory,
} from "./insides.ts";
import { pairsOfChanges, pairsOfCommand, storedWrite } from "./stored-pairs.ts";

/** The content of a larger table is not kept: a long run under load would otherwise hold its data many times over. */
const MAX_TABLE_WRITES = 2_000;

/** Events after which nothing that a machine has shown is in use any more. */
const FALLS: ReadonlySet<string> = new Set(["host-killed", "host-lost-power", "host-crashed"]);

/** One open database. */
interface Instance {
  readonly opening: number;
  readonly directory: string;
  readonly writes: StoredWrite[];
  /** The batches that are not known to be synced, oldest first. */
  readonly unsynced: { readonly log: LogProgress; readonly end: number; readonly first: number }[];
  readonly building: Map<number, StoredWrite[]>;
  logged: number;
  look?: () => DatabaseLook | undefined;
  seen?: DatabaseLook;
  frozen: number;
  tables: readonly StoredTable[];
}

interface Store {
  readonly history: StoreHistory;
  /** The databases that were opened, the newest last. While a node installs a copy, two of them serve. */
  open: Instance[];
  log?: { readonly log: ReplicatedLog; readonly opening: number; readonly directory: string } | undefined;
  /** Where the log of the latest sample is. */
  sampledIn?: string;
  /** Entries that were appended in this step. Their format is known only once the node has been inspected. */
  readonly appended: LogEntry[];
}

type When = Omit<Sample<unknown>, "value">;

/** A trace that also records what is inside the machines. Looking has no effect on the run. */
export class InsidesRecorder extends RetainedTrace {
  private readonly stores = new Map<string, Store>();
  private readonly instances = new WeakMap<object, Instance>();
  /** The content of tables by group and identity, and by machine as well: the first finds a copy, the second is exact. */
  private readonly contents = new Map<string, readonly StoredWrite[] | undefined>();
  private readonly shardMaps: Sample<ShardMap>[] = [];
  private readonly cuts: Sample<readonly string[]>[] = [];
  private cutters: CutExhibit[] = [];
  private readonly machines: readonly string[];
  private mapIndex = -1;
  private openings = 0;
  private seen = 0;

  /** @param machines all of them, clients included */
  constructor(machines: readonly string[]) {
    super();
    this.machines = machines;
  }

  get insides(): Insides {
    const { shardMaps, cuts } = this;
    return { stores: [...this.stores.values()].map(({ history }) => history), shardMaps, cuts };
  }

  show(host: string, shown: Exhibit): void {
    const exhibit = shown as Exhibit & (EngineExhibit | LogExhibit | CutExhibit);
    if (exhibit.kind === "cut") return void this.cutters.push(exhibit);
    const store = this.storeOf(host, exhibit.group);
    if (exhibit.kind === "log")
      store.log = { log: exhibit.log, opening: ++this.openings, directory: exhibit.directory };
    else if (exhibit.kind === "log-entries") store.appended.push(...exhibit.entries);
    else this.takeFromEngine(store, exhibit);
  }

  /** Call this between two steps. */
  sample(inspect: () => ReadonlyMap<string, NodeState>, now: number): void {
    const news = this.records.slice(this.seen);
    const when = news.length > 0 ? { rank: this.seen, time: undefined } : { rank: this.seen - 1, time: now };
    this.seen += news.length;
    for (const { host, data } of news) if (FALLS.has(data.kind)) this.forget(host);
    let appended = false;
    for (const store of this.stores.values()) {
      this.sampleDatabase(store, when);
      sampleLog(store, when);
      appended ||= store.appended.length > 0;
    }
    if (news.length === 0 && !appended) return;
    const nodes = inspect();
    for (const store of this.stores.values()) sampleMember(store, nodes.get(store.history.host), when);
    const map = newerMap(nodes, this.mapIndex);
    if (map !== undefined) {
      this.mapIndex = map.index;
      this.shardMaps.push({ ...when, value: JSON.parse(map.text) as ShardMap });
    } else if (this.shardMaps.length === 0) {
      // The coordinator stores its map only when it first changes. Until then, each group knows the initial one.
      const [ownership] = [...nodes.values()].flatMap((node) => [
        ...((node as Partial<ShardedNodeState>).ownerships?.values() ?? []),
      ]);
      if (ownership !== undefined) this.shardMaps.push({ ...when, value: initialMap(ownership.table) });
    }
    if (this.cutters.length > 0) this.sampleCuts(when);
  }

  private forget(host: string): void {
    for (const store of this.stores.values()) {
      if (store.history.host === host) Object.assign(store, { open: [], log: undefined });
    }
  }

  private takeFromEngine(store: Store, exhibit: Exhibit & EngineExhibit): void {
    const instance = this.instanceOf(exhibit);
    const build = (table: number, write: StoredWrite | undefined): void => {
      const writes = instance.building.get(table) ?? [];
      instance.building.set(table, writes);
      if (write !== undefined && writes.length <= MAX_TABLE_WRITES) writes.push(write);
    };
    switch (exhibit.kind) {
      case "database":
        instance.look = exhibit.look;
        store.open.push(instance);
        return;
      case "batch":
        return takeBatch(instance, exhibit.record, exhibit.log);
      case "table-entry": {
        const { entry } = exhibit;
        return build(exhibit.table, storedWrite(entry.sequence, entry.type, entry.copyKey(), entry.copyValue()));
      }
      case "table-range-deletion":
        return build(exhibit.table, storedWrite(exhibit.sequence, EntryType.RANGE_DELETION, exhibit.from, exhibit.to));
      case "table": {
        const writes = instance.building.get(exhibit.table.number) ?? [];
        instance.building.delete(exhibit.table.number);
        const kept = writes.length > MAX_TABLE_WRITES ? undefined : writes;
        for (const name of namesOf(store.history, exhibit.table)) this.contents.set(name, kept);
      }
    }
  }

  private sampleDatabase(store: Store, when: When): void {
    const { databases, engineLogs } = store.history;
    let look: DatabaseLook | undefined;
    const instance = store.open.findLast((each) => (look = each.look?.()) !== undefined);
    const last = databases.at(-1)?.value;
    if (look === undefined || instance === undefined) {
      if (last !== undefined) databases.push({ ...when, value: undefined });
      return;
    }
    const { sequence, flushed, levels, immutable } = look;
    const { seen, directory, writes, unsynced, opening } = instance;
    instance.seen = look;
    if (immutable !== seen?.immutable) instance.frozen = immutable === undefined ? 0 : sequence;
    if (levels !== seen?.levels) instance.tables = this.tablesOf(store.history, levels);
    const { frozen, tables } = instance;
    if (last?.tables !== tables || last.sequence !== sequence || last.frozen !== frozen || last.flushed !== flushed) {
      databases.push({
        ...when,
        value: { directory, follows: !look.writes, writes, flushed, frozen, sequence, tables },
      });
    }
    if (!look.writes) return;
    while (unsynced[0] !== undefined && unsynced[0].end <= unsynced[0].log.syncedOffset) unsynced.shift();
    const end = Math.max(sequence, instance.logged);
    const synced = Math.max(flushed, (unsynced[0]?.first ?? end + 1) - 1);
    const log = engineLogs.at(-1)?.value;
    if (log?.opening === opening && log.first === flushed + 1 && log.last === end && log.synced === synced) return;
    engineLogs.push({ ...when, value: { opening, first: flushed + 1, last: end, synced, epochs: [] } });
  }

  private tablesOf(history: StoreHistory, levels: DatabaseLook["levels"]): StoredTable[] {
    return levels.flatMap((tables, level) =>
      tables.map((table) => {
        const [own, anyones] = namesOf(history, table);
        return { number: table.number, level, writes: this.contents.get(own) ?? this.contents.get(anyones) };
      }),
    );
  }

  private sampleCuts(when: When): void {
    const { machines } = this;
    const cutters = this.cutters.filter(({ isOver }) => !isOver());
    this.cutters = cutters;
    const links: string[] = [];
    for (const from of machines) {
      for (const to of machines) {
        if (from !== to && cutters.some(({ blocks }) => blocks(from, to))) links.push(linkName(from, to));
      }
    }
    if (links.join() !== (this.cuts.at(-1)?.value ?? []).join()) this.cuts.push({ ...when, value: links });
  }

  private instanceOf({ owner, directory }: Exhibit): Instance {
    let instance = this.instances.get(owner);
    if (instance === undefined) {
      const opening = ++this.openings;
      instance = {
        opening,
        directory,
        writes: [],
        unsynced: [],
        building: new Map(),
        logged: 0,
        frozen: 0,
        tables: [],
      };
      this.instances.set(owner, instance);
    }
    return instance;
  }

  private storeOf(host: string, group: number | undefined): Store {
    const name = `${group ?? ""} ${host}`;
    let store = this.stores.get(name);
    if (store === undefined) {
      const history = {
        host,
        group,
        databases: [],
        engineLogs: [],
        replicatedLogs: [],
        members: [],
        entries: new Map(),
      };
      this.stores.set(name, (store = { history, open: [], appended: [] }));
    }
    return store;
  }
}

function takeBatch(instance: Instance, record: Uint8Array, log: LogProgress | undefined): void {
  const { writes } = instance;
  const first = batchSequence(record);
  // A follower may read a log again.
  while ((writes.at(-1)?.sequence ?? 0) >= first) writes.pop();
  applyBatch(record, {
    add(sequence, type, data, keyStart, keyEnd, valueStart, valueEnd) {
      const write = storedWrite(sequence, type, data.subarray(keyStart, keyEnd), data.subarray(valueStart, valueEnd));
      if (write !== undefined) writes.push(write);
    },
  });
  if (log === undefined) return;
  instance.logged = first + batchCount(record) - 1;
  instance.unsynced.push({ log, end: log.offset, first });
}

function sampleLog(store: Store, when: When): void {
  const { log: open, history } = store;
  if (open === undefined) return;
  const { log, opening } = open;
  const { first, synced, last } = log;
  // A log in a new place is empty until it is told where the old one ended. Nothing has been lost meanwhile.
  if (last.lsn === 0 && open.directory !== (store.sampledIn ?? open.directory)) return;
  store.sampledIn = open.directory;
  const before = history.replicatedLogs.at(-1)?.value;
  const epochs = log.epochs();
  const hasSameEpochs =
    before?.epochs.length === epochs.length &&
    epochs.every(
      ({ epoch, first: from }, at) => before.epochs[at]?.epoch === epoch && before.epochs[at].first === from,
    );
  const isSame = hasSameEpochs && before.first === first && before.last === last.lsn && before.synced === synced;
  if (isSame && before.opening === opening) return;
  const value = { opening, first, last: last.lsn, synced, epochs: hasSameEpochs ? before.epochs : [...epochs] };
  history.replicatedLogs.push({ ...when, value });
}

function sampleMember({ history, appended }: Store, node: NodeState | undefined, when: When): void {
  const { group, members, entries } = history;
  const state = group === undefined ? node : (node as Partial<GroupedNodeState> | undefined)?.groups?.get(group);
  const core = (state as Partial<RaftNodeState> | undefined)?.core;
  for (const { epoch, lsn, payload } of appended.splice(0)) {
    const pairs = group === COORDINATOR ? [] : core === undefined ? pairsOfChanges(payload) : pairsOfCommand(payload);
    entries.set(entryName(epoch, lsn), pairs);
  }
  const value = state && memberOf(state, core);
  const last = members.at(-1)?.value;
  if (last?.role === value?.role && last?.term === value?.term) {
    if (last?.vote === value?.vote && last?.commit === value?.commit) return;
  }
  members.push({ ...when, value });
}

function memberOf({ role, fields }: NodeState, core: RaftNodeState["core"]): MemberState {
  const numberOf = (value: unknown): number | undefined => (typeof value === "number" ? value : undefined);
  if (core === undefined) {
    const commit = numberOf(fields["published"] ?? fields["applied"]);
    return { role, term: numberOf(fields["epoch"]), vote: undefined, commit };
  }
  const vote = core.vote === undefined ? undefined : hostOf(core.vote);
  return { role: role === "none" ? role : core.role, term: core.term, vote, commit: core.commit };
}

function namesOf({ host, group }: StoreHistory, table: TableIdentity): readonly [own: string, anyones: string] {
  const name = [group, table.number, table.size, table.smallestSequence, table.largestSequence].join();
  return [`${name} ${host}`, name];
}
