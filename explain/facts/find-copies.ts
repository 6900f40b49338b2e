import { partitionPoint } from "../../host/partition-point.ts";
import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Pair } from "../contents/stored-pairs.ts";
import { hasTrait } from "./event-kinds.ts";
import {
  lookUp,
  termAt,
  type DatabaseState,
  type StateSamples,
  type Sample,
  type StoreHistory,
} from "./state-samples.ts";
import { COPY_STATES, copyAt, hasCopy, type CopyChange, type CopyState } from "./copy-record.ts";
import { isLeading } from "./leaders.ts";
import { isCrash } from "./outages.ts";

type Held = Pick<CopyChange, "copy" | "entry" | "storedAs" | "current">;
type Step = Pick<CopyChange, "event" | "time" | "record"> & { readonly news: TraceRecord[] };

export interface SampledRun {
  readonly records: readonly TraceRecord[];
  readonly stateSamples: StateSamples;
}

/** The write to follow. */
interface SoughtWrite extends Pair {
  readonly group: number | undefined;
  /**
   * Whether no other write has the same value. A unique value counts as a copy under any key, because a design may
   * store it under a key of its own, such as a log index.
   */
  readonly isUnique: boolean;
}

const EMPTY: Held = { copy: "none" };
const SAMPLED = ["databases", "engineLogs", "replicatedLogs", "members"] as const;
const COMPARED = ["copy", "entry", "storedAs", "current", "isDown", "leads"] as const;

/** The copies of one value up to a step of the simulator, with the samples of its group up to that step. */
interface FoundCopies {
  readonly changes: readonly CopyChange[];
  readonly stores: StoreHistory[];
  /** Whether a node may have had a copy in a table or a database whose content was not recorded. */
  readonly hasGap: boolean;
}

/** Finds the copies of one value in the samples of one group's logs and databases, up to the step `last`. */
export function findCopies({ records, stateSamples }: SampledRun, write: SoughtWrite, last: number): FoundCopies {
  const stores = stateSamples.stores
    .filter(({ group }) => group === write.group)
    .map((store) => storeUntil(store, last));
  const past = records.filter(({ event }) => event <= last);
  const nodes = stores.map((store) => new NodeCopy(store, write, past));
  const changes = nodes.flatMap((node) => node.changes).sort((one, other) => one.event - other.event);
  return { changes, stores, hasGap: nodes.some(({ hasGap }) => hasGap) };
}

function storeUntil(store: StoreHistory, last: number): StoreHistory {
  const lists = SAMPLED.map((name) => [name, store[name].filter(({ event }) => event <= last)]);
  const entries = store.entries.filter(([, , event]) => event <= last);
  return { ...store, ...Object.fromEntries(lists), entries } as StoreHistory;
}

function sampleAt<T>(samples: readonly Sample<T>[], event: number): Sample<T> | undefined {
  return samples[partitionPoint(samples, (sample) => sample.event <= event) - 1];
}

/** Returns the steps in which a node's copy may change. Most steps only send or receive a message. */
function listSteps(store: StoreHistory, records: readonly TraceRecord[]): Step[] {
  const steps = new Map<number, Step>();
  const stepOf = (event: number, untraced?: number): Step => {
    const record = partitionPoint(records, (each) => each.event < event);
    const step = steps.get(event) ?? { event, time: untraced ?? records[record]?.time ?? 0, record, news: [] };
    steps.set(event, step);
    return step;
  };
  for (const name of SAMPLED) for (const { event, time } of store[name]) stepOf(event, time);
  for (const each of records) {
    if (each.host === store.host && !isEvent(each.data, "message-sent", "message-delivered"))
      stepOf(each.event).news.push(each);
  }
  return [...steps.values()].sort((one, other) => one.event - other.event);
}

/** Tracks the value in one node's log and database. A closed log or database keeps its last known state. */
class NodeCopy {
  readonly changes: CopyChange[] = [];
  hasGap = false;
  private readonly store: StoreHistory;
  private readonly pair: SoughtWrite;
  private readonly crashes: TraceRecord[] = [];
  /** The log entries that contain the write's key or value, by log index. */
  private readonly entries = new Map<number, Pair & { readonly epoch: number }>();
  private log = EMPTY;
  private database = EMPTY;
  /** The directory of the database in use. A crash or an installed snapshot resets it to undefined. */
  private directory: string | undefined;
  private event = 0;
  private takenEntries = 0;
  private isLogOpen = false;
  private isDown = false;
  private isDiskFaulty = false;

