import type { TraceValue } from "../../host/trace.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { NodeState } from "../../topologies/topology.ts";
import { FileHistory, type FileMoment } from "./file-history.ts";
import type { Machines } from "./lanes.ts";
import { LevelHistory, TablePlaces } from "./level-history.ts";
import { countUpTo, Track } from "./track.ts";

/** The state of a node after a record of the trace; undefined while the node is down. */
export interface StateChange {
  /** The last record before the node was inspected. */
  readonly rank: number;
  readonly host: string;
  readonly state: NodeState | undefined;
}

/** Whether a machine is running. */
export type Liveness = "up" | "down" | "paused";

export interface FieldMoment {
  readonly name: string;
  readonly value: TraceValue;
  /** The previous value. */
  readonly before: TraceValue;
  readonly changed: boolean;
}

export interface LevelMoment {
  /** The group whose data it is; undefined in designs with a single one. */
  readonly group: TraceValue;
  readonly level: number;
  /** The numbers of the tables in the current version, in order. */
  readonly tables: readonly TableMoment[];
}

export interface TableMoment {
  readonly file: number;
  readonly change: "added" | "removed" | "none";
}

/** The state of a machine at one moment. */
export interface MachineMoment {
  readonly host: string;
  readonly kind: "node" | "disk";
  readonly liveness: Liveness;
  readonly livenessChanged: boolean;
  readonly incarnation: number;
  /** Role first, then the node's other fields in its own order. */
  readonly fields: readonly FieldMoment[];
  readonly levels: readonly LevelMoment[];
  /** Files of its own disk; undefined for a machine that never had one. */
  readonly files: readonly (FileMoment & { readonly changed: boolean })[] | undefined;
  /** What its engine is doing: "flush", "compaction", "stall". */
  readonly busy: readonly string[];
}

/** All machines at one moment, and the active faults, such as "partition node-1". */
export interface Moment {
  readonly rank: number;
  readonly machines: readonly MachineMoment[];
  readonly faults: readonly { readonly fault: string; readonly host: string }[];
}

/** The fields that events reveal, for traces that hold no states of nodes. */
const REVEALED_FIELDS: ReadonlyMap<string, (data: TraceRecord["data"]) => Readonly<Record<string, TraceValue>>> =
  new Map([
    ["became-primary", ({ epoch }): Record<string, TraceValue> => ({ role: "primary", epoch })],
    ["became-leader", ({ term }): Record<string, TraceValue> => ({ role: "leader", term })],
    ["became-replica", ({ epoch }): Record<string, TraceValue> => ({ role: "replica", epoch })],
    ["role-changed", ({ role, term }): Record<string, TraceValue> => ({ role, term })],
    ["applied", ({ epoch, lsn }): Record<string, TraceValue> => ({ appliedEpoch: epoch, applied: lsn })],
    ["version-installed", ({ version, flushed }): Record<string, TraceValue> => ({ version, flushed })],
    ["manifest-read", ({ version }): Record<string, TraceValue> => ({ version })],
  ]);

const HOST_STATES: ReadonlyMap<string, Liveness> = new Map([
  ["host-started", "up"],
  ["host-resumed", "up"],
  ["host-paused", "paused"],
  ["host-killed", "down"],
  ["host-lost-power", "down"],
  ["host-crashed", "down"],
]);

const BACKGROUND_WORK: ReadonlyMap<string, readonly [work: string, change: 1 | -1]> = new Map([
  ["flush-started", ["flush", 1]],
  ["flush-finished", ["flush", -1]],
  ["compaction-started", ["compaction", 1]],
  ["compaction-finished", ["compaction", -1]],
  ["write-stall", ["stall", 1]],
  ["write-resumed", ["stall", -1]],
]);

/**
 * The state of every node at any moment of a run. Changes are indexed by field, so a moment can be looked up without replaying
 * the trace. All changes within one kernel event form one step.
 */
