import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { PlanBuilder, surveyedCluster } from "../definition/plan-builder.ts";
import type { DesignSurvey, SurveyedDesign } from "../survey/design-survey.ts";
import { paceOfFailover } from "../survey/pace.ts";
import { defineScenario, drawCluster, hold, MILLISECOND, SECOND, type Scenario, holdEverywhere } from "../kit.ts";
import { addFailoverClients } from "./clients.ts";
import { FailoverFaults } from "./faults.ts";
import { drawCourse } from "./course.ts";

const SHORT_LOGS = { keptBytes: 512, mostKeptBytes: 2048, segmentBytes: 256 };

/**
 * Most flaws of replication need two or three failovers in a row, each before the cluster has recovered from the last.
 * Faults at fixed times do that only for designs with certain timeouts, so this scenario takes its pace from a survey
 * of the design.
 */
export function repeatedFailoversOf(design: SurveyedDesign, survey: DesignSurvey): Scenario {
  const takeover = paceOfFailover(survey);
  const [mainWorkload = "register", ...others] = supportedWorkloads(design);
  return defineScenario({
    name: "repeated-failovers",
    summary: "one primary after another fails, at the pace of the design's own failover",
    expectations: [...hold("raft:read-index"), ...holdEverywhere()],
    createsSteps: true,

    plan(random) {
      const limits = random("limits");
      // Without a failover to wait for, outages should be both shorter and longer than usual timeouts.
      const pace = survey.movesPrimary ? takeover : limits.pick([takeover, takeover, 50 * MILLISECOND, SECOND]);
      const course = drawCourse(random("course"), pace);
      const workload = others.length > 0 && limits.chance(1, 3) ? limits.pick(others) : mainWorkload;
      const plan = new PlanBuilder(design, pace);
      addFailoverClients(plan, random("clients"), workload, course);
      new FailoverFaults(plan, random("faults"), survey, course).draw();
      const drawn = drawCluster(limits);
      const engine = limits.chance(1, 4) ? drawn.cluster.engine : {};
      return plan.build({
        ...drawn,
        ...surveyedCluster(course.replicas, { engine, settings: limits.chance(1, 3) ? SHORT_LOGS : {} }),
        priorities: limits.chance(1, 5),
        healing: { after: course.end + pace, core: limits.choice() },
      });
    },
  });
}
