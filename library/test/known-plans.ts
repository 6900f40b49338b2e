import * as fc from "fast-check";
import type { Plan } from "../../runs/plans/plan.ts";
import { ENOUGH_PLANNED, type ExpectationProblem } from "../../runs/results/agreement.ts";
import { isGap } from "../../runs/results/gaps.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { planArbitrary, streamOf } from "../../runs/shrink/plan-arbitrary.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { FailureOptions } from "./failure.ts";
import { openLedger } from "../../loading/open-ledger.ts";
import { SeedTest } from "./seed-test.ts";

/** What a drawn plan shares with all that fast-check has shrunk from it. */
interface Search {
  readonly options: FailureOptions;
  hasFailed: boolean;
  /** Returns why the plans of the arbitrary cannot test a design; nothing if they can. */
  readonly findBlindness: (id: string, design: Topology) => Promise<readonly ExpectationProblem[]>;
}

export interface PlanOrigin {
  /** "minimal" is a copy of a counterexample, which is offered after all smaller plans have passed. */
  readonly kind: "drawn" | "shrunk" | "minimal";
  readonly search: Search;
}

const origins = new WeakMap<Plan, PlanOrigin>();

/** Returns undefined for a plan that does not come from {@link KnownPlans}. */
export function originOf(plan: Plan): PlanOrigin | undefined {
  return origins.get(plan);
}

/**
 * Records the origin of each plan. fast-check does not announce its final counterexample, and does not await the text
 * that describes it. So each plan is offered again as its own last shrink candidate: when fast-check runs that
 * candidate, all smaller plans have passed, and the plan is minimal.
 */
export class KnownPlans extends fc.Arbitrary<Plan> {
  private readonly plans: fc.Arbitrary<Plan>;
  private readonly options: FailureOptions;
  private readonly scenario: Scenario;
  private readonly blindness = new Map<Topology, Promise<readonly ExpectationProblem[]>>();

  constructor(scenario: Scenario, id: string, options: FailureOptions) {
    super();
    this.scenario = scenario;
    this.plans = planArbitrary(scenario, id);
    this.options = options;
  }

  override generate(random: fc.Random, bias: number | undefined): fc.Value<Plan> {
    return remember(this.plans.generate(random, bias), { kind: "drawn", search: this.beginSearch() });
  }

  override canShrinkWithoutContext(value: unknown): value is Plan {
    return this.plans.canShrinkWithoutContext(value);
  }

  override shrink(plan: Plan, context: unknown): fc.Stream<fc.Value<Plan>> {
    return streamOf(this.candidatesFor(plan, context));
  }

  private *candidatesFor(plan: Plan, context: unknown): Generator<fc.Value<Plan>> {
    const { kind, search = this.beginSearch() } = origins.get(plan) ?? {};
    if (kind === "minimal") return;
    for (const smaller of this.plans.shrink(plan, context)) yield remember(smaller, { kind: "shrunk", search });
    yield remember(new fc.Value({ ...plan }, context), { kind: "minimal", search });
  }

  private beginSearch(): Search {
    const findBlindness: Search["findBlindness"] = (id, design) => {
      const found = this.blindness.get(design) ?? findBlindnessOf(this.scenario, id, design);
      this.blindness.set(design, found);
      return found;
    };
    return { options: this.options, hasFailed: false, findBlindness };
  }
}

/**
 * One plan may miss a fault or a control by chance, and fast-check does not say which plan is its last. So seeds of the
 * same scenario run until they would pass as a test, or until one of them fails.
 */
async function findBlindnessOf(
  scenario: Scenario,
  id: string,
  design: Topology,
): Promise<readonly ExpectationProblem[]> {
  const test = new SeedTest(scenario, id, design, openLedger(scenario, design));
  const listGaps = (): ExpectationProblem[] => test.problems.filter(isGap);
  for (let seed = 1; seed <= ENOUGH_PLANNED; seed++) {
    const { report } = await test.run(seed);
    if (report.verdict === "violated" || (report.verdict === "holds" && listGaps().length === 0)) return [];
  }
  return listGaps();
}

function remember(plan: fc.Value<Plan>, origin: PlanOrigin): fc.Value<Plan> {
  origins.set(plan.value, origin);
  return plan;
}
