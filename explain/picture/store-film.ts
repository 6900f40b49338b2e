import { parseFileName, tableName } from "../../engine/base/file-names.ts";
import type { Pair, StoredWrite } from "../contents/stored-pairs.ts";
import type { FileMoment } from "./file-history.ts";
import { History, Unread } from "../facts/history.ts";
import {
  countTo,
  entryName,
  isOfKey,
  lookUp,
  termAt,
  type DatabaseState,
  type MemberState,
  type StoredTable,
  type StoreHistory,
  type Timer,
} from "../facts/state-samples.ts";
import { LogHistory } from "./log-history.ts";
import { storeName, type RunIndex } from "./run-index.ts";
import type { StoreScene, TableScene, ValueScene } from "./scene.ts";

/** The most values that a picture shows of a memtable or a table. */
const MAX_VALUES = 12;

/** The inputs for drawing a node's data at one moment. */
export interface Viewing {
  readonly moment: number;
  readonly keys: readonly string[];
  readonly running: boolean;
  /** The files of the disk that holds the node's database, including all that were ever deleted. */
  readonly files: readonly FileMoment[];
  readonly isOutdated: (pair: Pair) => boolean;
}

/** One node's data over a run. */
export class StoreFilm {
  readonly host: string;
  readonly group: number | undefined;
  readonly databases = new History<DatabaseState | undefined>();
  readonly members = new History<MemberState | undefined>();
  readonly timers = new History<Timer | undefined>();
  private readonly history: StoreHistory;
  private readonly replicated: LogHistory;
  private readonly own: LogHistory;
  private readonly index: RunIndex;
  private readonly entries = new Map<string, readonly Pair[]>();
  /** Every table that was ever in a version of the node's database, by path, with the moment of its first version. */
  private readonly named = new Map<string, StoredTable & { readonly since: number }>();
  /** The moments at which the node's version changed. */
  private readonly versions = new History<true>();
  private readonly unread = new Unread();

  constructor(history: StoreHistory, index: RunIndex) {
    this.host = history.host;
    this.group = history.group;
    this.history = history;
    this.index = index;
    const fall = (moment: number): number => index.fallBefore(history.host, moment);
    this.replicated = new LogHistory(() => (at, term) => this.entries.get(entryName(term, at)) ?? [], fall);
    this.own = new LogHistory((moment) => {
      const writes = history.writes[this.lastDatabase(moment)?.writes ?? -1] ?? [];
      return (at) => writes.slice(countTo(writes, at - 1), countTo(writes, at)).filter(isOfKey);
    }, fall);
  }

  /** Adds the samples that were recorded since the last call. */
  extend(): void {
    const { history, databases } = this;
    const { records } = this.index.run;
    const known = databases.values.length;
    for (const [name, pairs] of this.unread.of(history.entries)) this.entries.set(name, pairs);
    databases.extend(history.databases, records);
    this.members.extend(history.members, records);
    this.timers.extend(history.timers, records);
    this.replicated.extend(history.replicatedLogs, records);
    this.own.extend(history.engineLogs, records);
    for (let place = known; place < databases.values.length; place++) {
      const database = databases.values[place];
      if (database === undefined || database.version === databases.values[place - 1]?.version) continue;
      const since = databases.moments[place] ?? 0;
      this.versions.set(since, true);
      for (const table of this.tablesOf(database)) {
        const path = pathOf(database, table.number);
        this.named.set(path, { ...table, since: this.named.get(path)?.since ?? since });
      }
    }
  }

  /** Returns the moments at which the store changes, except those already read through `unread`. */
  changes(unread: Unread): number[] {
    const { databases, members, replicated, own } = this;
    const ofOwnLog = unread.of(own.states.moments).filter((moment) => !this.replicatesAt(moment));
    return [databases, members, replicated.states].flatMap(({ moments }) => unread.of(moments)).concat(ofOwnLog);
  }

  /** Returns the log to draw: the replicated log if the node has one, or else the WAL of a database that it writes. */
  logAt(moment: number): ReturnType<LogHistory["at"]> {
    return (
      this.replicated.at(moment) ?? (this.lastDatabase(moment)?.follows === true ? undefined : this.own.at(moment))
    );
  }

  termOfTrimmed(index: number, moment: number): number | undefined {
    const { moments, values } = this.replicated.states;
    const place = values.findLastIndex(({ first }, at) => first <= index && (moments[at] ?? 0) <= moment);
    const log = values[place];
    // A snapshot may have replaced an entry that was not committed yet.
    const commit = this.lastMember((moments[place + 1] ?? 0) - 0.001)?.commit ?? 0;
    return log === undefined || index > Math.min(commit, log.last) ? undefined : termAt(log, index);
  }

  replicatesAt(moment: number): boolean {
    return this.replicated.states.placeAt(moment) >= 0;
  }

  /** Returns the node's last known state as a member of its group, even if the node is down. */
  lastMember(moment: number): MemberState | undefined {
    return this.members.lastKnown(moment, (member) => member?.commit !== undefined);
  }

