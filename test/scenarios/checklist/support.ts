import { MILLISECOND } from "../../../host/time.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { checklistScenarioOf, type ChecklistKind } from "../../../scenarios/checklist/checklist.ts";
import type { DesignSurvey, SurveyedDesign } from "../../../scenarios/survey/design-survey.ts";

/** Draws the plan of an item that aims at no disk call, so that no survey has to run. */
export function drawFirstItem(
  kind: ChecklistKind,
  design: SurveyedDesign,
  { nodes = 1, downtime = MILLISECOND } = {},
): Plan {
  const storage = { writeTime: MILLISECOND, restartTime: 10 * MILLISECOND, downtime };
  const survey = { nodes, storage } as unknown as DesignSurvey;
  return drawPlan(checklistScenarioOf(kind, { wasiProgram: {}, ...design }, survey), "store", 0);
}
