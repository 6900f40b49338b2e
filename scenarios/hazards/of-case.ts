import type { PlannedFault } from "../../runs/faults/fault.ts";
import { definitionOf } from "../../runs/faults/fault-table.ts";
import { compactionRace } from "../compaction-race.ts";
import { staleManifest } from "../stale-manifest.ts";
import { HAZARDS, type HazardId } from "./all.ts";

/** The scenarios that are about one hazard: its own, and those that show it on a shared disk without any fault. */
const ABOUT: ReadonlyMap<string, HazardId> = new Map([
  ...HAZARDS.map(({ id, scenario }) => [scenario.name, id] as const),
  [compactionRace.name, "compaction"],
  [staleManifest.name, "manifest"],
]);

/**
 * Returns the hazards for which a saved violation counts: the one that its scenario is about, or else those that its faults
 * cause. A violation that needs none of them can happen under any, so it counts for all.
 */
export function hazardsOfCase(scenario: string, faults: readonly PlannedFault[]): HazardId[] {
  const about = ABOUT.get(scenario);
  if (about !== undefined) return [about];
  const caused = faults.flatMap(({ fault: { kind } }): HazardId[] => {
    if (kind === "partition") return ["partition"];
    return definitionOf(kind).crash === true ? ["crash"] : [];
  });
  return caused.length > 0 ? caused : HAZARDS.map(({ id }) => id);
}
