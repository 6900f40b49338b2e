import { partitionPoint } from "../../host/partition-point.ts";
import type { RecordRange, RowPosition, SequenceRow } from "./sequence.ts";

/** Returns the row of a record or of its gap. Any other record lies half a row before the next row. */
export function positionOf(rows: readonly SequenceRow[], record: number): RowPosition {
  const place = partitionPoint(rows, (row) => (row.kind === "gap" ? row.last : row.record) < record);
  const row = rows[place];
  return row !== undefined && (row.kind === "gap" ? row.first : row.record) <= record ? place : place - 0.5;
}

/** Returns {@link positionOf} for each record of a range, in one pass. */
export function listPositions(rows: readonly SequenceRow[], range: RecordRange): Float64Array {
  const positions = new Float64Array(range.last - range.first + 1).fill(rows.length - 0.5);
  let record = range.first;
  rows.forEach((row, place) => {
    const first = row.kind === "gap" ? row.first : row.record;
    const last = row.kind === "gap" ? row.last : row.record;
    for (; record <= last; record++) positions[record - range.first] = record < first ? place - 0.5 : place;
  });
  return positions;
}
