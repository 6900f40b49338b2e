/** What all charts share: which designs they show, in which order, and under which names. */

import type { Figure } from "../../evaluation/figures/figures.ts";
import { designName, modeName } from "../../messages/design-names.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { formatCount } from "../../messages/format.ts";
import { say, type Language } from "../../messages/render.ts";
import { isOwnDesign } from "../../topologies/family.ts";

/** The modes that show the main differences between the designs. */
export const MAIN_MODES: readonly string[] = [
  "shared-disk:as-written",
  "shared-disk:careful",
  "wal-stream:async",
  "wal-stream:semi:supervised",
  "raft:read-index",
  "sharded:read-index",
  "single",
];

/** The built-in modes to show. A user's designs are always shown. */
export type ShownModes = readonly string[] | "all";

/** Keeps the rows to show, with the user's designs first and the single node last, as on the first screen. */
export function selectRows<Row extends { readonly design: string }>(rows: readonly Row[], modes: ShownModes): Row[] {
  const rank = ({ design }: Row): number => (isOwnDesign(design) ? -1 : Number(design === "single"));
  return rows
    .filter(({ design }) => modes === "all" || isOwnDesign(design) || modes.includes(design))
    .sort((a, b) => rank(a) - rank(b));
}

/** Names a design in two lines. */
export function rowLabel(design: string, language: Language): { name: string; mode: string } {
  if (isOwnDesign(design)) return { name: say(language, "hazard-group-own"), mode: design };
  if (design === "single")
    return { name: say(language, "hazard-group-single"), mode: say(language, "hazard-row-single") };
  return { name: designName(design, language), mode: modeName(design, language) ?? design };
}

/** Formats the smallest and the largest of some values: "1.7 s to 4.7 s", or only one if they look the same. */
export function formatRange(values: readonly number[], unit: Figure["unit"], language: Language): string {
  const format = (value: number): string => (unit === "count" ? formatCount(value) : roundValue(value, unit, language));
  const low = format(Math.min(...values));
  const high = format(Math.max(...values));
  return low === high ? low : say(language, "chart-range", { low, high });
}