  constructor(store: StoreHistory, pair: SoughtWrite, records: readonly TraceRecord[]) {
    this.store = store;
    this.pair = pair;
    for (const { news, ...step } of listSteps(store, records)) {
      this.event = step.event;
      this.crashes.push(...news.filter((each) => isCrash(each) || isEvent(each.data, "disk-crashed", "disk-restored")));
      this.add({ host: store.host, ...step, ...this.update(news) });
    }
  }

  private add(change: CopyChange): void {
    const before = copyAt(this, change.host, Infinity);
    if (COMPARED.every((name) => before[name] === change[name])) return;
    const isSettled = before.copy === "unknown" && this.settleCrash(change);
    const isLost = change.copy === "none" && before.copy !== "none" && !isSettled;
    this.changes.push({ ...change, lostBy: isLost ? change.lostBy : undefined });
  }

  /**
   * Replaces the "unknown" states since a crash with what the node found when it reopened its files. Returns false if
   * `found` does not show whether the copy survived the crash.
   */
  private settleCrash(found: CopyChange): boolean {
    const open = this.changes.slice(this.changes.findLastIndex(({ copy }) => copy !== "unknown") + 1);
    // After a second crash, it is not known which of the two took the copy.
    const crashes = this.crashes.filter(({ index }) => index >= (open[0]?.record ?? 0));
    const isLost =
      found.copy === "none" && found.lostBy === "restart" && crashes.every(({ time }) => time === open[0]?.time);
    if (!isLost && !hasCopy(found)) return false;
    for (const change of open) {
      const lostBy = change === open[0] ? "crash" : undefined;
      this.changes[this.changes.indexOf(change)] = isLost
        ? { ...change, copy: "none", entry: undefined, storedAs: undefined, current: undefined, lostBy }
        : { ...change, copy: "unsynced" };
    }
    return true;
  }

  /**
   * Applies the node's trace records of one event, and returns the new state. `lostBy` is always set, but is meaningful
   * only if the copy disappeared in this event.
   */
  private update(news: readonly TraceRecord[]): Omit<CopyChange, "host" | "event" | "time" | "record"> {
    const { store, event } = this;
    const isNew = (samples: readonly Sample<unknown>[]): boolean => sampleAt(samples, event)?.event === event;
    let lostBy: CopyChange["lostBy"];
    if (news.some(({ data }) => isEvent(data, "full-sync-installed")))
      [this.directory, lostBy] = [undefined, "new-data"];
    if (this.takeEntries() > 0 || isNew(store.replicatedLogs)) {
      if (!this.isLogOpen) lostBy ??= "restart";
      [this.log, this.isLogOpen] = [this.findInLog(), true];
    }
    const database = sampleAt(store.databases, event)?.value;
    const hasChanged = isNew(store.databases) || isNew(store.engineLogs);
    // A node may open a received snapshot beside its database. The snapshot counts only once it is installed.
    if (database && (this.directory === undefined || (hasChanged && database.directory === this.directory))) {
      if (this.directory === undefined) lostBy ??= "restart";
      this.database = this.findInDatabase(database);
      // A replica of a shared disk has no directory of its own, and gets one when it takes over.
      this.directory = database.follows ? undefined : database.directory;
    }
    for (const record of news) lostBy = this.takeEvent(record) ?? lostBy;
    const role = sampleAt(store.members, event)?.value?.role;
    return {
      ...this.log,
      ...this.database,
      copy: COPY_STATES.findLast((each) => each === this.log.copy || each === this.database.copy) ?? "none",
      lostBy: lostBy ?? "removal",
      isDown: this.isDown,
      leads: !this.isDown && isLeading(role),
    };
  }

