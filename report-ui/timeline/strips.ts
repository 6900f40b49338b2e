import { GLYPH_CODE } from "../../explain/timeline/glyph.ts";
import type { Lane } from "../../explain/timeline/lanes.ts";
import type { Arrows } from "../../explain/timeline/arrows.ts";
import { MarkTree } from "./mark-tree.ts";
import type { ScaleKind } from "./scales.ts";

/** The foreground marks or the background marks of one row of a lane. */
export interface Strip {
  readonly row: number;
  /** Whether these are background marks, over which others are drawn. */
  readonly behind: boolean;
  /** Indexes into the lane's marks, ordered by start. The tree's mark `i` is the lane's mark `marks[i]`. */
  readonly marks: Uint32Array;
  readonly trees: Readonly<Record<ScaleKind, MarkTree>>;
}

/** Lasting states. They are drawn behind the events that happen during them. */
const BEHIND: ReadonlySet<number> = new Set([GLYPH_CODE.leads, GLYPH_CODE.down, GLYPH_CODE.paused, GLYPH_CODE.stall]);

/** Splits a lane's marks into strips, background first, and builds their levels of detail for both scales. */
export function stripsOf({ rows, marks }: Lane): Strip[] {
  const strips: Strip[] = [];
  for (const behind of [true, false]) {
    for (let row = 0; row < rows; row++) {
      const members: number[] = [];
      for (let mark = 0; mark < marks.count; mark++) {
        if (marks.row[mark] === row && BEHIND.has(marks.kind[mark] as number) === behind) members.push(mark);
      }
      if (members.length === 0) continue;
      const weight = members.map((mark) => marks.weight[mark] as number);
      const tree = (start: Float64Array, end: Float64Array): MarkTree =>
        new MarkTree({
          count: members.length,
          start: members.map((mark) => start[mark] as number),
          end: members.map((mark) => end[mark] as number),
          weight,
        });
      strips.push({
        row,
        behind,
        marks: Uint32Array.from(members),
        trees: { time: tree(marks.start, marks.end), rank: tree(marks.startRank, marks.endRank) },
      });
    }
  }
  return strips;
}

/** Builds the levels of detail of messages for both scales. */
export function arrowTrees({ count, start, end, startRank, endRank, fate }: Arrows): Record<ScaleKind, MarkTree> {
  return {
    time: new MarkTree({ count, start, end, weight: fate }),
    rank: new MarkTree({ count, start: startRank, end: endRank, weight: fate }),
  };
}
