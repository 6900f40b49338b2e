/** The sweep breaks procedures in one way only, but at every kind of message, and for longer than every timeout. */

import { progressBound } from "../../runs/recovery-time.ts";
import { defineScenario, holdEverywhere, SECOND, type Scenario } from "../kit.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { holdMessages } from "./breaks.ts";
import { ProcedurePlan } from "./procedure-plan.ts";
import { nameStep, type Procedure, type ProcedureStep, type ProcedureProfile } from "./procedure.ts";

/** The name of the scenario, and of the suite that runs it on every careful mode. */
export const SWEEP = "sweep";

/** Its seeds count through the pairs of a procedure and a kind of message. Later passes may begin at a later message. */
export function sweepOf(design: ProfiledDesign, profile: DesignProfile): Scenario {
  const { calm, healthy } = profile.procedures as ProcedureProfile;
  const pairs = listPairs(calm, healthy);
  return defineScenario({
    name: SWEEP,
    summary: "during each action of an operator, each kind of message is held for longer than every timeout",
    expectations: holdEverywhere(),
    createsSteps: true,
    drawsSettings: false,
    pass: Math.max(1, pairs.length),

    plan(streams, seed = 1) {
      const random = streams("course");
      const [procedure, step] = pairs.at((seed - 1) % pairs.length) ?? [calm];
      const builder = new ProcedurePlan(design, profile, procedure, random, "all");
      // A design that sends no messages gets a run without a hold, which is undecided.
      if (step === undefined) return builder.finish(0, true);
      const nth = seed <= pairs.length ? 1 : random.between(1, step.times.length);
      const due = (procedure === calm ? 0 : builder.begins) + (step.times[nth - 1] ?? 0);
      // A design that recovers within its promised time cannot depend on a longer timeout.
      const lasts = progressBound(design) + 5 * SECOND;
      holdMessages({ builder, random, step, nth, due, until: due }, lasts);
      // An operator who gets no answer may well try again, and the first request then arrives after the second.
      builder.now = due + Math.floor(lasts / 2);
      if (procedure.occasion.kind === "action" && random.chance(1, 2)) builder.begin(procedure.occasion);
      builder.users.changeData(builder.now);
      builder.users.probe(due, due + lasts);
      builder.users.probe(due + lasts, (builder.now = due + lasts + builder.pace));
      return builder.finish(0, true);
    },
  });
}

/** Each action is paired with the everyday messages too. A failure is paired only with the kinds that no action has. */
function listPairs(calm: Procedure, healthy: readonly Procedure[]): (readonly [Procedure, ProcedureStep])[] {
  const listMessages = ({ steps }: Procedure): ProcedureStep[] => steps.filter(({ step }) => "message" in step);
  const everyday = listMessages(calm).map((step) => ({ ...step, times: [0] }));
  const pairs = listMessages(calm).map((step) => [calm, step] as const);
  for (const action of healthy.filter(({ occasion }) => occasion.kind === "action"))
    pairs.push(...[...listMessages(action), ...everyday].map((step) => [action, step] as const));
  for (const failure of healthy)
    for (const step of listMessages(failure))
      if (!pairs.some(([, known]) => nameStep(known.step) === nameStep(step.step))) pairs.push([failure, step]);
  return pairs;
}