  private takeEvent({ data }: TraceRecord): CopyChange["lostBy"] {
    if (isEvent(data, "log-truncated")) return "truncation";
    // The copy may live on in a snapshot of the design's own making, which is not recorded.
    if (isEvent(data, "log-prefix-dropped")) this.hasGap ||= (this.log.entry ?? Infinity) <= data.length;
    if (isEvent(data, "disk-wiped")) {
      [this.log, this.database] = [EMPTY, EMPTY];
      return "wipe";
    }
    if (isEvent(data, "host-started")) this.isDown = false;
    if (hasTrait(data.kind, "voids-syncs")) this.isDiskFaulty = true;
    if (isEvent(data, "key-stored") && this.isCopy(data) && !sampleAt(this.store.replicatedLogs, this.event))
      this.hasGap ||= this.database.copy === "none";
    if (isCrash({ data }) || isEvent(data, "disk-restored")) {
      const afterCrash = (held: Held): Held =>
        held.copy === "unsynced" || (hasCopy(held) && this.isDiskFaulty) ? { ...held, copy: "unknown" } : held;
      [this.log, this.database] = [afterCrash(this.log), afterCrash(this.database)];
      [this.isDown, this.isLogOpen, this.directory] = [true, false, undefined];
    }
    return undefined;
  }

  private isCopy({ key, value }: Pair): boolean {
    return value === this.pair.value && (this.pair.isUnique || key === this.pair.key);
  }

  private takeEntries(): number {
    const { entries } = this.store;
    const count = partitionPoint(entries, ([, , event]) => event <= this.event);
    const added = entries.slice(this.takenEntries, count);
    this.takenEntries = count;
    for (const [name, pairs] of added) {
      const [epoch = 0, index = 0] = name.split("/").map(Number);
      const pair = pairs.find((each) => this.isCopy(each)) ?? pairs.findLast(({ key }) => key === this.pair.key);
      if (pair === undefined) this.entries.delete(index);
      else this.entries.set(index, { ...pair, epoch });
    }
    return added.length;
  }

  private findInLog(): Held {
    const log = sampleAt(this.store.replicatedLogs, this.event)?.value;
    if (log === undefined) return EMPTY;
    const kept = [...this.entries]
      .filter(([index, { epoch }]) => index >= log.first && index <= log.last && (termAt(log, index) ?? 0) === epoch)
      .sort(([one], [other]) => one - other);
    const [entry] = kept.find(([, pair]) => this.isCopy(pair)) ?? [];
    const copy = entry === undefined ? "none" : entry <= log.synced ? "synced" : "unsynced";
    return { copy, entry, current: kept.at(-1)?.[1].value ?? null };
  }

  private findInDatabase({ writes, version, flushed, sequence, follows }: DatabaseState): Held {
    // The tables of a replica of a shared disk are not its own.
    if (follows) return EMPTY;
    const { store, pair } = this;
    const tables = store.versions[version] ?? [];
    this.hasGap ||= tables.some((table) => table.writes === undefined);
    const wal = sampleAt(store.engineLogs, this.event)?.value;
    // The list of writes is that of the whole run, so it also has those that the node has not logged yet.
    const last = wal?.last ?? sequence;
    const logged = (store.writes[writes] ?? []).filter((write) => write.sequence > flushed && write.sequence <= last);
    const visible = logged.filter((write) => write.sequence <= sequence);
    const current = lookUp(pair.key, visible, tables)?.value;
    const all = [logged, ...tables.map((table) => table.writes ?? [])].flatMap((some) =>
      some.filter((write) => this.isCopy(write)),
    );
    const readable = all.filter(
      (each) => each.sequence <= sequence && lookUp(each.key, visible, tables)?.value === pair.value,
    );
    const copies = [...readable, ...all.filter((write) => write.sequence > sequence)];
    const synced = Math.max(flushed, wal?.synced ?? 0);
    let copy: CopyState = copies.some((write) => write.sequence <= synced) ? "synced" : "unsynced";
    if (copies.length === 0) {
      // When a compaction drops an overwritten value, the state stays "replaced", so that no loss is reported.
      const staysReplaced = this.database.copy === "replaced" && this.directory !== undefined;
      copy = staysReplaced || all.some(({ key }) => key === pair.key) ? "replaced" : "none";
    }
    return { copy, current, storedAs: (readable.find(({ key }) => key === pair.key) ?? readable[0])?.key };
  }
}
