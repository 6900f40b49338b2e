import type { Exhibit, Statement } from "../../host/host.ts";
import type { TraceRecord, TraceSink } from "../../sim/trace.ts";

/** Passes a trace on, and shows each record to an observer. */
export class TraceWatch implements TraceSink {
  private readonly sink: TraceSink;
  private readonly observe: (record: TraceRecord) => void;

  constructor(sink: TraceSink, observe: (record: TraceRecord) => void) {
    this.sink = sink;
    this.observe = observe;
  }

  get world(): boolean {
    return this.sink.world;
  }

  get observer(): TraceSink["observer"] {
    return this.sink.observer;
  }

  record(record: TraceRecord): void {
    this.sink.record(record);
    this.observe(record);
  }

  eventStarted(event: number, cause: number, host: string): void {
    this.sink.eventStarted(event, cause, host);
  }

  linked(event: number, cause: number): void {
    this.sink.linked(event, cause);
  }

  witness(host: string, statement: Statement, root?: string, group?: number): void {
    this.sink.witness?.(host, statement, root, group);
  }

  show(host: string, exhibit: Exhibit): void {
    this.sink.show?.(host, exhibit);
  }
}
