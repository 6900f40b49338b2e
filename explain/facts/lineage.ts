import { NOTHING } from "../../runs/describe-stored.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import { LOG_DIRECTORY } from "../../topologies/blocks/log.ts";
import { is, namesKey, type StoryRecord } from "./events.ts";
import { effectsOf, isAt, isSameValue, type Effect, type Observation, type QualifiedKey } from "./observations.ts";
import type { TracedFacts } from "./run-facts.ts";

/** A value of a key, and where it came from. The versions of a key form a tree, which forks where a change was lost. */
export interface Version {
  readonly value: string;
  /** The version that it replaced. */
  readonly parent: Version | undefined;
  /** Undefined if no operation explains it. */
  readonly operation: RecordedOperation | undefined;
  /** Where it was stored first; undefined for a value with which the key begins. */
  readonly record: StoryRecord | undefined;
}

/** One copy of the data: a node, or one group's replica on it. */
export interface Replica {
  readonly host: string;
  readonly group: number | undefined;
}

/** From a record on, a replica has this version. */
export interface Holding extends Replica {
  readonly record: StoryRecord;
  readonly version: Version;
  readonly before: Version;
  /**
   * "copied": as a part of another replica's data. "recovered": by opening its own database again. "cleared": its group no
   * longer owns the key.
   */
  readonly how: "stored" | "copied" | "recovered" | "cleared";
}

/** What a database contains of the key, by the engine's sequence numbers. */
type Content = readonly { readonly sequence: number; readonly version: Version }[];

const MOVES: ReadonlySet<string> = new Set(["shard-fill", "shard-hand-over", "shard-call-off"]);

/** Follows one key through all databases of a run. */
export class Lineage {
  readonly place: QualifiedKey;
  readonly root: Version = { value: NOTHING, parent: undefined, operation: undefined, record: undefined };
  /** What the replicas have when the run begins: the root, or the value with which a load has prepared the key. */
  readonly initial: Version = this.root;
  readonly versions: Version[] = [this.root];
  /** In order of time. */
  readonly holdings: Holding[] = [];
  /** The operations that change the key, in order of invocation. */
  readonly changes: readonly RecordedOperation[];
  private readonly effects = new Map<RecordedOperation, Effect>();
  private readonly contents = new Map<string, Content>();
  private readonly checkpoints: { readonly record: StoryRecord; readonly content: Content }[] = [];
  private readonly opened = new Map<string, number>();
  /** The replicas whose next store of the key is a step of a move, and no change by a client. */
  private readonly moving = new Map<string, "copied" | "cleared">();
  /** When each change of a sharded cluster was committed. Its other groups store it later, when they release their locks. */
  private readonly commits = new Map<string | undefined, number>();
  /** For a replica that has just released the key, the time of that commit. */
  private readonly released = new Map<string, number | undefined>();
  /** The record in which each replica last opened a database. */
  private readonly lastOpened = new Map<string, StoryRecord>();
  /** The copy that a replica has opened beside its own database. It answers from the old one until it installs the copy. */
  private readonly staged = new Map<string, string>();
  private readonly latest = new Map<string, Version>();
  /** Whether all nodes open the same files. */
  readonly isShared: boolean;
  private lastWritten: Content = [];

  constructor({ trace, operations, machines }: TracedFacts, place: QualifiedKey) {
    this.place = place;
    this.isShared = machines.disks.length > 0 && isOnlyOn(trace.records, machines.disks);
    for (const operation of operations) {
      const effect = effectsOf(operation).findLast((each) => isAt(each, place));
      if (effect === undefined) continue;
      if (operation.by !== "preparation") this.effects.set(operation, effect);
      else {
        this.initial = { value: operation.input as string, parent: this.root, operation, record: undefined };
        this.versions.push(this.initial);
      }
    }
    this.changes = [...this.effects.keys()];
    // The log of a user's design stands for a node's data, unless the design also applies the key to a database.
    const stores = trace.records.filter((record) => is(record, "key-stored") && isAt(record.data, place));
    const isOnlyLogged = stores.length > 0 && stores.every(({ data }) => data.database === LOG_DIRECTORY);
    // Once a change of the key is in a snapshot, the logs no longer show which nodes have it.
    const firstIndex = stores.reduce((least, { data }) => Math.min(least, Number(data.sequence)), Infinity);
    const isDropped = (record: StoryRecord) => is(record, "log-prefix-dropped") && record.data.length >= firstIndex;
    if (isOnlyLogged && trace.records.some(isDropped)) return;
    for (const record of trace.records)
      if ((record.data.database === LOG_DIRECTORY) === isOnlyLogged) this.follow(record);
  }

  /** Returns the version that an operation produced first; undefined if no node ever stored one. */
  versionBy(operation: RecordedOperation): Version | undefined {
    return this.versions.find((version) => version.operation === operation);
  }

