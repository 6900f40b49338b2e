import { isEvent, asDeclared, eventField, type EventField, type EventOf } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { NodeState } from "../../topologies/definition/topology.ts";
import { FileHistory } from "./file-history.ts";
import { Histories, History, Unread } from "../facts/history.ts";
import { linkName } from "../facts/state-samples.ts";
import { isRunning, powerAfter, type Power } from "../facts/outages.ts";
import type { RunFacts } from "../facts/run-facts.ts";
import type { OperationScene, RefusalScene } from "./scene.ts";
import { isWrite, WriteIndex } from "./write-index.ts";
import { isRead } from "../contents/shown-operations.ts";

/** What a picture needs of a recorded run. */
export type PicturedRun = Pick<
  RunFacts,
  "records" | "machines" | "states" | "stateSamples" | "hasUnrelatedLogs" | "isLeaderless"
>;

/** A flush or compaction of one database. */
export interface Job {
  readonly level: number;
  readonly inputs: readonly number[];
}

/** Indexes the trace of a run by machine, file and operation, so that the state at any moment can be looked up. */
export class RunIndex {
  readonly run: PicturedRun;
  /** The power state of each machine. */
  readonly power = new Histories<Power>();
  readonly faults = new Histories<readonly string[]>();
  readonly states = new Histories<NodeState | undefined>();
  readonly files = new Map<string, FileHistory>();
  /** The path of the table that a node opened, or failed to open, for the read that it is serving. */
  readonly reading = new Histories<string | undefined>();
  /** The holder of a lock, by path. */
  readonly locks = new Histories<string | undefined>();
  /** The running compaction of each database, by {@link storeName}. */
  readonly compactions = new Histories<Job | undefined>();
  /** The tables that flushes wrote, each identified by {@link storeName} and the table's number. */
  readonly flushes = new Set<string>();
  /** A node's latest refusal of a client's request, by {@link linkName} of node and client. */
  readonly refusals = new Histories<RefusalScene>();
  readonly writes = new WriteIndex();
  /** All operations in order of invocation. An operation is updated in place when its outcome is recorded. */
  readonly operations: OperationScene[] = [];
  /** The operations that have ended, in the order in which they ended. */
  readonly ended: OperationScene[] = [];
  private readonly waiting = new Map<string, OperationScene>();
  private readonly unread = new Unread();

  constructor(run: PicturedRun) {
    this.run = run;
  }

  /** Indexes what the run has recorded since the last call. */
  extend(): void {
    const { records, states } = this.run;
    for (const { host, rank, state } of this.unread.of(states)) this.states.of(host).set(this.startOfStep(rank), state);
    for (const record of this.unread.of(records)) {
      if (isEvent(record.data, "message-sent")) this.takeRefusal(record);
      if (record.data.kind.startsWith("message-")) continue;
      this.takeMachine(record);
      this.takeEngine(record);
      this.takeOperation(record);
    }
  }

  /** Returns the first record of the step that a record belongs to. A step changes a machine all at once. */
  startOfStep(rank: number): number {
    const { records } = this.run;
    let first = rank;
    while (first > 0 && records[first - 1]?.event === records[rank]?.event) first--;
    return first;
  }

  private takeRefusal({ host, index, data }: TraceRecord): void {
    const { outcome, to: client, detail } = data as EventOf<"message-sent">;
    if (outcome !== "refused" || !this.run.machines.clients.includes(client)) return;
    this.refusals.of(linkName(host, client)).set(index, { client, code: detail ?? "" });
  }

  private takeMachine(record: TraceRecord): void {
    const { host, index, data } = record;
    const power = powerAfter(record);
    if (power !== undefined) {
      this.power.of(host).set(this.startOfStep(index), power);
      if (!isRunning(power)) this.endReading(host, index);
    }
    if (isEvent(data, "fault-began", "fault-ended")) {
      const faults = [...(this.faults.of(host).at(index) ?? [])];
      const program = eventField(data, "program");
      const fault = typeof program === "string" ? `${data.fault} ${program}` : data.fault;
      if (isEvent(data, "fault-began")) faults.push(fault);
      else if (faults.includes(fault)) faults.splice(faults.indexOf(fault), 1);
      this.faults.of(host).set(this.startOfStep(index), faults);
    }
    if (isEvent(data, "lock-taken", "lock-released", "lock-lost")) {
      this.locks.of(String(eventField(data, "path"))).set(index, isEvent(data, "lock-taken") ? host : undefined);
    }
    let files = this.files.get(host);
    if (files === undefined) this.files.set(host, (files = new FileHistory()));
    files.take(record);
  }

  private takeEngine({ host, index, data: traced }: TraceRecord): void {
    const data = asDeclared(traced);
    const store = storeName(host, data.group);
    switch (data.kind) {
      case "flush-started":
        return void this.flushes.add(`${store} ${String(data.file)}`);
      case "compaction-started": {
        const inputs = String(eventField(data, "inputs")).split(",").map(Number);
        return this.compactions.of(store).set(index, { level: Number(eventField(data, "outputLevel")), inputs });
      }
      case "compaction-finished":
      case "recovery-started":
        return this.compactions.of(store).set(index, undefined);
      case "table-opened":
      case "table-missing":
        // Only replicas are tracked, because a primary also opens tables for flushes and compactions.
        if (this.states.get(host)?.at(index)?.role !== "replica") return;
        return this.reading.of(host).set(index, `${String(data.database)}/${data.file}`);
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

  private takeOperation({ host, index, data }: TraceRecord): void {
    if (!data.kind.startsWith("client-")) return;
    const text = (field: EventField): string | undefined =>
      data[field] === undefined ? undefined : String(data[field]);
    const caller = `${host} ${text("process")}`;
    if (isEvent(data, "client-invoked")) {
      const [op = "", key = "", value] = [text("op"), text("key"), text("value")];
      const open = { outcome: "waiting", code: undefined, node: undefined, answered: undefined } as const;
      const operation = { host, op, call: text("call"), key, value, reads: isRead(op), invoked: index, ...open };
      this.waiting.set(caller, operation);
      this.operations.push(operation);
      this.writes.begin(operation);
      return;
    }
    const begun = this.waiting.get(caller);
    if (begun === undefined || !isEvent(data, "client-answered", "client-refused")) return;
    // A read that has failed stays in the picture until its client has heard of it.
    if (data.node !== undefined) this.endReading(data.node, index + 0.5);
    const isOk = isEvent(data, "client-answered");
    const end: Partial<OperationScene> = {
      value: isOk && !isWrite(begun) ? text("value") : begun.value,
      outcome: isOk ? "ok" : data.outcome === "failed" ? "failed" : "unknown",
      code: text("code"),
      node: text("node"),
      answered: index,
    };
    this.ended.push(Object.assign(begun, end));
    this.writes.end(begun);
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

const indexes = new WeakMap<PicturedRun, RunIndex>();

/** Returns the index of a run, which all its films share. */
export function indexOf(run: PicturedRun): RunIndex {
  const index = indexes.get(run) ?? new RunIndex(run);
  indexes.set(run, index);
  index.extend();
  return index;
}

export function storeName(host: string, group: unknown): string {
  return `${typeof group === "number" ? group : ""} ${host}`;
}
