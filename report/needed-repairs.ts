/** Which repairs a design needs to keep its row in the table of hazards. */

import * as v from "valibot";
import { say, type Language } from "../messages/render.ts";
import { findNeededSets, repairsOf } from "../scenarios/definition/repairs.ts";
import { HAZARDS } from "../scenarios/hazards/all.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { CELL_RESULTS, worstFirst, type HazardCell } from "./hazard-table.ts";
import { cellWords, hazardName } from "./hazard-text.ts";
import { names, rows } from "./schema-parts.ts";

export const neededRepairsSchema = v.strictObject({
  design: v.string(),
  /** At least one repair of each set is needed. `variant` lacks the whole set, and `cells` are those that get worse. */
  sets: rows({
    repairs: names,
    variant: v.string(),
    cells: rows({
      hazard: v.picklist(HAZARDS.map(({ id }) => id)),
      result: v.picklist(CELL_RESULTS),
      isBroken: v.boolean(),
    }),
  }),
  /** No cell gets worse without all of these. They may still be needed against other faults, or for speed. */
  spare: names,
});

export type NeededRepairs = v.InferOutput<typeof neededRepairsSchema>;

type Cell = Pick<HazardCell, "hazard" | "result" | "isBroken">;

/** @param runRows returns the cells of each of several variants. It is asked for a variant only once */
export async function findNeededRepairs(
  design: Topology,
  whole: readonly Cell[],
  runRows: (variants: readonly string[]) => Promise<readonly (readonly Cell[])[]>,
): Promise<NeededRepairs> {
  const repairs = repairsOf(design);
  const worse = new Map<string, Cell[]>();
  const found = await findNeededSets(repairs.names, async (removals) => {
    const variants = removals.map((removed) => repairs.without(removed));
    const untried = [...new Set(variants)].filter((variant) => !worse.has(variant));
    const results = untried.length === 0 ? [] : await runRows(untried);
    for (const [at, variant] of untried.entries()) worse.set(variant, listWorse(results[at] ?? [], whole));
    return variants.map((variant) => worse.get(variant)?.length !== 0);
  });
  const sets = found.map((set) => {
    const variant = repairs.without(set);
    return { repairs: set, variant, cells: worse.get(variant) ?? [] };
  });
  return { design: design.id, sets, spare: repairs.names.filter((name) => !found.flat().includes(name)) };
}

/** Returns the cells of a row that are worse than those of the whole design. */
export function listWorse(cells: readonly Cell[], whole: readonly Cell[]): Cell[] {
  return cells.flatMap(({ hazard, result, isBroken }, at) => {
    const [cell, before] = [{ hazard, result, isBroken }, whole[at]];
    return before !== undefined && (worstFirst(cell, before) < 0 || (isBroken && !before.isBroken)) ? cell : [];
  });
}

/** Returns the lines of the table: some repairs, and what happens without them. */
export function neededLines({ sets, spare }: NeededRepairs, language: Language): { repairs: string; effect: string }[] {
  const describe = (cell: Cell): string =>
    say(language, cell.isBroken && cell.result !== "broken" ? "needed-cell-broken" : "needed-cell", {
      hazard: hazardName(cell.hazard, language),
      result: cellWords(cell, language),
    });
  const lines = sets.map(({ repairs, cells }) => ({
    repairs: repairs.length === 1 ? repairs.join() : say(language, "needed-one-of", { repairs: repairs.join(", ") }),
    effect: cells.map(describe).join(say(language, "list-semicolon")),
  }));
  return spare.length === 0 ? lines : [...lines, { repairs: spare.join(", "), effect: say(language, "needed-spare") }];
}
