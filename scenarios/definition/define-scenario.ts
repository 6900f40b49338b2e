import type { RandomStream } from "../../host/random.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import type { DrawnPlan, Expectation, Scenario } from "../../runs/scenario.ts";

/** The simulated time that a run may take, unless its scenario says otherwise. */
export const DEFAULT_LIMIT: Duration = 300 * SECOND;

/** A planned fault whose `duringWrite` defaults to false. */
export type TimedFault = Omit<PlannedFault, "duringWrite"> & { readonly duringWrite?: boolean };

interface PlanDefinition extends Omit<DrawnPlan, "faults" | "limit"> {
  readonly faults?: readonly TimedFault[];
  readonly limit?: Duration;
}

interface ScenarioDefinition extends Omit<Scenario, "claims" | "expectations" | "plan"> {
  readonly claims?: readonly string[];
  readonly expectations: Iterable<readonly [topology: string, expectation: Expectation]>;
  plan(random: (purpose: string) => RandomStream, seed?: number): PlanDefinition;
}

/**
 * Fills in the defaults of a built-in scenario. Unlike `completeScenario`, it draws nothing and adds no operator or
 * healing, because claims are measured on exactly what the scenario says.
 */
export function defineScenario(definition: ScenarioDefinition): Scenario {
  return {
    claims: [],
    tunesBuiltInDesigns: true,
    drawsTransactions: true,
    asksForAnotherMachine: true,
    fitsTransfers: true,
    ...definition,
    expectations: new Map(definition.expectations),
    plan(random, seed) {
      const plan = definition.plan(random, seed);
      return { ...plan, faults: plan.faults?.map(planFault) ?? [], limit: plan.limit ?? DEFAULT_LIMIT };
    },
  };
}

/** Keeps the order of the fields, because the digests of claims are taken from the text of their plans. */
function planFault(fault: TimedFault): PlannedFault {
  const { at, lasts, duringWrite, ...rest } = fault;
  return duringWrite === undefined ? { at, lasts, duringWrite: false, ...rest } : { ...fault, duringWrite };
}
