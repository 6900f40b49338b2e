import { longestOutageOf } from "../../checkers/availability.ts";
import { staleReads } from "../../checkers/staleness.ts";
import { traceOfAnswer } from "../../runs/judge/operation-trace.ts";
import { registerHistory } from "../../runs/judge/registers.ts";
import type { RecordedOperation } from "../../runs/operation-log.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { RunSummary } from "./run-outcome.ts";

/** Measures what a reader may want to know of a run even if it breaks no promise. */
export function summarise(operations: readonly RecordedOperation[], records: readonly TraceRecord[]): RunSummary {
  const writes = operations.filter(({ by, readOnly }) => by === "client" && !readOnly);
  const stale = staleReads(registerHistory(operations), 0);
  const oldest = [...stale].sort((one, other) => other.age - one.age)[0];
  const read = oldest === undefined ? undefined : operations[oldest.read.index];
  return {
    outage: longestOutageOf(writes),
    oldest:
      read === undefined || oldest === undefined
        ? undefined
        : { age: oldest.age, answer: traceOfAnswer(read, records)?.index },
  };
}
