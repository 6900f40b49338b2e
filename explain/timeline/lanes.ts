import { isEvent, eventField, type TraceKind, type EventField } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { LaneBuilder, type Glyphs } from "./glyphs.ts";
import { routineDecisionsOf } from "./routine-decisions.ts";
import { isRead, signOf, Weight, type GlyphKind } from "./glyph.ts";

export type LaneKind = "faults" | "client" | "node" | "lsm" | "disk" | "network";

/** One lane of the timeline. Its marks are arranged in rows; row 0 is at the top. */
export interface Lane {
  readonly kind: LaneKind;
  /** The machine that the lane belongs to, or "". */
  readonly host: string;
  readonly rows: number;
  readonly marks: Glyphs;
}

/** The machines of a run, in display order. */
export interface Machines {
  readonly nodes: readonly string[];
  readonly disks: readonly string[];
  readonly clients: readonly string[];
}

/** All lanes of a run, and the mark that shows each record. */
export interface Lanes {
  readonly lanes: readonly Lane[];
  /** For each record, the index of its lane, or -1 if only an arrow shows it. */
  readonly laneOf: Int32Array;
  /** For each record, the index of its mark within the lane. */
  readonly markOf: Int32Array;
}

/** The rows of the lanes that have more than one. */
const FAULT_ROWS = 4;
const FLUSH_ROW = 0;
const COMPACTION_ROW = 1;
const FILES_ROW = 2;

/** A kind of mark that lasts from one event to another: the events that end it, and the fields that both must share. */
interface Span {
  readonly ends: ReadonlySet<string>;
  readonly same: readonly EventField[];
  readonly kind: GlyphKind;
}

const LSM_SPANS: ReadonlyMap<string, Span & { readonly row: number }> = new Map([
  [
    "flush-started",
    { ends: new Set(["flush-finished"]), same: ["group", "database", "file"], kind: "flush", row: FLUSH_ROW },
  ],
  [
    "compaction-started",
    {
      ends: new Set(["compaction-finished"]),
      same: ["group", "database", "inputs"],
      kind: "compaction",
      row: COMPACTION_ROW,
    },
  ],
  [
    "write-stall",
    { ends: new Set(["write-resumed"]), same: ["group", "database", "reason"], kind: "stall", row: FLUSH_ROW },
  ],
]);

const ENDS: ReadonlyMap<string, Span> = new Map(
  [...LSM_SPANS.values()].flatMap((span) => [...span.ends].map((end): [string, Span] => [end, span])),
);

/** Events after which a host is down until it starts again. */
const FALLS: ReadonlySet<string> = new Set<TraceKind>(["host-killed", "host-lost-power", "host-crashed"]);

/** Events that only begin or end a longer mark and get no mark of their own. */
const SPANNED: ReadonlySet<string> = new Set([...FALLS, "host-paused", "host-resumed"]);

/** Events after which a node accepts writes, and events after which it no longer does. */
const RISES: ReadonlySet<string> = new Set<TraceKind>(["became-primary", "became-leader"]);
const STEPS_DOWN: ReadonlySet<string> = new Set<TraceKind>(["stepped-down", "deposed", "became-replica"]);

/**
 * Sorts a trace into lanes: faults, clients, each node with its LSM tree below it, separate disks, and the network.
 * Operations, flushes, compactions, stalls, faults and outages become marks with a duration. A mark without an end
 * lasts until the end of the run. Background work also ends when its machine goes down.
 *
 * @param violation the record that shows the violation
 * @param above the clients whose lanes come before the nodes; the others follow the disks
 */
export function buildLanes(
  records: readonly TraceRecord[],
  machines: Machines,
  violation?: TraceRecord,
  above = machines.clients,
): Lanes {
  const sorter = new Sorter(records, machines, above);
  const isRoutineDecision = routineDecisionsOf(records);
  for (const record of records) if (record === violation || !isRoutineDecision(record)) sorter.take(record);
  return sorter.finish(violation);
}

interface Draft {
  readonly kind: LaneKind;
  readonly host: string;
  readonly builder: LaneBuilder;
}

/** A mark that has not ended yet. */
interface Begun {
  readonly draft: Draft;
  readonly mark: number;
}

