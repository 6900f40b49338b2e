import { msg } from "../../host/text/translatable.ts";
import { PlanError } from "../../runs/plans/plan-error.ts";
import { defineScenario, hold, holdEverywhere, type DrawnPlan, type RandomStream, type Scenario } from "../kit.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { WAYS } from "./breaks.ts";
import { ProcedurePlan } from "./procedure-plan.ts";
import { listProcedureItems, type ProcedureItem } from "./items.ts";
import { SEQUELS } from "./sequels.ts";

export const BROKEN_PROCEDURES = "broken-procedures";
/** The seed modulo this number, counted from 1, chooses the item. The rest of the seed varies its details. */
export const SEEDS_PER_PASS = 1_000_000;

/** A crash test for protocols. The first fault of each plan is the one that breaks the procedure. */
export function brokenProceduresOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  const items = listProcedureItems(design, profile);
  return defineScenario({
    name: BROKEN_PROCEDURES,
    summary: "a procedure breaks off at one of its steps, and the cluster then depends on what it has left behind",
    expectations: [...hold("raft:read-index"), ...holdEverywhere()],
    createsSteps: true,
    // The steps were learnt with the settings that the schedule chooses.
    drawsSettings: false,

    plan(random, seed = 1) {
      const item = items.at(((seed - 1) % SEEDS_PER_PASS) % items.length);
      if (item === undefined)
        throw new PlanError(msg`${BROKEN_PROCEDURES} has found no procedure that a fault of this design can break`);
      return planItem(design, profile, item, random("course"));
    },
  });
}

function planItem(
  design: ProfiledDesign,
  profile: DesignProfile,
  item: ProcedureItem,
  random: RandomStream,
): DrawnPlan {
  const { procedure, step, state, way, sequel } = item;
  const builder = new ProcedurePlan(design, profile, { ...procedure, state }, random, "some");
  const nth = random.chance(1, 2) ? 1 : random.between(1, step.times.length);
  const due = builder.begins + (step.times[nth - 1] ?? 0);
  const until = Math.max(builder.whole + procedure.lasts, due + builder.moment);
  const at = { builder, random, step, nth, due, until };
  const ofOccasion = builder.faults.splice(0);
  const end = due + WAYS[way].plan(at);
  builder.faults.push(...ofOccasion);
  builder.now = Math.max(end + builder.pace, until);
  builder.users.probe(due, Math.max(end, due + builder.pace));
  SEQUELS[sequel].plan(at);
  return builder.finish(random.choice(), random.chance(1, sequel === "none" ? 2 : 6));
}