  dataAt(viewing: Viewing): Pick<StoreScene, "memory" | "memoryCount" | "frozen" | "values" | "tables"> {
    const { moment, keys, running, isOutdated } = viewing;
    const database = this.lastDatabase(moment);
    if (database === undefined) return { memory: [], memoryCount: 0, frozen: [], values: [], tables: [] };
    const isOpen = running && this.databases.at(moment) !== undefined;
    const { flushed, frozen, sequence } = database;
    const writes = this.history.writes[database.writes] ?? [];
    const between = (after: number, last: number): readonly StoredWrite[] =>
      isOpen ? writes.slice(countTo(writes, after), countTo(writes, last)) : [];
    const memory = between(Math.max(flushed, frozen), sequence);
    const waiting = between(flushed, frozen);
    const valueOf = ({ key, value }: Pair): ValueScene => ({ key, value, outdated: isOutdated({ key, value }) });
    const found = isOpen
      ? keys.flatMap((key) => lookUp(key, [...waiting, ...memory], this.tablesOf(database)) ?? [])
      : [];
    return {
      memory: newestOf(memory, keys).map(valueOf),
      memoryCount: memory.filter(isOfKey).length,
      frozen: newestOf(waiting, keys).map(valueOf),
      values: found.map(valueOf),
      tables: this.tablesAt(database, viewing).map(({ writes: content, ...table }) => ({
        ...table,
        values: newestInTable(content, keys).map(valueOf),
        keyCount: content && new Set(content.filter(isOfKey).map(({ key }) => key)).size,
        answers: found.filter((each) => each.table === table.number).map(valueOf),
      })),
    };
  }

  // oxlint-disable-next-line complexity
  private tablesAt(
    database: DatabaseState,
    { moment, files, running }: Viewing,
  ): (StoredTable & Pick<TableScene, "path" | "state">)[] {
    const { index, host } = this;
    const name = storeName(host, this.group);
    const compactions = index.compactions.of(name);
    const inputs = running ? (compactions.at(moment)?.inputs ?? []) : [];
    const onDisk = new Map(
      files.filter(({ path }) => path.startsWith(`${database.directory}/`)).map((file) => [file.path, file]),
    );
    const tables = this.tablesOf(database).map((table): StoredTable & Pick<TableScene, "path" | "state"> => {
      const path = pathOf(database, table.number);
      const isGone = onDisk.get(path)?.state === "gone";
      onDisk.delete(path);
      return { ...table, path, state: isGone ? "missing" : inputs.includes(table.number) ? "merging" : "live" };
    });
    // A read keeps the version in which it began, even if the node has loaded a newer one since.
    // On a node's own disk, a file that is open outlives its deletion.
    const read = running && database.follows ? index.reading.get(host)?.at(moment) : undefined;
    const old = read !== undefined && onDisk.get(read)?.state === "gone" ? this.named.get(read) : undefined;
    if (read !== undefined && old !== undefined)
      tables.push({ number: old.number, level: old.level, writes: old.writes, path: read, state: "missing" });
    // Tables outside the current version are drawn only for the node that writes the database.
    for (const { path, state, since } of database.follows ? [] : onDisk.values()) {
      const file = parseFileName(path.slice(database.directory.length + 1));
      if (file?.kind !== "table" || (state === "gone" && since < this.versions.since(moment))) continue;
      const { number } = file;
      const named = this.named.get(path);
      const wasLive = named !== undefined && named.since <= moment;
      const job = index.flushes.has(`${name} ${number}`) ? undefined : compactions.lastKnown(moment);
      // A recovery writes a table before the database is open.
      const isNew = since > (index.power.get(host)?.since(moment) ?? Infinity);
      const isAtWork = running && (isNew || this.databases.at(moment) !== undefined);
      tables.push({
        number,
        path,
        level: wasLive ? named.level : (job?.level ?? 0),
        writes: wasLive ? named.writes : undefined,
        state: state === "gone" ? "deleted" : wasLive ? "obsolete" : isAtWork ? "writing" : "unfinished",
      });
    }
    return tables.sort((one, other) => one.level - other.level || one.number - other.number);
  }

  private lastDatabase(moment: number): DatabaseState | undefined {
    return this.databases.lastKnown(moment);
  }

  private tablesOf({ version }: DatabaseState): readonly StoredTable[] {
    return this.history.versions[version] ?? [];
  }
}

/** @param writes the oldest first */
function newestOf(writes: readonly StoredWrite[], keys: readonly string[]): Pair[] {
  const newest = new Map<string, Pair>();
  for (const key of keys) {
    const write = writes.findLast((each) => each.key === key && isOfKey(each));
    if (write !== undefined) newest.set(key, write);
  }
  for (let place = writes.length - 1; place >= 0 && newest.size < MAX_VALUES; place--) {
    const write = writes[place] as StoredWrite;
    if (isOfKey(write) && !newest.has(write.key)) newest.set(write.key, write);
  }
  return [...newest.values()];
}

/** A table has its keys in order, each with its newest value first. */
function newestInTable(writes: readonly StoredWrite[] | undefined, keys: readonly string[]): Pair[] {
  return newestOf([...(writes ?? [])].reverse(), keys);
}

function pathOf({ directory }: DatabaseState, table: number): string {
  return `${directory}/${tableName(table)}`;
}
