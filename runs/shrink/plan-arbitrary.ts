import * as fc from "fast-check";
import { drawPlan } from "../plans/draw-plan.ts";
import type { Plan } from "../plans/plan.ts";
import type { Scenario } from "../scenario.ts";
import { itemsOf, withItems } from "./items.ts";
import { coarseSimplifications, fineSimplifications } from "./simplifications.ts";

/** The salts with which each smaller plan is tried besides its own. */
const SALTS = [1, 2, 3];
const LARGEST_SEED = 0x7fff_ffff;

/**
 * Creates an arbitrary of fast-check that generates a scenario's plans for a topology. Plans are drawn from seeds, and
 * shrunk by leaving out operations and faults. The plan of a counterexample is complete: save it as a case.
 */
export function planArbitrary(scenario: Scenario, topology: string): fc.Arbitrary<Plan> {
  return new PlanArbitrary(scenario, topology);
}

class PlanArbitrary extends fc.Arbitrary<Plan> {
  private readonly scenario: Scenario;
  private readonly topology: string;

  constructor(scenario: Scenario, topology: string) {
    super();
    this.scenario = scenario;
    this.topology = topology;
  }

  override generate(random: fc.Random): fc.Value<Plan> {
    const seed = random.nextInt(1, LARGEST_SEED);
    return new fc.Value(drawPlan(this.scenario, this.topology, seed), undefined);
  }

  override canShrinkWithoutContext(value: unknown): value is Plan {
    return typeof value === "object" && value !== null && "clients" in value && "faults" in value;
  }

  override shrink(plan: Plan): fc.Stream<fc.Value<Plan>> {
    return streamOf(valuesOf(smallerPlans(plan)));
  }
}

/** The user chooses the version of fast-check. Version 5 has no Stream, and takes the iterator itself. */
export function streamOf<T>(values: IterableIterator<T>): fc.Stream<T> {
  return Object.hasOwn(fc, "Stream") ? new fc.Stream(values) : (values as unknown as fc.Stream<T>);
}

function* valuesOf(plans: Iterable<Plan>): Generator<fc.Value<Plan>> {
  for (const plan of plans) yield new fc.Value(plan, undefined);
}

/**
 * Yields plans that are simpler as a whole, then plans with fewer items, smallest first, each with several salts, and
 * finally plans that are simpler in one part.
 */
function* smallerPlans(plan: Plan): Generator<Plan> {
  yield* coarseSimplifications(plan);
  const items = itemsOf(plan);
  for (let length = Math.ceil(items.length / 2); length >= 1; length = Math.floor(length / 2)) {
    for (let start = 0; start < items.length; start += length) {
      const smaller = withItems(plan, [...items.slice(0, start), ...items.slice(start + length)]);
      yield smaller;
      for (const salt of SALTS) if (salt !== plan.salt) yield { ...smaller, salt };
    }
  }
  yield* fineSimplifications(plan);
}