class Sorter {
  private readonly drafts: Draft[] = [];
  private readonly faults: Draft;
  private readonly network: Draft;
  private readonly own = new Map<string, Draft>();
  private readonly lsm = new Map<string, Draft>();
  private readonly disks: ReadonlySet<string>;
  private readonly laneOf: Int32Array;
  private readonly markOf: Int32Array;
  /**
   * Marks that have not ended yet, by the key that their end will have. If several share a key, the oldest ends first.
   */
  private readonly open = new Map<string, Begun[]>();
  /** The groups that each node leads. Most designs have a single group, whose events do not name it. */
  private readonly led = new Map<string, Set<unknown>>();
  /** For each row of the faults lane, the mark that occupies it, if any. */
  private readonly faultRows: (number | undefined)[] = [];
  private readonly records: readonly TraceRecord[];

  constructor(records: readonly TraceRecord[], { nodes, disks, clients }: Machines, above: readonly string[]) {
    this.records = records;
    this.disks = new Set(disks);
    this.laneOf = new Int32Array(records.length).fill(-1);
    this.markOf = new Int32Array(records.length).fill(-1);
    this.faults = this.add("faults", "");
    for (const client of above) this.own.set(client, this.add("client", client));
    for (const node of nodes) {
      this.own.set(node, this.add("node", node));
      this.lsm.set(node, this.add("lsm", node));
    }
    for (const disk of disks) this.own.set(disk, this.add("disk", disk));
    for (const client of clients) if (!above.includes(client)) this.own.set(client, this.add("client", client));
    this.network = this.add("network", "");
  }

  take(record: TraceRecord): void {
    const { kind } = record.data;
    if (kind === "fault-began") this.beginFault(record);
    else if (kind === "fault-ended") this.endFault(record);
    else if (kind === "client-invoked") this.beginOperation(record);
    else if (kind === "client-answered" || kind === "client-refused") this.endOperation(record);
    else if (kind !== "message-sent" && kind !== "message-delivered") this.takeOther(record);
  }

  finish(violation: TraceRecord | undefined): Lanes {
    const end = this.records.at(-1);
    if (end !== undefined) for (const { draft, mark } of [...this.open.values()].flat()) draft.builder.endAt(mark, end);
    if (violation !== undefined) {
      const draft = this.drafts[this.laneOf[violation.index] ?? -1];
      draft?.builder.raise(this.markOf[violation.index] ?? 0, Weight.VIOLATION);
    }
    const lanes = this.drafts.map(({ kind, host, builder }): Lane => {
      const rows = builder.closeRows();
      return { kind, host, rows, marks: builder.finish() };
    });
    return { lanes, laneOf: this.laneOf, markOf: this.markOf };
  }

  private takeOther(record: TraceRecord): void {
    const { host, data } = record;
    const span = LSM_SPANS.get(data.kind);
    if (span !== undefined) {
      this.begin(this.lsmOf(host), record, span.kind, span.row, keyOf(host, span, record));
      return;
    }
    const ending = ENDS.get(data.kind);
    if (ending !== undefined && this.end(keyOf(host, ending, record), record)) return;
    this.takeLiveness(record);
    if (SPANNED.has(data.kind)) return;
    const { kind, place, weight } = signOf(data.kind);
    const draft = place === "network" ? this.network : place === "files" ? this.filesOf(host) : this.ownOf(host);
    if (draft === undefined) return;
    const row = place === "files" && draft.kind === "lsm" ? FILES_ROW : 0;
    this.tie(record, draft, draft.builder.point(record, kind, row, weight));
  }

  /** Begins and ends the marks for outages, pauses and leadership, which are drawn behind a node's other marks. */
  private takeLiveness(record: TraceRecord): void {
    const { host, data } = record;
    const own = this.ownOf(host);
    if (own === undefined) return;
    if (FALLS.has(data.kind)) {
      this.dropWork(record);
      this.end(`paused ${host}`, record);
      this.end(`leads ${host}`, record);
      this.led.delete(host);
      this.end(`down ${host}`, record);
      this.begin(own, record, "down", 0, `down ${host}`, Weight.WRONG);
    } else if (isEvent(data, "host-started")) {
      this.end(`down ${host}`, record);
    } else if (isEvent(data, "host-paused")) {
      this.begin(own, record, "paused", 0, `paused ${host}`, Weight.NOTABLE);
    } else if (isEvent(data, "host-resumed")) {
      this.end(`paused ${host}`, record);
    } else if (RISES.has(data.kind)) {
      const led = this.led.get(host) ?? new Set();
      this.led.set(host, led.add(eventField(data, "group")));
      if (led.size > 1) return;
      this.end(`leads ${host}`, record);
      this.begin(own, record, "leads", 0, `leads ${host}`);
    } else if (STEPS_DOWN.has(data.kind) || (isEvent(data, "role-changed") && data.role !== "leader")) {
      // The node accepts writes as long as it leads any group.
      const led = this.led.get(host);
      if (led?.delete(data.group) === true && led.size === 0) this.end(`leads ${host}`, record);
    }
  }

