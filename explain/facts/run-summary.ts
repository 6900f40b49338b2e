import { longestOutageOf } from "../../checkers/availability.ts";
import { staleReads } from "../../checkers/staleness.ts";
import { traceOfAnswer } from "../../runs/judge/operation-trace.ts";
import { registerHistory } from "../../runs/judge/consistency/registers.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { TraceRecord } from "../../sim/trace.ts";

/** What clients noticed of a run, whether or not it broke a promise. */
export interface RunSummary {
  /** The longest time in which no write succeeded although clients tried. */
  readonly outage: { readonly from: number; readonly to: number } | undefined;
  /** The stalest read: how long ago its value had been overwritten, and the index of the answer's trace record. */
  readonly oldest: { readonly age: number; readonly answer: number | undefined } | undefined;
}

/** Measures what a reader may want to know of a run even if it breaks no promise. */
export function summarise(operations: readonly RecordedOperation[], records: readonly TraceRecord[]): RunSummary {
  const writes = operations.filter(({ by, readOnly }) => by === "client" && !readOnly);
  const [oldest] = staleReads(registerHistory(operations), 0).toSorted((one, other) => other.age - one.age);
  const read = operations[oldest?.read.index ?? -1];
  return {
    outage: longestOutageOf(writes),
    oldest: oldest && read && { age: oldest.age, answer: traceOfAnswer(read, records)?.index },
  };
}
