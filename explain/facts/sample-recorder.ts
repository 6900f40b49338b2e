import type { DatabaseLook, EngineExhibit, LogProgress, TableIdentity } from "../../engine/base/exhibits.ts";
import { EntryType } from "../../engine/base/internal-key.ts";
import { applyBatch, batchCount, batchSequence } from "../../engine/write-batch.ts";
import type { Exhibit } from "../../host/host.ts";
import { isEvent } from "../../runs/events.ts";
import type { CutExhibit } from "../../runs/faults/effect.ts";
import type { DescribeStored } from "../../sim/kernel.ts";
import { RetainedTrace } from "../../sim/trace.ts";
import type { NumberingExhibit } from "../../topologies/definition/events.ts";
import type { RaftDriver } from "../../topologies/raft/group/driver.ts";
import type { RaftNodeState } from "../../topologies/raft/node.ts";
import type { LogEntry } from "../../topologies/replication/position.ts";
import type { LogExhibit, ShownLog } from "../../topologies/replication/replicated-log.ts";
import { initialMap, type ShardMap } from "../../topologies/sharded/coordinator/shard-map.ts";
import { COORDINATOR } from "../../topologies/sharded/layout.ts";
import { newerMap, type GroupedNodeState, type ShardedNodeState } from "../../topologies/sharded/inspection.ts";
import { machineOf } from "../../topologies/sharded/shard-service.ts";
import type { ShardSeat } from "../../topologies/sharded/shard/group-state.ts";
import type { NodeState } from "../../topologies/definition/topology.ts";
import { DurableEntries } from "./durable-entries.ts";
import {
  countTo,
  emptyStateSamples,
  emptyStore,
  entryName,
  linkName,
  type StateSamples,
  type Sample,
  type StoredTable,
  type StoreHistory,
} from "./state-samples.ts";
import { memberOf, timerOf } from "./member-state.ts";
import { pairsOfChanges, pairsOfCommand, storedWrite, type StoredWrite } from "../contents/stored-pairs.ts";
import { isCrash } from "./outages.ts";

/** The content of a table with more writes is not recorded, or a long run would keep many copies of its data. */
const MAX_TABLE_WRITES = 2_000;

/** Clock drift moves a timer's deadline a little in every step. Changes below this many nanoseconds are ignored. */
const TIMER_PRECISION = 1_000_000;

/** One open database. */
interface Instance {
  readonly opening: number;
  readonly directory: string;
  /** The index of this database's list in {@link StoreHistory.writes}. */
  writes: number;
  /** The batches that are not known to be synced, oldest first. */
  readonly unsynced: { readonly log: LogProgress; readonly end: number; readonly first: number }[];
  readonly building: Map<number, StoredWrite[]>;
  logged: number;
  look?: () => DatabaseLook | undefined;
  seen?: DatabaseLook;
  frozen: number;
  version: number;
}

interface OpenLog {
  readonly log: ShownLog;
  readonly durable: DurableEntries;
  readonly opening: number;
  readonly directory: string;
}

interface Store {
  readonly history: StoreHistory;
  /** The databases that were opened, the newest last. Two are open while a node installs a snapshot. */
  open: Instance[];
  log?: OpenLog | undefined;
  /** The directory of the log that was sampled last. */
  sampledIn?: string;
  /** Entries that were appended in this step. Their format is known only once the node has been inspected. */
  readonly appended: LogEntry[];
}

type When = Omit<Sample<unknown>, "value">;

/** A trace that also samples the logs, databases and roles of the nodes. Sampling does not change the run. */
export class SampleRecorder extends RetainedTrace {
  readonly stateSamples: StateSamples = emptyStateSamples();
  private readonly stores = new Map<string, Store>();
  private readonly instances = new WeakMap<object, Instance>();
  /**
   * The content of each table, under two names. The name with the machine is exact. The name without the machine finds
   * a table that another node wrote.
   */
  private readonly contents = new Map<string, readonly StoredWrite[] | undefined>();
  private readonly placed = new Set<string>();
  private seat: ShardSeat | undefined;
  private cutters: CutExhibit[] = [];
  private readonly machines: readonly string[];
  private readonly describe: DescribeStored | undefined;
  private mapIndex = -1;
  private openings = 0;
  private seen = 0;

  /**
   * @param machines the names of all machines, including clients
   * @param describe finds a client's value in what a user's design stores for it
   */
  constructor(machines: readonly string[], describe?: DescribeStored) {
    super();
    this.describe = describe;
    this.machines = machines;
  }

