import type { CellScene, StoreScene } from "../../explain/picture/scene.ts";
import type { Drawing } from "./drawing.ts";
import { fitted, SMALL, widthOf, type Box, type Shape, type Unplaced } from "./shapes.ts";
import { hasEpochs } from "./words.ts";

/** The number of colours for terms in picture.css. */
const TERM_COLOURS = 6;

/** The width of the symbol for omitted entries. */
const SKIP = 7;

/** Draws an entry: its index and term, and below them what it writes. @param room the max width of the value */
export function cellChip(cell: CellScene, room: number, { keys, words, scene }: Drawing): Unplaced {
  const { index, term, state, committed, acknowledged, pairs, inFocus } = cell;
  const id = `entry ${index}`;
  const title = words.cell(cell);
  if (title === undefined) return { id, look: `chip cell ${state}`, text: state === "trimmed" ? "·" : "", width: 24 };
  const pair = pairs.find(({ key }) => keys.includes(key)) ?? pairs[0];
  const text = [index, words.shortTerm(term, hasEpochs(scene))].filter((part) => part !== "").join("·");
  const whole = pair === undefined ? "–" : words.shortPair(pair);
  // If the picture follows only one key, omit the key to make room for a long value.
  const isValueOnly = inFocus && keys.length === 1 && widthOf(whole, SMALL) > room;
  const change = fitted(isValueOnly ? words.value(pair?.value) : whole, room, SMALL) + (pairs.length > 1 ? "…" : "");
  const line = change + (acknowledged === true ? "✓" : "");
  const looks = [
    state,
    committed ? "committed" : "uncommitted",
    term !== undefined && `in-term term-${term % TERM_COLOURS}`,
    pair === undefined && "empty",
    acknowledged !== undefined && (acknowledged ? "acknowledged" : "unacknowledged"),
    (state === "lost" || state === "stranded") && pair !== undefined && acknowledged !== false && "harmed",
    inFocus && "focus",
  ];
  const width = Math.max(24, widthOf(text, SMALL) + 8, widthOf(line, SMALL) + 8);
  return { id, look: `chip cell ${looks.filter(Boolean).join(" ")}`, text, lines: [{ text: line }], title, width };
}

/** Returns the badges for the corners of an entry that has already been positioned. */
export function badgesOf({ acknowledged, replaces }: CellScene, { id, x, y, width, height }: Shape): Shape[] {
  const corner = { x: x + width - 9, width: 11, height: 11 };
  return [
    ...(replaces ? [{ id: `lost ${id}`, look: "chip badge replaces", text: "✕", ...corner, y: y - 5 }] : []),
    ...(acknowledged === false
      ? [{ id: `open ${id}`, look: "chip badge open", text: "?", ...corner, y: y + height - 7 }]
      : []),
  ];
}

/** Draws a log. Each index has the same place and width on all nodes, so that a missing entry is a gap in a column. */
export function logRow({ group, log = [] }: StoreScene, box: Box, drawing: Drawing): Shape[] {
  const logs = drawing.scene.nodes.flatMap(({ stores }) =>
    stores.flatMap((store) => (store.group === group && store.log ? [store.log] : [])),
  );
  const chipOf = (cell: CellScene): Unplaced =>
    cellChip(cell, Math.min(cell.inFocus ? 86 : 68, box.width - 16), drawing);
  const columns: { readonly cell: CellScene; readonly width: number }[] = [];
  let used = 0;
  for (const [place, cell] of log.entries()) {
    const width = Math.max(...logs.map((other) => chipOf(other[place] ?? cell).width));
    const indexes = [cell, ...columns.map((column) => column.cell)].map(({ index }) => index);
    const skips = indexes.filter((index) => !indexes.includes(index - 1)).length - 1;
    // Stop at the first entry that does not fit, so that a narrower but less important entry cannot take its place.
    if (used + width + SKIP * skips > box.width) break;
    columns.push({ cell, width });
    used += width + 3;
  }
  columns.sort((one, other) => one.cell.index - other.cell.index);
  const suffix = group === undefined ? "" : ` of ${group}`;
  const { y, height } = box;
  let { x } = box;
  return columns.flatMap(({ cell, width }, place): Shape[] => {
    const chip = chipOf(cell);
    const id = chip.id + suffix;
    const skips = place > 0 && columns[place - 1]?.cell.index !== cell.index - 1;
    const skip = { id: `skip ${id}`, look: "label skip", text: "⋮", x: x - 1, y, width: SKIP - 1, height };
    const shape = { ...chip, id, x: x + (skips ? SKIP : 0), y, width, height };
    x = shape.x + width + 3;
    return [...(skips ? [skip] : []), shape, ...badgesOf(cell, shape)];
  });
}
