import { readFileSync } from "node:fs";
import type { Plan } from "../../runs/plans/plan.ts";
import { parsePlan } from "../../runs/plans/plan-schema.ts";

/** Reads a plan of `test/support/plans/`, for a test whose premise is too rare to search for. */
export function readSavedPlan(name: string): Plan {
  return parsePlan(JSON.parse(readFileSync(`test/support/plans/${name}.json`, "utf8")));
}