  show(host: string, shown: Exhibit): void {
    const exhibit = shown as Exhibit & (EngineExhibit | LogExhibit | CutExhibit | NumberingExhibit);
    if (exhibit.kind === "numbering") return;
    if (exhibit.kind === "cut") return void this.cutters.push(exhibit);
    // A helper on the same machine, such as the store of a supervisor's lease, holds no data of clients.
    if ("part" in exhibit) return;
    const store = this.storeOf(host, exhibit.group);
    const { directory } = exhibit;
    const durable = store.log?.directory === directory ? store.log.durable : undefined;
    if (exhibit.kind === "log")
      store.log = { log: exhibit.log, durable: new DurableEntries(exhibit.log), opening: ++this.openings, directory };
    else if (exhibit.kind === "log-entries") {
      store.appended.push(...exhibit.entries);
      durable?.noteAppended(exhibit.entries[0]?.lsn ?? Infinity);
    } else if (exhibit.kind === "log-written") durable?.noteWritten(exhibit);
    else this.takeFromEngine(store, exhibit);
  }

  /** Records what has changed in the nodes. Call this after each step of the simulator. */
  sample(inspect: () => ReadonlyMap<string, NodeState>, now: number, event: number): void {
    const news = this.records.slice(this.seen);
    const when =
      news.length > 0 ? { rank: this.seen, time: undefined, event } : { rank: this.seen - 1, time: now, event };
    this.seen += news.length;
    for (const { host, data } of news) {
      if (isCrash({ data })) this.forget(host);
      if (!isEvent(data, "file-synced")) continue;
      for (const { history, log } of this.stores.values())
        if (history.host === host) log?.durable.noteFileSynced(data.path, data.size);
    }
    const nodes = inspect();
    for (const store of this.stores.values()) {
      this.sampleDatabase(store, when);
      sampleLog(store, when);
      sampleMember(store, nodes.get(store.history.host), when, now);
    }
    if (news.length === 0) return;
    this.sampleRoutes(nodes, when);
    for (const { data } of news) if (isEvent(data, "client-invoked")) this.place(String(data.key));
    if (this.cutters.length > 0) this.sampleCuts(when);
  }

  private sampleRoutes(nodes: ReadonlyMap<string, NodeState>, when: When): void {
    const { shardMaps, areRoutesKeys } = this.stateSamples;
    const map = newerMap(nodes, this.mapIndex);
    if (map !== undefined) {
      this.mapIndex = map.index;
      shardMaps.push({ ...when, value: JSON.parse(map.text) as ShardMap });
    }
    if (this.seat !== undefined) return;
    for (const { ownerships, groups } of nodes.values() as Iterable<Partial<ShardedNodeState>>) {
      for (const [group, { table }] of ownerships ?? []) {
        // The coordinator stores its map only when it first changes. Until then, each group knows the initial one.
        if (shardMaps.length === 0) shardMaps.push({ ...when, value: initialMap(table) });
        const driver = groups?.get(group)?.driver as RaftDriver | undefined;
        this.seat ??= driver && machineOf(driver).inspect().seat;
      }
    }
    if (this.seat !== undefined) areRoutesKeys.push(this.seat.placement.ordered);
  }

  private place(key: string): void {
    const { seat, placed } = this;
    if (seat === undefined || seat.servesAll || placed.has(key) || key.includes(" ")) return;
    placed.add(key);
    this.stateSamples.tokens.push([key, seat.placement.tokenOf(key)]);
  }

  private forget(host: string): void {
    for (const store of this.stores.values()) {
      if (store.history.host === host) Object.assign(store, { open: [], log: undefined });
    }
  }

