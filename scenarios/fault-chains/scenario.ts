import { msg } from "../../host/text/translatable.ts";
import { PlanError } from "../../runs/plans/plan-error.ts";
import { restartsCheaply } from "../../topologies/definition/real-program.ts";
import { Course } from "../checklist/course.ts";
import { ClusterCourse, SHORT_OUTAGE } from "../checklist/replication/cluster-course.ts";
import type { DesignSurvey, SurveyedDesign } from "../survey/design-survey.ts";
import { defineScenario, type Scenario } from "../kit.ts";
import { isReplicated } from "../survey/node-roles.ts";
import { SURVEYED } from "../survey/survey-plan.ts";
import { ChainClients } from "./clients.ts";
import { ChainFaults } from "./faults.ts";

/** One start of a cluster serves this many rounds. A short hunt of a slow server must have time for more than one run. */
const ROUNDS = { cheap: 20, costly: 8 };

/**
 * A whole cluster repairs the mistake of one node before any client can see it. So some node is nearly always away, and
 * returns just when another one leaves. Most mistakes also need a second fault within a short window, so further faults
 * count the steps of a takeover or a recovery.
 */
export function faultChainsOf(design: SurveyedDesign, survey: DesignSurvey): Scenario {
  return defineScenario({
    name: "fault-chains",
    summary:
      "a cluster goes from one bare quorum to the next, while faults interrupt its takeovers, recoveries and actions",
    expectations: [],
    createsSteps: true,
    tunesBuiltInDesigns: false,

    plan(streams) {
      if (!isReplicated(survey))
        throw new PlanError(msg`fault-chains needs a cluster; 'faultline hunt' chooses the scenarios that fit`);
      const random = streams("course");
      const course = new Course(design, survey, random);
      const cluster = new ClusterCourse(course, { ...survey, design });
      cluster.useWatchers();
      if (random.chance(1, 3)) cluster.useSmallestSettings();
      const faults = new ChainFaults(cluster);
      const clients = new ChainClients(cluster);
      cluster.beginRound();
      const start = course.now - cluster.approach;
      for (let left = ROUNDS[restartsCheaply(design) ? "cheap" : "costly"]; left > 0; left--) {
        const length = faults.addRound();
        clients.watchRound(length);
        course.now += length;
      }
      faults.delayMessagesSince(start);
      course.now += cluster.failovers(SHORT_OUTAGE);
      clients.compareReplicas();
      return { ...course.finish(), onCall: SURVEYED.onCall };
    },
  });
}
