import type { PlannedFault } from "../../runs/faults/fault.ts";
import { toPixel, type View } from "../timeline/view.ts";

/** A planned fault in the plan's lane. Pixels are counted from the left edge of the window. */
export interface Bar {
  /** Its place in the plan. */
  readonly place: number;
  readonly fault: PlannedFault;
  readonly name: string;
  /** True time. */
  readonly from: number;
  readonly to: number;
  readonly start: number;
  readonly length: number;
  readonly row: number;
  /** Whether there is room for the name inside the bar. */
  readonly isWide: boolean;
  /** Whether there is room for the name at all. */
  readonly isNamed: boolean;
}

export interface BarSettings {
  readonly view: View;
  /** Converts a time to a position on the current scale. */
  readonly placeOf: (time: number) => number;
  readonly name: (fault: PlannedFault) => string;
  /** Returns when a fault begins and ends. */
  readonly span: (fault: PlannedFault) => readonly [from: number, to: number];
  /** Whether a fault never struck, so that it would only take up space. */
  readonly isIdle: (fault: PlannedFault) => boolean;
}

/** The minimum length of a bar, and the approximate width of a letter. */
const MIN_WIDTH = 6;
const LETTER = 6.6;
const WIDE_LETTER = 12.5;
const GAP = 14;

/** With more rows than this, rows are shared more tightly, and some names are left out. */
const MAX_ROWS = 4;

/** Arranges faults in rows, so that neither their bars nor the names that are shown overlap. */
export function placeBars(
  faults: readonly PlannedFault[],
  { view, placeOf, name, span, isIdle }: BarSettings,
): { readonly bars: readonly Bar[]; readonly rows: number; readonly outside: number; readonly idle: number } {
  const bars = faults.map((fault, place) => {
    const [from, to] = span(fault);
    const [start, end] = [toPixel(view, placeOf(from)), toPixel(view, placeOf(to))];
    const shownFrom = Math.max(0, start);
    const length = Math.max(MIN_WIDTH, Math.min(end, view.width) - shownFrom);
    const label = name(fault);
    const room = widthOf(label) + GAP;
    const isWide = room <= length;
    const isShown = end >= 0 && start <= view.width && !isIdle(fault);
    return { place, fault, name: label, from, to, start: shownFrom, length, isWide, isShown, room };
  });
  const shown = bars.filter(({ isShown }) => isShown).sort((one, other) => one.start - other.start);
  const wholeLength = ({ length, isWide, room }: (typeof shown)[number]): number => length + (isWide ? 2 : room);
  const named = rowsFor(shown, wholeLength);
  const rows = Math.max(0, ...named) < MAX_ROWS ? named : rowsFor(shown, ({ length }) => length + 2);
  const placed = shown.map(({ isShown: _isShown, room: _room, ...bar }, at): Bar => {
    const row = rows[at] as number;
    const next = shown.find((_other, after) => after > at && rows[after] === row);
    const isNamed = next === undefined || bar.start + wholeLength(shown[at] as (typeof shown)[number]) <= next.start;
    return { ...bar, row, isNamed };
  });
  const idle = faults.filter(isIdle).length;
  return { bars: placed, rows: Math.max(-1, ...rows) + 1, outside: faults.length - placed.length - idle, idle };
}

/** Puts each bar into the first row that is free. @param bars in order of their start */
function rowsFor<Placed extends { readonly start: number }>(
  bars: readonly Placed[],
  lengthOf: (bar: Placed) => number,
): number[] {
  const free: number[] = [];
  return bars.map((bar) => {
    const known = free.findIndex((x) => x <= bar.start);
    const row = known === -1 ? free.length : known;
    free[row] = bar.start + lengthOf(bar);
    return row;
  });
}

function widthOf(text: string): number {
  let width = 0;
  for (const letter of text) width += /\p{Script=Han}/u.test(letter) ? WIDE_LETTER : LETTER;
  return width;
}
