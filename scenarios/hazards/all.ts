import type { Scenario } from "../../runs/scenario.ts";
import { compactionRace } from "../compaction-race.ts";
import { staleManifest } from "../stale-manifest.ts";
import { compactionHazard } from "./compaction.ts";
import { crashHazard, partitionHazard } from "./lost-primary.ts";
import { manifestHazard } from "./manifest.ts";

export type HazardId = "compaction" | "manifest" | "partition" | "crash";

/** A kind of trouble that every design must face, as a scenario with the same plans for all of them. */
export interface Hazard {
  readonly id: HazardId;
  readonly scenario: Scenario;
}

/** The four hazards, in the order of the table's columns. */
export const HAZARDS: readonly Hazard[] = [
  { id: "compaction", scenario: compactionHazard },
  { id: "manifest", scenario: manifestHazard },
  { id: "partition", scenario: partitionHazard },
  { id: "crash", scenario: crashHazard },
];

/** The scenarios that show a hazard on a shared disk without any fault, as claims and planted bugs need it. */
export const WITHOUT_FAULTS: ReadonlyMap<string, HazardId> = new Map([
  [compactionRace.name, "compaction"],
  [staleManifest.name, "manifest"],
]);
