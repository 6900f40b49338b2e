import type { Exhibit, Statement } from "../host/host.ts";
import type { TraceEvent } from "../host/trace.ts";
import type { Duration } from "../host/time.ts";
import type { DataObserver } from "./data-observer.ts";

/** A trace event with its context. */
export interface TraceRecord {
  /** The position in the trace, counted from 0. */
  readonly index: number;
  /** The true time in nanoseconds since the start of the run, independent of every machine's clock. */
  readonly time: Duration;
  /** The name of the host that reported the event, or "" for the world. */
  readonly host: string;
  readonly incarnation: number;
  /** The number of the kernel event during which it happened. */
  readonly event: number;
  readonly data: TraceEvent;
}

/** Receives the trace of a run. Without a sink, nothing is kept. */
export interface TraceSink {
  /** Whether to include events of devices and the world, and not only those of nodes. */
  readonly world: boolean;
  readonly observer?: DataObserver | undefined;
  record(record: TraceRecord): void;
  /**
   * Called at the start of each event if {@link world} is true. `cause` is the event that scheduled it; 0 means the
   * start of the run.
   */
  eventStarted(event: number, cause: number, host: string): void;
  /**
   * Records that the current event also depends on an earlier one, because both used the same object. Called if
   * {@link world} is true.
   */
  linked(event: number, cause: number): void;
  /** Takes something that a picture of the run shows. Called if {@link world} is true. */
  show?(host: string, exhibit: Exhibit): void;
  /** Takes what a node says or hears: see `Host.witness`. */
  witness?(host: string, statement: Statement, root?: string, group?: number): void;
}

/** Keeps the whole trace with the causes of each event, for timelines and explanations. */
export class RetainedTrace implements TraceSink {
  readonly world = true;
  readonly records: TraceRecord[] = [];
  private readonly causes: number[] = [0];
  private readonly hosts: string[] = [""];
  private readonly links = new Map<number, number[]>();

  record(record: TraceRecord): void {
    this.records.push(kept(record));
  }

  eventStarted(event: number, cause: number, host: string): void {
    this.causes[event] = cause;
    this.hosts[event] = host;
  }

  linked(event: number, cause: number): void {
    const known = this.links.get(event);
    if (known === undefined) this.links.set(event, [cause]);
    else if (!known.includes(cause)) known.push(cause);
  }

  /** Returns the host of an event, or "" for the world. */
  hostOf(event: number): string {
    return this.hosts[event] ?? "";
  }

  /** Returns the events that an event depends on directly, starting with the one that scheduled it. */
  causesOf(event: number): readonly number[] {
    const scheduledBy = this.causes[event];
    const also = this.links.get(event) ?? [];
    return scheduledBy === undefined || scheduledBy === 0 ? also : [scheduledBy, ...also];
  }

  /** Returns all events that an event depends on, directly or indirectly, including itself. */
  causalPast(event: number): ReadonlySet<number> {
    const past = new Set<number>([event]);
    const open = [event];
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      for (const cause of this.causesOf(next)) {
        if (past.has(cause)) continue;
        past.add(cause);
        open.push(cause);
      }
    }
    return past;
  }
}

/** Keeps only some kinds of events reported by nodes, which is enough for a checker and costs little. */
export class ObservedTrace implements TraceSink {
  readonly world = false;
  readonly records: TraceRecord[] = [];
  private readonly kinds: ReadonlySet<string>;

  constructor(kinds: Iterable<string>) {
    this.kinds = new Set(kinds);
  }

  record(record: TraceRecord): void {
    if (this.kinds.has(record.data.kind)) this.records.push(kept(record));
  }

  eventStarted(): void {}

  linked(): void {}
}

/** Returns a record with a copy of the event, because a node may reuse its object. */
function kept(record: TraceRecord): TraceRecord {
  return { ...record, data: { ...record.data } };
}
