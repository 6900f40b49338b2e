/** Which rows of the table of hazards the page and the terminal show, and in which order. */

import type { Version } from "../scenarios/suites/comparison-suite.ts";
import type { HazardRow, HazardTable } from "./hazard-table.ts";

/** "main" is the designs of the evaluated document, each as sketched and repaired. */
export type ShownRows = "main" | "all";

/**
 * Keeps the rows to show. The user's designs always show, and come first. The others follow family by family, and each
 * family begins with the modes of the document. A version keeps only one row of each design of the document.
 */
export function showRows(table: HazardTable, shown: ShownRows | Version): HazardTable {
  const families = table.rows.map(({ family }) => family);
  const placeOf = ({ group, family }: HazardRow): number => (group === "own" ? -1 : families.indexOf(family));
  const isOther = ({ version }: HazardRow): number => Number(version === undefined);
  const rows = table.rows
    .filter(
      ({ group, version }) =>
        shown === "all" || group === "own" || (shown === "main" ? version !== undefined : version === shown),
    )
    .sort((a, b) => placeOf(a) - placeOf(b) || isOther(a) - isOther(b));
  return { ...table, rows, recorded: rows.some(({ cells }) => cells.some(({ recorded }) => recorded)) };
}
