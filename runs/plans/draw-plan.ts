import { NamedStream } from "../../sim/random.ts";
import { migratePlan } from "./migrate-plan.ts";
import { PLAN_SCHEMA, type Plan } from "./plan.ts";
import type { Scenario } from "../scenario.ts";

/**
 * Draws the plan of a seed. The topology does not influence the draws, so a seed puts every topology into the same
 * situation.
 */
export function drawPlan(scenario: Scenario, topology: string, seed: number): Plan {
  const drawn = scenario.plan((purpose) => new NamedStream(`${seed}/plan/${scenario.name}/${purpose}`), seed);
  // A scenario made from a saved plan still names that plan's topology and seed. They must not replace those asked for.
  const asked = { topology, seed };
  const plan: Plan = { schema: PLAN_SCHEMA, scenario: scenario.name, ...asked, faults: [], ...drawn, ...asked };
  // Copy it, as if it came from a file: an object that a scenario uses twice must become two, or shrinking would remove
  // both.
  if (scenario.createsSteps !== true) return copyOf(migratePlan(plan)) as Plan;
  return { ...(copyOf(migratePlan({ ...plan, clients: [] })) as Plan), clients: plan.clients };
}

/** Does the same as JSON.parse(JSON.stringify(value)), but takes less time and memory. */
function copyOf(value: unknown): unknown {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return value;
  // Adding 0 turns -0 into 0.
  if (typeof value === "number") return Number.isFinite(value) ? value + 0 : null;
  if (Array.isArray(value)) return value.map((item) => copyOf(item) ?? null);
  if (typeof value !== "object" || Object.getPrototypeOf(value) !== Object.prototype || "toJSON" in value) {
    const text = JSON.stringify(value) as string | undefined;
    return text === undefined ? undefined : JSON.parse(text);
  }
  // Copying all fields at once is several times as fast as adding them one by one.
  const copy: Record<string, unknown> = { ...value };
  let isWhole = true;
  for (const name of Object.keys(copy)) {
    const field = copy[name];
    if (typeof field !== "string") copy[name] = copyOf(field);
    isWhole &&= copy[name] !== undefined;
  }
  return isWhole ? copy : Object.fromEntries(Object.entries(copy).filter(([, field]) => field !== undefined));
}
