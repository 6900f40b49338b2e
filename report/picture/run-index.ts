import type { TraceRecord } from "../../sim/trace.ts";
import type { NodeState } from "../../topologies/topology.ts";
import { buildArrows, type Arrows } from "../timeline/arrows.ts";
import { FileHistory } from "../timeline/file-history.ts";
import { isRead } from "../timeline/glyph.ts";
import type { Machines } from "../timeline/lanes.ts";
import type { StateChange } from "../timeline/moments.ts";
import { Histories, History } from "./history.ts";
import type { Insides } from "./insides.ts";
import type { OperationScene, Power } from "./scene.ts";

/** What a picture needs of a recorded run. */
export interface RecordedRun {
  readonly records: readonly TraceRecord[];
  readonly machines: Machines;
  readonly states: readonly StateChange[];
  readonly insides: Insides;
}

const POWER: ReadonlyMap<string, Power> = new Map([
  ["host-started", "on"],
  ["host-resumed", "on"],
  ["host-paused", "paused"],
  ["host-killed", "killed"],
  ["host-lost-power", "off"],
  ["host-crashed", "crashed"],
  ["disk-server-crashed", "off"],
  ["disk-server-restarted", "on"],
]);

/** A flush or compaction of one database. */
export interface Job {
  readonly level: number;
  readonly inputs: readonly number[];
}

/** The trace of a run, sorted by what it is about. */
export class RunIndex {
  readonly run: RecordedRun;
  /** By machine. */
  readonly power = new Histories<Power>();
  readonly faults = new Histories<readonly string[]>();
  readonly states = new Histories<NodeState | undefined>();
  readonly files = new Map<string, FileHistory>();
  /** The path of the table that a node opened, or failed to open, for the read that it is serving. */
  readonly reading = new Histories<string | undefined>();
  /** The holder of a lock, by path. */
  readonly locks = new Histories<string | undefined>();
  /** By {@link storeName}. */
  readonly compactions = new Histories<Job | undefined>();
  /** The tables that flushes wrote: {@link storeName} and number. */
  readonly flushes = new Set<string>();
  /** In order of invocation, each with its end. */
  readonly operations: OperationScene[] = [];
  readonly arrows: Arrows;

  constructor(run: RecordedRun) {
    this.run = run;
    const { records, states } = run;
    this.arrows = buildArrows(records);
    for (const { host, rank, state } of states) this.states.of(host).set(this.startOfStep(rank), state);
    const waiting = new Map<string, number>();
    for (const record of records) {
      if (record.data.kind.startsWith("message-")) continue;
      this.takeMachine(record);
      this.takeEngine(record);
      this.takeOperation(record, waiting);
    }
  }

  /** Returns the first record of the step that a record belongs to. A step changes a machine all at once. */
  startOfStep(rank: number): number {
    const { records } = this.run;
    let first = rank;
    while (first > 0 && records[first - 1]?.event === records[rank]?.event) first--;
    return first;
  }

  private takeMachine(record: TraceRecord): void {
    const { host, index, data } = record;
    const power = POWER.get(data.kind);
    if (power !== undefined) {
      this.power.of(host).set(this.startOfStep(index), power);
      if (!isRunning(power)) this.endReading(host, index);
    }
    if (data.kind === "fault-began" || data.kind === "fault-ended") {
      const faults = [...(this.faults.of(host).at(index) ?? [])];
      const fault = String(data["fault"]);
      if (data.kind === "fault-began") faults.push(fault);
      else if (faults.includes(fault)) faults.splice(faults.indexOf(fault), 1);
      this.faults.of(host).set(index, faults);
    }
    if (data.kind.startsWith("lock-")) {
      this.locks.of(String(data["path"])).set(index, data.kind === "lock-taken" ? host : undefined);
    }
    let files = this.files.get(host);
    if (files === undefined) this.files.set(host, (files = new FileHistory()));
    files.take(record);
  }

  private takeEngine({ host, index, data }: TraceRecord): void {
    const store = storeName(host, data["group"]);
    switch (data.kind) {
      case "flush-started":
        return void this.flushes.add(`${store} ${String(data["file"])}`);
      case "compaction-started": {
        const inputs = String(data["inputs"]).split(",").map(Number);
        return this.compactions.of(store).set(index, { level: Number(data["outputLevel"]), inputs });
      }
      case "compaction-finished":
      case "recovery-started":
        return this.compactions.of(store).set(index, undefined);
      case "table-opened":
      case "table-missing":
        // A primary opens tables for its flushes and compactions, too.
        if (this.states.get(host)?.at(index)?.role !== "replica") return;
        return this.reading.of(host).set(index, `${String(data["database"])}/${String(data["file"])}`);
      case "get-began":
      case "get-served":
        return this.endReading(host, index);
      default:
    }
  }

  private endReading(host: string, moment: number): void {
    const reading = this.reading.of(host);
    if (reading.values.at(-1) !== undefined) reading.set(moment, undefined);
  }

  private takeOperation({ host, index, data }: TraceRecord, waiting: Map<string, number>): void {
    if (!data.kind.startsWith("client-")) return;
    const text = (field: string): string | undefined => (data[field] === undefined ? undefined : String(data[field]));
    const caller = `${host} ${text("process")}`;
    if (data.kind === "client-invoked") {
      const [op = "", key = "", value] = [text("op"), text("key"), text("value")];
      waiting.set(caller, this.operations.length);
      const open = { outcome: "waiting", code: undefined, node: undefined, answered: undefined } as const;
      this.operations.push({ host, op, key, value, reads: isRead(op), invoked: index, ...open });
      return;
    }
    const place = waiting.get(caller) ?? -1;
    const begun = this.operations[place];
    if (begun === undefined || (data.kind !== "client-answered" && data.kind !== "client-refused")) return;
    // A read that has failed stays in the picture until its client has heard of it.
    if (data["node"] !== undefined) this.endReading(String(data["node"]), index + 0.5);
    const isOk = data.kind === "client-answered";
    this.operations[place] = {
      ...begun,
      value: isOk ? text("value") : begun.value,
      outcome: isOk ? "ok" : data["outcome"] === "failed" ? "failed" : "unknown",
      code: text("code"),
      node: text("node"),
      answered: index,
    };
  }

  /** Returns the last moment before another at which a machine went down; -1 if it never did. */
  fallBefore(host: string, moment: number): number {
    const history = this.power.get(host) ?? new History<Power>();
    const place = history.values.findLastIndex(
      (power, at) => !isRunning(power) && (history.moments[at] ?? 0) <= moment,
    );
    return history.moments[place] ?? -1;
  }
}

const indexes = new WeakMap<RecordedRun, RunIndex>();

/** Returns the index of a run, which all its films share. */
export function indexOf(run: RecordedRun): RunIndex {
  const index = indexes.get(run) ?? new RunIndex(run);
  indexes.set(run, index);
  return index;
}

/** Whether a node's memory is intact. */
export function isRunning(power: Power): boolean {
  return power === "on" || power === "paused";
}

export function storeName(host: string, group: unknown): string {
  return `${typeof group === "number" ? group : ""} ${host}`;
}
