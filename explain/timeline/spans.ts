import type { EventField, TraceKind } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { isCrash } from "../facts/outages.ts";

/** Something that lasts from one record to another. */
export interface Span {
  readonly kind: "operation" | "fault" | "flush" | "compaction" | "stall";
  readonly begin: TraceRecord;
  /** Undefined if it lasts until the end of the run. */
  end: TraceRecord | undefined;
}

interface SpanRule {
  readonly kind: Span["kind"];
  readonly begins: TraceKind;
  readonly ends: readonly TraceKind[];
  /** The fields that the beginning and the end have in common. */
  readonly same: readonly EventField[];
}

const RULES: readonly SpanRule[] = [
  { kind: "operation", begins: "client-invoked", ends: ["client-answered", "client-refused"], same: ["process"] },
  { kind: "fault", begins: "fault-began", ends: ["fault-ended"], same: ["fault", "program"] },
  { kind: "flush", begins: "flush-started", ends: ["flush-finished"], same: ["group", "database", "file"] },
  {
    kind: "compaction",
    begins: "compaction-started",
    ends: ["compaction-finished"],
    same: ["group", "database", "inputs"],
  },
  { kind: "stall", begins: "write-stall", ends: ["write-resumed"], same: ["group", "database", "reason"] },
];

/** Whether a span is one of a database, which also ends when its machine goes down. */
export function isOfDatabase(kind: string): boolean {
  return kind === "flush" || kind === "compaction" || kind === "stall";
}

/** Returns the spans of a run in the order of their beginnings. Of several equal ones, the oldest ends first. */
export function findSpans(records: readonly TraceRecord[]): Span[] {
  const spans: Span[] = [];
  let open: Span[] = [];
  for (const record of records) {
    const { host, data } = record;
    const rule = RULES.find(({ begins, ends }) => begins === data.kind || ends.includes(data.kind as TraceKind));
    if (isCrash(record)) {
      for (const span of open) if (span.begin.host === host && isOfDatabase(span.kind)) span.end = record;
    } else if (rule === undefined) continue;
    else if (rule.begins === data.kind) {
      const span: Span = { kind: rule.kind, begin: record, end: undefined };
      spans.push(span);
      open.push(span);
    } else {
      const ended = open.find(
        ({ kind, begin }) =>
          kind === rule.kind && begin.host === host && rule.same.every((field) => begin.data[field] === data[field]),
      );
      if (ended !== undefined) ended.end = record;
    }
    open = open.filter(({ end }) => end === undefined);
  }
  return spans;
}
