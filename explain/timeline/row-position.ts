import { partitionPoint } from "../../host/partition-point.ts";
import type { RowPosition, SequenceRow } from "./sequence.ts";

/** Returns the row of a record or of its gap. Any other record lies half a row before the next row. */
export function positionOf(rows: readonly SequenceRow[], record: number): RowPosition {
  const place = partitionPoint(rows, (row) => (row.kind === "gap" ? row.last : row.record) < record);
  const row = rows[place];
  return row !== undefined && (row.kind === "gap" ? row.first : row.record) <= record ? place : place - 0.5;
}
