import { MILLISECOND } from "../../../host/time.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { checklistScenarioOf, type ChecklistKind } from "../../../scenarios/checklist/checklist.ts";
import type { DesignProfile, ProfiledDesign } from "../../../scenarios/profile/design-profile.ts";

/** Draws the plan of an item that aims at no disk call, so that no profile has to run. */
export function drawFirstItem(
  kind: ChecklistKind,
  design: ProfiledDesign,
  { nodes = 1, downtime = MILLISECOND } = {},
): Plan {
  const storage = { writeTime: MILLISECOND, restartTime: 10 * MILLISECOND, downtime };
  const profile = { nodes, storage } as unknown as DesignProfile;
  return drawPlan(checklistScenarioOf(kind, { wasiProgram: {}, ...design }, profile), "store", 0);
}
