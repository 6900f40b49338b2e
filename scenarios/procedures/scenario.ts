import { msg } from "../../host/text/translatable.ts";
import { PlanError } from "../../runs/plans/plan-error.ts";
import { defineScenario, hold, holdEverywhere, type DrawnPlan, type RandomStream, type Scenario } from "../kit.ts";
import type { DesignSurvey, SurveyedDesign } from "../survey/design-survey.ts";
import { WAYS } from "./breaks.ts";
import { ProcedureCourse } from "./course.ts";
import { listProcedureItems, type ProcedureItem } from "./items.ts";
import { SEQUELS } from "./sequels.ts";

export const BROKEN_PROCEDURES = "broken-procedures";
/** The seed modulo this number, counted from 1, chooses the item. The rest of the seed varies its details. */
export const SEEDS_PER_PASS = 1_000_000;

/** A crash test for protocols. The first fault of each plan is the one that breaks the procedure. */
export function brokenProceduresOf(design: SurveyedDesign, survey: DesignSurvey): Scenario {
  const items = listProcedureItems(design, survey);
  return defineScenario({
    name: BROKEN_PROCEDURES,
    summary: "a procedure breaks off at one of its steps, and the cluster then depends on what it has left behind",
    expectations: [...hold("raft:read-index"), ...holdEverywhere()],
    createsSteps: true,
    // The steps were learnt with the settings that the course chooses.
    drawsSettings: false,

    plan(random, seed = 1) {
      const item = items.at(((seed - 1) % SEEDS_PER_PASS) % items.length);
      if (item === undefined)
        throw new PlanError(msg`${BROKEN_PROCEDURES} has found no procedure that a fault of this design can break`);
      return planItem(design, survey, item, random("course"));
    },
  });
}

function planItem(design: SurveyedDesign, survey: DesignSurvey, item: ProcedureItem, random: RandomStream): DrawnPlan {
  const { procedure, step, state, way, sequel } = item;
  const course = new ProcedureCourse(design, survey, { ...procedure, state }, random, "some");
  const nth = random.chance(1, 2) ? 1 : random.between(1, step.times.length);
  const due = course.begins + (step.times[nth - 1] ?? 0);
  const until = Math.max(course.whole + procedure.lasts, due + course.moment);
  const at = { course, random, step, nth, due, until };
  const ofOccasion = course.faults.splice(0);
  const end = due + WAYS[way].plan(at);
  course.faults.push(...ofOccasion);
  course.now = Math.max(end + course.pace, until);
  course.users.probe(due, Math.max(end, due + course.pace));
  SEQUELS[sequel].plan(at);
  return course.finish(random.choice(), random.chance(1, sequel === "none" ? 2 : 6));
}
