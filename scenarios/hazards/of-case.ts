import type { PlannedFault } from "../../runs/faults/fault.ts";
import { definitionOf } from "../../runs/faults/fault-table.ts";
import { HAZARDS, WITHOUT_FAULTS, type HazardId } from "./all.ts";

/**
 * Returns the hazards for which a saved violation counts: the one that its scenario is about, or else those that its faults
 * cause. A violation that needs none of them can happen under any, so it counts for all.
 */
export function hazardsOfCase(scenario: string, faults: readonly PlannedFault[]): HazardId[] {
  const about = HAZARDS.find((hazard) => hazard.scenario.name === scenario)?.id ?? WITHOUT_FAULTS.get(scenario);
  if (about !== undefined) return [about];
  const caused = faults.flatMap(({ fault: { kind } }): HazardId[] => {
    if (kind === "partition") return ["partition"];
    return definitionOf(kind).crash === true ? ["crash"] : [];
  });
  return caused.length > 0 ? caused : HAZARDS.map(({ id }) => id);
}
