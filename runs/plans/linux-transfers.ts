/** Limits the short transfers that a user has not written out to those that a real program meets on Linux. */
import { realProgramOf, type WithRealProgram } from "../../topologies/definition/real-program.ts";
import type { PlannedFault } from "../faults/fault.ts";
import type { Scenario } from "../scenario.ts";

/** Whether a design must survive short reads, and cuts at any byte. A model must, and a real program if it asks. */
export function meetsPosixTransfers(design: WithRealProgram): boolean {
  const program = realProgramOf(design);
  return program === undefined || program.shortTransfers === "posix";
}

export function withLinuxTransfers(scenario: Scenario, design: WithRealProgram): Scenario {
  if (meetsPosixTransfers(design)) return scenario;
  const followLinux = (planned: PlannedFault): PlannedFault => {
    const { fault } = planned;
    if (fault.kind !== "short-transfer") return planned;
    const isDrawn = "followsLinux" in fault && fault.followsLinux === undefined;
    return isDrawn || scenario.fitsTransfers === true
      ? { ...planned, fault: { ...fault, followsLinux: true } }
      : planned;
  };
  return {
    ...scenario,
    plan(random, seed) {
      const plan = scenario.plan(random, seed);
      // A scenario that returns a saved plan must cut the calls that this plan has cut.
      if ("schema" in plan || !Array.isArray(plan.faults)) return plan;
      return { ...plan, faults: plan.faults.map(followLinux) };
    },
  };
}
