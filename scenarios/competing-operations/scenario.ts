import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { PlanBuilder, surveyedCluster } from "../definition/plan-builder.ts";
import type { DesignSurvey, SurveyedDesign } from "../survey/design-survey.ts";
import { promotionOf } from "../survey/failover-survey.ts";
import { paceOfFailover } from "../survey/pace.ts";
import { defineScenario, hold, machines, type Scenario, holdEverywhere } from "../kit.ts";
import { isReplicated } from "../survey/node-roles.ts";
import { addCompetingClients, PATIENCE } from "./clients.ts";
import { drawCompetingCourse } from "./course.ts";
import { ContestMachineFaults } from "./machine-faults.ts";
import { ContestNetwork } from "./network.ts";
import { createOperationSource } from "./operations.ts";

/**
 * Whether the scenario is meant for a design. A real server counts as `leaderless` if clients may ask any of its nodes,
 * so only the survey can tell whether it elects a leader after all. Unless a node has reported that, it is only a guess.
 */
export function hasNoLeader({ leaderless }: Pick<Topology, "leaderless">, survey: DesignSurvey): boolean {
  return leaderless === true && isReplicated(survey) && promotionOf(survey) === undefined;
}

/**
 * Without a leader, nothing but the protocol orders two operations on a key. Most of its flaws need such operations to
 * overlap at different nodes, and a fault between their phases.
 */
export function competingOperationsOf(design: SurveyedDesign, survey: DesignSurvey): Scenario {
  const [usual = "register", ...others] = supportedWorkloads(design);
  return defineScenario({
    name: "competing-operations",
    summary: "operations on one key begin together at different nodes, with faults between their phases",
    expectations: [...hold("raft:read-index"), ...holdEverywhere()],
    createsSteps: true,

    plan(random) {
      const course = drawCompetingCourse(random("course"), design, survey);
      const operations = random("operations");
      const workload = others.length > 0 && operations.chance(1, 3) ? operations.pick(others) : usual;
      const source = createOperationSource(operations, design, workload);
      const plan = new PlanBuilder(design, paceOfFailover(survey));
      plan.faults.push(...new ContestNetwork(random("network"), survey, course).draw());
      new ContestMachineFaults(plan, random("machines"), survey, course).draw();
      plan.dropUntolerated();
      addCompetingClients(plan, random("clients"), workload, source, course);
      // A slow sync lets a second request reach a node while it still stores the first.
      const sync = Math.floor(course.hop / 8);
      return plan.build({
        ...machines(course.hasSlowDisks ? { syncTimes: [Math.floor(sync / 2), sync, 2 * sync] } : "nvme"),
        ...surveyedCluster(course.replicas),
        healing: { notBefore: course.end, after: course.end + 2 * PATIENCE, core: random("core").choice() },
      });
    },
  });
}
