import { msg } from "../../host/text/translatable.ts";
import { PlanError } from "../../runs/plans/plan-error.ts";
import { Course } from "../checklist/course.ts";
import { ClusterCourse } from "../checklist/replication/cluster-course.ts";
import type { DesignSurvey, SurveyedDesign } from "../survey/design-survey.ts";
import { defineScenario, type Scenario } from "../kit.ts";
import { isReplicated } from "../survey/node-roles.ts";
import { ChainClients } from "./clients.ts";
import { ChainFaults } from "./faults.ts";

/** One start of a cluster serves this many chains. */
const CHAINS = 6;
/** The lengths of a chain, in failovers. Without a leader, no operation has to wait for an election. */
const LENGTHS = { withLeader: [1, 2, 3], withoutLeader: [0.5, 1, 2] } as const;

/**
 * Most mistakes of replication need one fault to open a short window, and a second one to strike within it. An item of the
 * checklist has one idea of where such a window is, whereas these faults wait for whatever the cluster seldom does.
 */
export function faultChainsOf(design: SurveyedDesign, survey: DesignSurvey): Scenario {
  return defineScenario({
    name: "fault-chains",
    summary: "a few kinds of faults and actions meet each other again and again, at the unusual steps of a cluster",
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
      if (random.chance(1, 2)) cluster.useSmallestSettings();
      const length = cluster.failovers(
        random.pick(LENGTHS[cluster.leadership === "none" ? "withoutLeader" : "withLeader"]),
      );
      const faults = new ChainFaults(cluster, length);
      const clients = new ChainClients(cluster, length);
      cluster.beginRound();
      const start = course.now - cluster.approach;
      for (let left = CHAINS; left > 0; left--) {
        faults.addChain();
        clients.watchChain();
        course.now += length;
      }
      faults.delayMessagesSince(start);
      course.now += cluster.failovers(2);
      clients.compareReplicas();
      return course.finish();
    },
  });
}
