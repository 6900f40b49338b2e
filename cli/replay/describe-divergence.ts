import { msg, type Translatable } from "../../host/text/translatable.ts";
import { runPlan } from "../../scenarios/definition/run-plan.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { formatMoment } from "../../messages/format.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { firstDivergence } from "../../sim/divergence.ts";
import { StepLog, type LoggedStep } from "../../sim/step-log.ts";
import { databases } from "../workers/prepared-databases.ts";

/** Runs a plan twice and describes in one line where the runs diverge. @param draw returns a new plan for each run */
export async function describeDivergence(draw: () => Plan): Promise<Translatable> {
  const [left, right] = [new StepLog(), new StepLog()];
  const plans = [draw(), draw()] as const;
  if (JSON.stringify(plans[0]) !== JSON.stringify(plans[1])) {
    return msg`the scenario draws another plan each time: it must use nothing but its random streams`;
  }
  await runPlan(plans[0], { drain: new NodeDrain(), databases, steps: left });
  await runPlan(plans[1], { drain: new NodeDrain(), databases, steps: right });
  const divergence = firstDivergence(left, right);
  if (divergence === undefined) {
    return msg`two more runs were the same: look for a variable of a module that keeps its value from one run to the next`;
  }
  return msg`two runs part at event ${divergence.event}: ${describe(divergence.left)} | ${describe(divergence.right)}`;
}

function describe(step: LoggedStep | undefined): string {
  if (step === undefined) return "–";
  return `${step.kind}, ${step.host === "" ? "world" : `${step.host} (${step.task})`}, ${formatMoment(step.time)}`;
}