  private takeFromEngine(store: Store, exhibit: Exhibit & EngineExhibit): void {
    const instance = this.instanceOf(exhibit, store.history);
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
        return takeBatch(instance, store.history, exhibit.record, exhibit.log, this.describe);
      case "table-entry": {
        const { entry } = exhibit;
        return build(
          exhibit.table,
          storedWrite(entry.sequence, entry.type, entry.copyKey(), entry.copyValue(), this.describe),
        );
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
    const { databases, engineLogs, versions } = store.history;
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
    if (levels !== seen?.levels) instance.version = versions.push(this.tablesOf(store.history, levels)) - 1;
    const { frozen, version } = instance;
    const hasSameLists = last?.version === version && last.writes === writes;
    if (!hasSameLists || last.sequence !== sequence || last.frozen !== frozen || last.flushed !== flushed) {
      databases.push({
        ...when,
        value: { directory, follows: !look.writes, writes, flushed, frozen, sequence, version },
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
    const { cuts } = this.stateSamples;
    if (links.join() !== (cuts.at(-1)?.value ?? []).join()) cuts.push({ ...when, value: links });
  }

  private instanceOf({ owner, directory }: Exhibit, { writes }: StoreHistory): Instance {
    let instance = this.instances.get(owner);
    if (instance === undefined) {
      const opening = ++this.openings;
      instance = {
        opening,
        directory,
        writes: writes.push([]) - 1,
        unsynced: [],
        building: new Map(),
        logged: 0,
        frozen: 0,
        version: -1,
      };
      this.instances.set(owner, instance);
    }
    return instance;
  }

  private storeOf(host: string, group: number | undefined): Store {
    const name = `${group ?? ""} ${host}`;
    let store = this.stores.get(name);
    if (store === undefined) {
      const history = emptyStore(host, group);
      this.stateSamples.stores.push(history);
      this.stores.set(name, (store = { history, open: [], appended: [] }));
    }
    return store;
  }
}

function takeBatch(
  instance: Instance,
  history: StoreHistory,
  record: Uint8Array,
  log: LogProgress | undefined,
  describe: DescribeStored | undefined,
): void {
  const first = batchSequence(record);
  const last = first + batchCount(record) - 1;
  const batch: StoredWrite[] = [];
  applyBatch(record, {
    add(sequence, type, data, keyStart, keyEnd, valueStart, valueEnd) {
      const write = storedWrite(
        sequence,
        type,
        data.subarray(keyStart, keyEnd),
        data.subarray(valueStart, valueEnd),
        describe,
      );
      if (write !== undefined) batch.push(write);
    },
  });
  const writes = history.writes[instance.writes] as StoredWrite[];
  const kept = countTo(writes, first - 1);
  if (kept === writes.length) for (const write of batch) writes.push(write);
  // A follower may read a log again. If it finds other writes there, earlier moments must keep the old list.
  else if (JSON.stringify(writes.slice(kept, countTo(writes, last))) !== JSON.stringify(batch))
    instance.writes = history.writes.push([...writes.slice(0, kept), ...batch]) - 1;
  if (log === undefined) return;
  instance.logged = last;
  instance.unsynced.push({ log, end: log.offset, first });
}

function sampleLog(store: Store, when: When): void {
  const { log: open, history } = store;
  if (open === undefined) return;
  const { log, opening } = open;
  const { first, last } = log;
  const synced = open.durable.lastIndex();
  // A log in a new directory is empty until it is reset to the old log's end. Sampling it would show a false loss.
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

// oxlint-disable-next-line complexity
function sampleMember({ history, appended }: Store, node: NodeState | undefined, when: When, now: number): void {
  const { group, members, entries, timers } = history;
  const state = group === undefined ? node : (node as Partial<GroupedNodeState> | undefined)?.groups?.get(group);
  const core = (state as Partial<RaftNodeState> | undefined)?.core;
  for (const { epoch, lsn, payload } of appended.splice(0)) {
    const pairs = group === COORDINATOR ? [] : core === undefined ? pairsOfChanges(payload) : pairsOfCommand(payload);
    entries.push([entryName(epoch, lsn), pairs, when.event]);
  }
  const [timer, before] = [state && timerOf(state, now), timers.at(-1)?.value];
  if (timer?.kind !== before?.kind || Math.abs((timer?.ends ?? 0) - (before?.ends ?? 0)) >= TIMER_PRECISION)
    timers.push({ ...when, value: timer });
  const ownership = (node as Partial<ShardedNodeState> | undefined)?.ownerships?.get(group ?? -1);
  const value = state && memberOf(state, core, ownership?.leaving?.frozen === true);
  const last = members.at(-1)?.value;
  if (last?.role === value?.role && last?.term === value?.term && last?.voters === value?.voters) {
    if (last?.vote === value?.vote && last?.commit === value?.commit && last?.isClosed === value?.isClosed) return;
  }
  members.push({ ...when, value });
}

function namesOf({ host, group }: StoreHistory, table: TableIdentity): readonly [own: string, anyones: string] {
  const name = [group, table.number, table.size, table.smallestSequence, table.largestSequence].join();
  return [`${name} ${host}`, name];
}
