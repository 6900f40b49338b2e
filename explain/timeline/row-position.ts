import { partitionPoint } from "../../host/partition-point.ts";
import type { RowPosition, SequenceRow } from "./sequence.ts";

/** Returns the row of a record or of its gap. Any other record lies half a row before the next row. */
export function positionOf(rows: readonly SequenceRow[], record: number): RowPosition {
  const place = partitionPoint(rows, (row) => (row.kind === "gap" ? row.last : row.record) < record);
  const row = rows[place];
  return row !== undefined && (row.kind === "gap" ? row.first : row.record) <= record ? place : place - 0.5;
}

/** Returns {@link positionOf} for all records of a run, in one pass. */
export function listPositions(rows: readonly SequenceRow[], records: number): Float64Array {
  const positions = new Float64Array(records).fill(rows.length - 0.5);
  let record = 0;
  rows.forEach((row, place) => {
    const first = row.kind === "gap" ? row.first : row.record;
    const last = row.kind === "gap" ? row.last : row.record;
    for (; record <= last; record++) positions[record] = record < first ? place - 0.5 : place;
  });
  return positions;
}
