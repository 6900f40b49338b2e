import { COLUMN_IDS, type ColumnId } from "../../report/comparison/columns.ts";
import { cellValue, type ComparedMode } from "../../report/comparison/compare.ts";

/** The sort order of rows: as in the catalogue, by consistency, by the kinds of faults faced, or by a column. */
export type SortKey = "mode" | "consistency" | "exposure" | ColumnId;

export interface Sorting {
  readonly by: SortKey;
  readonly descending: boolean;
}

const KEYS: ReadonlySet<string> = new Set(["mode", "consistency", "exposure", ...COLUMN_IDS]);

/** Reads the sort order from an address: "write-p50", or "-write-p50" for a descending one. */
export function readSorting(text = "mode"): Sorting {
  const by = text.replace(/^-/, "");
  return KEYS.has(by) ? { by: by as SortKey, descending: text !== by } : { by: "mode", descending: false };
}

/** Returns the sort order for an address; undefined for the order of the catalogue. */
export function formatSorting({ by, descending }: Sorting): string | undefined {
  if (descending) return `-${by}`;
  return by === "mode" ? undefined : by;
}

/** Sorts rows. Rows without a value come last in both directions, and equal rows keep their order. */
export function sortModes(modes: readonly ComparedMode[], { by, descending }: Sorting): ComparedMode[] {
  if (by === "mode") return descending ? [...modes].reverse() : [...modes];
  const valued = modes.map((mode) => ({ mode, value: valueOf(mode, by) }));
  return valued
    .sort((a, b) => {
      if (a.value === undefined || b.value === undefined)
        return Number(a.value === undefined) - Number(b.value === undefined);
      return descending ? b.value - a.value : a.value - b.value;
    })
    .map(({ mode }) => mode);
}

function valueOf(mode: ComparedMode, by: Exclude<SortKey, "mode">): number | undefined {
  switch (by) {
    case "consistency":
      return mode.consistency.held ? 0 : mode.consistency.broken?.share;
    case "exposure":
      return mode.exposure.faced.length;
    default:
      return cellValue(mode, by);
  }
}
