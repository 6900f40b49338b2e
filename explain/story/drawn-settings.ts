/** Lists the settings that were drawn at random for a run, each with its default and whether the finding needs the drawn value. */
import { valuesOfDrawn } from "../../runs/plans/drawn-settings.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { StorySetting } from "./story.ts";

export function listDrawnSettings({ drawnSettings = [], cluster }: Plan, design: Topology): StorySetting[] {
  return drawnSettings.flatMap((drawn) =>
    valuesOfDrawn(drawn, cluster, design).map(({ name, value, usual }) => ({
      name: drawn.in === "engine" ? `engine.${name}` : name,
      value,
      usual: usual ?? null,
      needed: drawn.isNeeded === true && usual !== undefined,
    })),
  );
}
