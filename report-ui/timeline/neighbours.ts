import { signOf, Weight } from "../../explain/timeline/glyph.ts";
import { isRoutineMessage } from "../../explain/timeline/message-name.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { Flag } from "./timeline-model.ts";

/** The maximum number of causes, and of effects, to list. */
const MAX_LISTED = 4;

/** Returns the last records of the causal past that explain a record, beginning with the nearest. */
export function causesOf(records: readonly TraceRecord[], record: TraceRecord, flags: Uint8Array): TraceRecord[] {
  return nearest(records, record, -1, (at) => ((flags[at] ?? 0) & Flag.PAST) !== 0);
}

/** Does the same for the first records of the causal future. */
export function effectsOf(records: readonly TraceRecord[], record: TraceRecord, flags: Uint8Array): TraceRecord[] {
  return nearest(records, record, 1, (at) => ((flags[at] ?? 0) & Flag.FUTURE) !== 0);
}

function nearest(
  records: readonly TraceRecord[],
  record: TraceRecord,
  step: 1 | -1,
  isRelated: (at: number) => boolean,
): TraceRecord[] {
  const found: TraceRecord[] = [];
  for (let at = record.index + step; records[at] !== undefined && found.length < MAX_LISTED; at += step) {
    const other = records[at] as TraceRecord;
    if (isRelated(at) && explains(other, record, step === -1 ? "message-delivered" : "message-sent")) found.push(other);
  }
  return found;
}

/**
 * Returns whether `other` is at the right level of detail to explain the selected record. An election is explained by
 * the votes that the node received, and not by the file calls that made them durable. A file event is explained by such
 * calls.
 *
 * @param own which message events on the selected record's machine count: "message-sent" or "message-delivered"
 */
function explains(other: TraceRecord, { host, data }: TraceRecord, own: string): boolean {
  const { kind } = other.data;
  const isAboutFiles = signOf(data.kind).place === "files" || "file" in data || "path" in data;
  if (kind === "message-sent" || kind === "message-delivered") {
    return !isAboutFiles && kind === own && other.host === host && !isRoutineMessage(other);
  }
  const { place, weight } = signOf(kind);
  if (weight > Weight.ROUTINE) return true;
  return place === "files" || "path" in other.data ? isAboutFiles : place === "node";
}