  /** Returns what each replica had at a record. */
  heldAt(index: number): Holding[] {
    const past = this.holdings.filter(({ record }) => record.index <= index);
    return [...new Map(past.map((holding) => [nameOf(holding), holding])).values()];
  }

  /** Finds the version that a read returned. A counter may have the same value twice, so it matters who had it when. */
  versionSeen({ invoked, completed, node }: RecordedOperation, { value }: Observation): Version | undefined {
    const fits = (version: Version): boolean => isSameValue(this.place, version.value, value);
    const start = this.holdings.findLast(({ record }) => record.time < invoked)?.record.index ?? -1;
    const during = this.holdings.filter(({ record }) => record.time >= invoked && record.time <= completed);
    const held = [...this.heldAt(start), ...during].filter(({ version }) => fits(version));
    const newest = (some: readonly Holding[]): Version | undefined =>
      this.versions.findLast((version) => some.some((holding) => holding.version === version));
    return (
      newest(held.filter(({ host }) => host === node)) ??
      newest(held) ??
      this.versions.findLast((version) => fits(version) && (version.record?.time ?? 0) <= completed)
    );
  }

  private follow(record: StoryRecord): void {
    const { kind, sequence } = record.data;
    const isOfKey = is(record, "key-stored", "key-replayed") && isAt(record.data, this.place);
    if (isOfKey && (kind === "key-stored" || this.isNew(record))) this.stored(record);
    else if (kind === "database-opened") this.reopened(record, sequence);
    else if (kind === "full-sync-installed") this.install(record);
    else if (MOVES.has(kind) && namesKey(record, this.place.key))
      this.moving.set(nameOf(replicaOf(record)), kind === "shard-fill" ? "copied" : "cleared");
    else if (is(record, "shard-change", "shard-release")) this.followChange(record);
    else if (kind === "checkpoint-created")
      this.checkpoints.push({ record, content: this.contents.get(databaseOf(record)) ?? [] });
  }

  private followChange(record: StoryRecord): void {
    const { kind, change } = record.data;
    if (kind === "shard-change" && !this.commits.has(change)) this.commits.set(change, record.time);
    if (namesKey(record, this.place.key))
      this.released.set(nameOf(replicaOf(record)), kind === "shard-release" ? this.commits.get(change) : undefined);
  }

  /** Whether a write that a recovery has found in the log never became visible before the crash. */
  private isNew(record: StoryRecord): boolean {
    const database = databaseOf(record);
    const known = this.contents.get(database)?.at(-1)?.sequence ?? 0;
    return this.opened.has(database) && Number(record.data.sequence) > known;
  }

  private stored(record: StoryRecord): void {
    const replica = nameOf(replicaOf(record));
    if (this.staged.get(replica) === databaseOf(record)) this.install(record);
    const value = String(record.data.value);
    const held = this.latest.get(replica) ?? this.initial;
    const move = this.moving.get(replica);
    this.moving.delete(replica);
    const moved = move === "cleared" ? this.root : move && this.versions.findLast((each) => each.value === value);
    const version = moved?.value === value ? moved : this.versionOf(record, held, value);
    const database = databaseOf(record);
    this.lastWritten = [...(this.contents.get(database) ?? []), { sequence: Number(record.data.sequence), version }];
    this.contents.set(database, this.lastWritten);
    this.released.delete(replica);
    this.hold(record, version, version === moved ? (move ?? "stored") : "stored");
  }

  /** Decides whether a stored value is one that exists already, or which operation has produced it. */
  private versionOf(record: StoryRecord, held: Version, value: string): Version {
    const equal = this.versions.filter((version) => version.value === value);
    const followed = equal.findLast(({ parent }) => parent === held);
    if (followed !== undefined) return followed;
    const create = (parent: Version, operation: RecordedOperation | undefined): Version => {
      const version = { value, parent, operation, record };
      this.versions.push(version);
      return version;
    };
    const fresh = this.changeBehind(record, held, value, false);
    if (fresh !== undefined) return create(held, fresh);
    // No new operation explains the value. Either an operation was applied twice, or this is a known version: the
    // replica has skipped some writes of a register, or has rewound its data. The stores of a rewind are synced.
    const existing = equal.at(-1);
    const repeated = this.changeBehind(record, held, value, true);
    const isRepeated = repeated !== undefined && includes(held, repeated) && record.data.synced !== true;
    if (isRepeated && (existing === undefined || record.time <= (repeated.returned?.time ?? Infinity)))
      return create(held, repeated);
    if (existing !== undefined) return existing;
    // The value may have been computed from an older one, which loses the changes in between.
    for (const older of ancestorsOf(held)) {
      const operation = this.changeBehind(record, older, value, false);
      if (operation !== undefined) return create(older, operation);
    }
    return create(held, repeated);
  }

