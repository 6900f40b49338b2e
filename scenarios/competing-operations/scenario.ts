import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { DEFAULT_LIMIT } from "../definition/define-scenario.ts";
import type { DesignSurvey, SurveyedDesign } from "../survey/design-survey.ts";
import { promotionOf } from "../survey/failover-survey.ts";
import { SURVEYED } from "../survey/survey-plan.ts";
import { defineScenario, hold, machines, type Scenario, holdEverywhere } from "../kit.ts";
import { isReplicated } from "../survey/node-roles.ts";
import { drawCompetingClients, PATIENCE } from "./clients.ts";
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
  const { faultModel } = design;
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
      const faults = [
        ...new ContestNetwork(random("network"), survey, course).draw(),
        ...new ContestMachineFaults(random("machines"), survey, faultModel, course).draw(),
      ];
      // A slow sync lets a second request reach a node while it still stores the first.
      const sync = Math.floor(course.hop / 8);
      const after = course.end + 2 * PATIENCE;
      return {
        ...machines(course.hasSlowDisks ? { syncTimes: [Math.floor(sync / 2), sync, 2 * sync] } : "nvme"),
        cluster: { replicas: course.replicas, engine: {}, settings: SURVEYED.settings },
        clients: drawCompetingClients(random("clients"), workload, source, course),
        faults: faults.filter(({ fault }) => toleratesKind(faultModel, fault.kind)),
        onCall: SURVEYED.onCall,
        healing: { notBefore: course.end, after, core: random("core").choice() },
        limit: after + DEFAULT_LIMIT,
      };
    },
  });
}
