/** What all charts share: which designs they show, in which order, and under which names. */

import type { Figure } from "../../evaluation/figures/figures.ts";
import { designName, modeName } from "../../messages/design-names.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { formatCount } from "../../messages/format.ts";
import { say, type Language } from "../../messages/render.ts";
import { COMPARED_MODES } from "../../scenarios/suites/comparison-suite.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { familyOf } from "../../topologies/families.ts";

/** Rows of the table that differ little from a neighbour. The charts show them only on request. */
const FOLDED_MODES = new Set([
  "wal-stream:semi:as-written",
  "wal-stream:semi",
  "wal-stream:async:supervised",
  "raft:lease",
]);

/** Rows that only show a flaw of the evaluated document's code. Nobody should choose them, so charts omit them. */
const FLAWED_MODES = new Set(["raft:local-reads", "sharded:as-written"]);

/** The modes that show the main differences between the designs. */
export const MAIN_MODES: readonly string[] = Object.values(COMPARED_MODES)
  .flat()
  .filter((design) => !FOLDED_MODES.has(design) && !FLAWED_MODES.has(design));

/** The built-in modes to show. A user's designs are always shown. */
export type ShownModes = readonly string[] | "all";

/** Keeps the rows to show, in the order of the first screen: the user's designs, and then family by family. */
export function selectRows<Row extends { readonly design: string }>(rows: readonly Row[], modes: ShownModes): Row[] {
  const families = MAIN_MODES.map(familyOf);
  const rank = ({ design }: Row): number => families.indexOf(familyOf(design));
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
