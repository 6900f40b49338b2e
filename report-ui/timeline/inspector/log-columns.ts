import type { CellScene } from "../../../explain/picture/scene.ts";

/** One index of the logs of a group. It has the same place and width in the row of each node. */
export interface LogColumn {
  readonly index: number;
  /** In pixels. */
  readonly width: number;
  /** Whether indexes are left out between the previous column and this one. */
  readonly skips: boolean;
}

const CHARACTER_WIDTH = 6.6;
const PADDING = 11;
const MAX_WIDTH = 104;
/** The width of the sign for indexes that are left out; see inspector.css. */
const SKIP_WIDTH = 12;

/** Whether a log has, or has lost, an entry at the cell's index. */
export function isEntry({ state }: CellScene): boolean {
  return state !== "absent" && state !== "trimmed";
}

/**
 * Chooses as many indexes as fit into `room` pixels, and returns them in ascending order.
 *
 * @param logs the cells of each node, which have the same indexes with the most important one first
 */
export function fitLogColumns(
  logs: readonly (readonly CellScene[])[],
  labelOf: (cell: CellScene) => string,
  room: number,
): LogColumn[] {
  let fitting: LogColumn[] = [];
  for (const [place, { index }] of (logs[0] ?? []).entries()) {
    if (!logs.some((log) => isEntry(log[place] as CellScene))) continue;
    const characters = Math.max(...logs.map((log) => labelOf(log[place] as CellScene).length));
    const width = Math.min(MAX_WIDTH, Math.ceil(characters * CHARACTER_WIDTH + PADDING));
    const columns = [...fitting, { index, width }]
      .sort((one, other) => one.index - other.index)
      .map((column, at, all) => ({ ...column, skips: at > 0 && all[at - 1]?.index !== column.index - 1 }));
    if (columns.reduce((sum, column) => sum + column.width + (column.skips ? SKIP_WIDTH : 0), 0) > room) break;
    fitting = columns;
  }
  return fitting;
}

/** Writes ascending indexes with a dash for each unbroken range: "1–4, 9". */
export function formatIndexes(indexes: readonly number[]): string {
  const firsts = indexes.filter((index) => !indexes.includes(index - 1));
  const lasts = indexes.filter((index) => !indexes.includes(index + 1));
  return firsts.map((first, place) => (first === lasts[place] ? first : `${first}–${lasts[place]}`)).join(", ");
}
