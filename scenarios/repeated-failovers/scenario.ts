import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignSurvey, SurveyedDesign } from "../survey/design-survey.ts";
import { SURVEYED } from "../survey/survey-plan.ts";
import { paceOfFailover } from "../survey/pace.ts";
import { defineScenario, drawCluster, hold, MILLISECOND, SECOND, type Scenario, holdEverywhere } from "../kit.ts";
import { failoverClients } from "./clients.ts";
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
      const after = course.end + pace;
      const drawn = drawCluster(limits);
      return {
        ...drawn,
        cluster: {
          replicas: course.replicas,
          engine: limits.chance(1, 4) ? drawn.cluster.engine : {},
          settings: { ...SURVEYED.settings, ...(limits.chance(1, 3) && SHORT_LOGS) },
        },
        clients: failoverClients(random("clients"), workload, course),
        faults: new FailoverFaults(random("faults"), survey, design.faultModel, course).draw(),
        priorities: limits.chance(1, 5),
        onCall: SURVEYED.onCall,
        healing: { after, core: limits.choice() },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}