export class Moments {
  /** The last rank of each event in which something changed, in order. */
  private readonly stops: number[] = [];
  private readonly histories: readonly MachineHistory[];
  private readonly faults = new Map<
    string,
    { readonly fault: string; readonly host: string; readonly now: Track<number> }
  >();
  private readonly records: readonly TraceRecord[];

  /** @param states the states that nodes reported, in order; without them, states are derived from events */
  constructor(records: readonly TraceRecord[], { nodes, disks }: Machines, states: readonly StateChange[] = []) {
    this.records = records;
    // Nodes that share a disk share its tables. On separate disks, different tables may have the same number.
    const shared = disks.length === 0 ? undefined : new TablePlaces();
    const reported = states.length > 0;
    this.histories = [
      ...nodes.map((host) => new MachineHistory(host, "node", shared ?? new TablePlaces(), !reported)),
      ...disks.map((host) => new MachineHistory(host, "disk", shared ?? new TablePlaces(), false)),
    ];
    const byHost = new Map(this.histories.map((history) => [history.host, history]));
    let next = 0;
    for (const record of records) {
      let changed = byHost.get(record.host)?.take(record) === true;
      changed = this.takeFault(record) || changed;
      for (let seen = states[next]; seen !== undefined && seen.rank <= record.index; seen = states[++next]) {
        changed = byHost.get(seen.host)?.see(record.index, seen.state) === true || changed;
      }
      if (changed) this.stopAt(record);
    }
  }

  /** Returns the state after the kernel event that contains the record. */
  at(rank: number): Moment {
    const [from, to] = this.eventAround(rank);
    return {
      rank,
      machines: this.histories.map((history) => history.at(to, from)),
      faults: [...this.faults.values()].flatMap(({ fault, host, now }) =>
        (now.at(to) ?? 0) > 0 ? [{ fault, host }] : [],
      ),
    };
  }

  /** Returns the next moment at which something changes, or undefined. */
  after(rank: number): number | undefined {
    return this.stops[countUpTo(this.stops, rank)];
  }

  /** Returns the previous moment at which something changed, or undefined. */
  before(rank: number): number | undefined {
    return this.stops[countUpTo(this.stops, rank - 1) - 1];
  }

  get first(): number | undefined {
    return this.stops[0];
  }

  get last(): number | undefined {
    return this.stops.at(-1);
  }

  /** The first and last rank of the kernel event that a record belongs to. */
  private eventAround(rank: number): readonly [from: number, to: number] {
    const event = this.records[rank]?.event;
    let [from, to] = [rank, rank];
    while (from > 0 && this.records[from - 1]?.event === event) from--;
    while (to < this.records.length - 1 && this.records[to + 1]?.event === event) to++;
    return [from, to];
  }

  private stopAt({ index, event }: TraceRecord): void {
    const last = this.stops.at(-1);
    if (last !== undefined && this.records[last]?.event === event) this.stops[this.stops.length - 1] = index;
    else this.stops.push(index);
  }

  private takeFault({ index, host, data }: TraceRecord): boolean {
    if (data.kind !== "fault-began" && data.kind !== "fault-ended") return false;
    const fault = String(data["fault"]);
    const key = `${fault} ${host}`;
    let known = this.faults.get(key);
    if (known === undefined) this.faults.set(key, (known = { fault, host, now: new Track() }));
    const now = known.now.latest ?? 0;
    return known.now.set(index, Math.max(0, now + (data.kind === "fault-began" ? 1 : -1)));
  }
}

class MachineHistory {
  readonly host: string;
  private readonly kind: "node" | "disk";
  private readonly liveness = new Track<Liveness>();
  private readonly incarnation = new Track<number>();
  private readonly fields = new Map<string, Track<TraceValue>>();
  private readonly levels: LevelHistory;
  private readonly files = new FileHistory();
  private readonly works = new Map<string, Track<number>>();
  private readonly listens: boolean;

  /** @param listens whether to derive the fields from the node's events */
  constructor(host: string, kind: "node" | "disk", places: TablePlaces, listens: boolean) {
    this.host = host;
    this.kind = kind;
    this.levels = new LevelHistory(places);
    this.listens = listens;
  }

