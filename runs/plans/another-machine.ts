import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { FaultSubject, PlannedFault } from "../faults/fault.ts";
import type { Scenario } from "../scenario.ts";

/**
 * Lets a scenario's faults for a replica ask for another machine than the primary's. Behind an application, a database
 * may have no replica, and those faults would all hit the database. Other designs keep their plans, because both
 * roles mean the same there.
 */
export function withAnotherMachine(scenario: Scenario, design: Topology): Scenario {
  if (scenario.asksForAnotherMachine !== true || realProgramOf(design)?.mayHaveApplications !== true) return scenario;
  return {
    ...scenario,
    plan(random, seed) {
      const plan = scenario.plan(random, seed);
      return { ...plan, faults: plan.faults?.map(redirectFault) ?? [] };
    },
  };
}

function redirectFault(planned: PlannedFault): PlannedFault {
  const { on, trigger } = planned;
  const counted = trigger?.by && { trigger: { ...trigger, by: redirectSubject(trigger.by) } };
  return { ...planned, on: redirectSubject(on), ...counted };
}

function redirectSubject(subject: FaultSubject): FaultSubject {
  const { role, and } = subject;
  return { ...subject, role: role === "replica" ? "another-machine" : role, ...(and && { and: redirectSubject(and) }) };
}