  /** Ends the flushes, compactions and stalls of a host that goes down. */
  private dropWork(record: TraceRecord): void {
    const kinds = [...LSM_SPANS.values()].map(({ kind }) => `${kind} ${record.host} `);
    for (const key of [...this.open.keys()]) {
      if (kinds.some((kind) => key.startsWith(kind))) while (this.end(key, record));
    }
  }

  private beginFault(record: TraceRecord): void {
    const free = this.faultRows.indexOf(undefined);
    const row = Math.min(free === -1 ? this.faultRows.length : free, FAULT_ROWS - 1);
    this.faultRows[row] = this.begin(this.faults, record, "fault", row, faultKey(record), Weight.NOTABLE);
  }

  private endFault(record: TraceRecord): void {
    const key = faultKey(record);
    const now = this.open.get(key)?.[0];
    if (now === undefined) return;
    const row = this.faultRows.indexOf(now.mark);
    if (row !== -1) this.faultRows[row] = undefined;
    this.end(key, record);
  }

  private beginOperation(record: TraceRecord): void {
    const draft = this.ownOf(record.host);
    if (draft === undefined) return;
    this.begin(draft, record, isRead(eventField(record.data, "op")) ? "read" : "change", 0, operationKey(record));
  }

  private endOperation(record: TraceRecord): void {
    const key = operationKey(record);
    const now = this.open.get(key)?.[0];
    if (now === undefined) return;
    // A compare-and-set that found another value has been answered: that is no failure.
    if (isEvent(record.data, "client-refused") && record.data.code !== "mismatch") {
      now.draft.builder.raise(now.mark, Weight.WRONG);
    }
    this.end(key, record);
  }

  private begin(
    draft: Draft | undefined,
    record: TraceRecord,
    kind: GlyphKind,
    row: number,
    key: string,
    weight: number = Weight.ROUTINE,
  ): number {
    if (draft === undefined) return -1;
    const mark = draft.builder.point(record, kind, row, weight);
    this.tie(record, draft, mark);
    const begun = { draft, mark };
    const others = this.open.get(key);
    if (others === undefined) this.open.set(key, [begun]);
    else others.push(begun);
    return mark;
  }

  /** Ends the oldest open mark with this key. @returns false if there is none */
  private end(key: string, record: TraceRecord): boolean {
    const begun = this.open.get(key);
    const now = begun?.shift();
    if (now === undefined) return false;
    if (begun?.length === 0) this.open.delete(key);
    now.draft.builder.endAt(now.mark, record);
    this.tie(record, now.draft, now.mark);
    return true;
  }

  private tie(record: TraceRecord, draft: Draft, mark: number): void {
    this.laneOf[record.index] = this.drafts.indexOf(draft);
    this.markOf[record.index] = mark;
  }

  private ownOf(host: string): Draft | undefined {
    return this.own.get(host);
  }

  private lsmOf(host: string): Draft | undefined {
    return this.lsm.get(host) ?? this.own.get(host);
  }

  private filesOf(host: string): Draft | undefined {
    return this.disks.has(host) ? this.own.get(host) : this.lsmOf(host);
  }

  private add(kind: LaneKind, host: string): Draft {
    const draft: Draft = { kind, host, builder: new LaneBuilder() };
    this.drafts.push(draft);
    return draft;
  }
}

function keyOf(host: string, { kind, same }: Span, { data }: TraceRecord): string {
  return [kind, host, ...same.map((field) => data[field])].join(" ");
}

function faultKey({ data, host }: TraceRecord): string {
  return `fault ${String(eventField(data, "fault"))} ${host}`;
}

function operationKey({ host, data }: TraceRecord): string {
  return `operation ${host} ${String(eventField(data, "process"))}`;
}