  /** @returns whether anything changed */
  take(record: TraceRecord): boolean {
    const { index, data } = record;
    let changed = false;
    const liveness = HOST_STATES.get(data.kind);
    if (liveness !== undefined) changed = this.live(index, liveness, data["incarnation"]);
    const work = BACKGROUND_WORK.get(data.kind);
    if (work !== undefined) changed = this.work(index, ...work);
    const derived = this.listens ? REVEALED_FIELDS.get(data.kind)?.(data) : undefined;
    if (derived !== undefined) changed = this.set(index, derived) || changed;
    changed = this.levels.take(record) || changed;
    return this.files.take(record) || changed;
  }

  /** Takes the state that the node reported. @returns whether anything changed */
  see(rank: number, state: NodeState | undefined): boolean {
    if (state === undefined) return this.clear(rank);
    const { role, ready, fields } = state;
    const now: Readonly<Record<string, TraceValue>> = { role, ready, ...fields };
    let changed = this.set(rank, now);
    // A field that the node no longer reports is gone.
    for (const [name, track] of this.fields) if (!(name in now)) changed = track.set(rank, undefined) || changed;
    return changed;
  }

  at(rank: number, from: number): MachineMoment {
    const { host, kind, liveness, levels, files } = this;
    const recent = (since: number): boolean => since >= from && since <= rank;
    return {
      host,
      kind,
      liveness: liveness.at(rank) ?? (kind === "disk" ? "up" : "down"),
      livenessChanged: recent(liveness.since(rank)),
      incarnation: this.incarnation.at(rank) ?? 0,
      fields: [...this.fields].flatMap(([name, track]) => {
        const value = track.at(rank);
        const since = track.since(rank);
        const changed = recent(since);
        if (value === undefined && !changed) return [];
        return [{ name, value, before: track.at(since - 1), changed }];
      }),
      levels: levels.at(rank).map(({ group, level, tables, before, since }) => ({
        group,
        level,
        tables: tablesOf(tables, recent(since) ? before : tables),
      })),
      files: files.used ? files.at(rank, from).map((file) => ({ ...file, changed: recent(file.since) })) : undefined,
      busy: [...this.works].flatMap(([work, now]) => ((now.at(rank) ?? 0) > 0 ? [work] : [])),
    };
  }

  private live(rank: number, liveness: Liveness, incarnation: TraceValue): boolean {
    if (typeof incarnation === "number") this.incarnation.set(rank, incarnation);
    const changed = this.liveness.set(rank, liveness);
    if (liveness !== "down") return changed;
    // A machine that is down has no state and no work in progress.
    for (const now of this.works.values()) now.set(rank, 0);
    this.clear(rank);
    return changed;
  }

  private work(rank: number, work: string, change: 1 | -1): boolean {
    let now = this.works.get(work);
    if (now === undefined) this.works.set(work, (now = new Track()));
    return now.set(rank, Math.max(0, (now.latest ?? 0) + change));
  }

  private set(rank: number, fields: Readonly<Record<string, TraceValue>>): boolean {
    let changed = false;
    for (const [name, value] of Object.entries(fields)) {
      let track = this.fields.get(name);
      if (track === undefined) this.fields.set(name, (track = new Track()));
      changed = track.set(rank, value) || changed;
    }
    return changed;
  }

  private clear(rank: number): boolean {
    let changed = false;
    for (const track of this.fields.values()) changed = track.set(rank, undefined) || changed;
    return changed;
  }
}

/** Returns the tables in order of their numbers, including those that the last change removed. */
function tablesOf(tables: readonly number[], before: readonly number[]): TableMoment[] {
  const now = new Set(tables);
  const then = new Set(before);
  return [...new Set([...before, ...tables])]
    .sort((one, other) => one - other)
    .map((file) => ({ file, change: !now.has(file) ? "removed" : then.has(file) ? "none" : "added" }));
}