  /** Finds the operation behind a store. @param again whether to search those that have produced a version already */
  private changeBehind(
    store: StoryRecord,
    before: Version,
    value: string,
    again: boolean,
  ): RecordedOperation | undefined {
    // A client may have its answer before the release, and another one may have begun an equal change by then.
    const time = this.released.get(nameOf(replicaOf(store))) ?? store.time;
    const fitting = this.changes.filter(
      (change) =>
        change.invoked <= time &&
        this.effects.get(change)?.explains(before.value, value) === true &&
        (this.versionBy(change) !== undefined) === again,
    );
    const isOpen = ({ returned }: RecordedOperation): boolean => time <= (returned?.time ?? Infinity);
    // Written values and elements are unique, so they identify even an operation that failed long ago. Amounts and
    // deletions repeat, so a failed operation explains them only while it is still open.
    const isUnique = value !== NOTHING && this.place.space !== "counter" && this.place.space !== "account";
    return (
      fitting.find((change) => isOpen(change) && change.outcome !== "fail") ??
      fitting.findLast(({ outcome }) => outcome !== "fail") ??
      fitting.find((change) => isUnique || isOpen(change))
    );
  }

  private reopened(record: StoryRecord, sequence: number): void {
    const database = databaseOf(record);
    const { host, group } = replicaOf(record);
    const since = this.opened.get(database) ?? -1;
    this.opened.set(database, record.index);
    const replica = nameOf({ host, group });
    const former = this.lastOpened.get(replica);
    this.lastOpened.set(replica, record);
    const source = this.checkpoints.findLast(
      ({ record: made }) => made.data.sequence === sequence && made.index > since && made.data.group === group,
    );
    const isCopy = source !== undefined && source.record.host !== host;
    const known = this.isShared ? this.lastWritten : this.contents.get(database);
    const origin = sequence === 0 ? [] : isCopy ? source.content : (known ?? source?.content);
    if (origin === undefined) return;
    const content = origin.filter((each) => each.sequence <= sequence);
    this.contents.set(database, content);
    if (isCopy && former?.incarnation === record.incarnation) this.staged.set(replica, database);
    else if (this.staged.get(replica) === database) this.install(record);
    else {
      const start = sequence === 0 ? this.root : this.initial;
      const version = content.at(-1)?.version ?? start;
      if (version !== (this.latest.get(replica) ?? start)) this.hold(record, version, isCopy ? "copied" : "recovered");
    }
  }

  private install(record: StoryRecord): void {
    const replica = nameOf(replicaOf(record));
    const database = this.staged.get(replica);
    if (database === undefined) return;
    this.staged.delete(replica);
    const version = this.contents.get(database)?.at(-1)?.version ?? this.initial;
    if (version !== (this.latest.get(replica) ?? this.initial)) this.hold(record, version, "copied");
  }

  private hold(record: StoryRecord, version: Version, how: Holding["how"]): void {
    const replica = replicaOf(record);
    // A group that gets the key with a move has not had it from the start.
    const isMoved = how === "copied" && record.data.kind === "key-stored";
    const before = this.latest.get(nameOf(replica)) ?? (isMoved ? this.root : this.initial);
    this.latest.set(nameOf(replica), version);
    this.holdings.push({ ...replica, record, version, before, how });
  }
}

/** Returns a version and all that it has replaced, the newest first. */
export function ancestorsOf(version: Version): Version[] {
  const found: Version[] = [];
  for (let each: Version | undefined = version; each !== undefined; each = each.parent) found.push(each);
  return found;
}

/** Whether a version is the result of an operation, or has replaced that result. */
export function includes(version: Version, operation: RecordedOperation): boolean {
  return ancestorsOf(version).some((each) => each.operation === operation);
}

/** Whether the databases are on a shared disk, and none on a node's own. A cluster may have such a disk for other purposes. */
function isOnlyOn(records: readonly StoryRecord[], disks: readonly string[]): boolean {
  const syncs = records.filter(({ incarnation, data }) => incarnation === 0 && data.kind === "file-synced");
  const manifests = syncs.filter(({ data }) => data.path?.includes("MANIFEST"));
  return manifests.length > 0 && manifests.every(({ host }) => disks.includes(host));
}

export function replicaOf({ host, data: { group } }: StoryRecord): Replica {
  return { host, group: typeof group === "number" ? group : undefined };
}

export function isOn(one: Replica, other: Replica): boolean {
  return one.host === other.host && one.group === other.group;
}

function nameOf({ host, group }: Replica): string {
  return `${host} ${group ?? ""}`;
}

function databaseOf(record: StoryRecord): string {
  return `${nameOf(replicaOf(record))} ${String(record.data.database)}`;
}

/** Computes the lineage of each key at most once. */
export function lineagesOf(run: TracedFacts): (place: QualifiedKey) => Lineage {
  const known: Lineage[] = [];
  return ({ space, key }) => {
    const found = known.find(({ place }) => isAt(place, { space, key })) ?? new Lineage(run, { space, key });
    if (!known.includes(found)) known.push(found);
    return found;
  };
}
