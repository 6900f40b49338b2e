/** What a hunt hands on to the next one that resumes it. */
import * as v from "valibot";
import { count } from "../report/schema-parts.ts";
import { entrySchema } from "../report/entry-schema.ts";
import { planSchema } from "../runs/plans/plan-schema.ts";
import type { Plan } from "../runs/plans/plan.ts";

const triedItem = v.strictObject({
  /** The number of the run that last tried it, counted over all hunts. */
  run: count,
  /** Missing if the server has changed since. */
  result: v.exactOptional(v.picklist(["passed", "passed-alone", "failed", "undecided", "unjudged"])),
});

export const huntStateSchema = v.strictObject({
  /** The runs of all hunts so far. The next hunt takes later seeds for its random runs. */
  runs: count,
  /** By the ids of the items. */
  items: v.record(v.string(), triedItem),
  /** What the scenarios have tested that had no new finding. */
  entries: v.array(entrySchema),
  performedActions: v.array(v.string()),
  /** One plan for each finding. The next hunt begins with them, so that it never passes while a finding is still there. */
  failingPlans: v.array(v.custom<Plan>((plan) => v.is(planSchema, plan))),
});

export type HuntState = v.InferOutput<typeof huntStateSchema>;
export type TriedItem = v.InferOutput<typeof triedItem>;
export type ItemResult = NonNullable<TriedItem["result"]>;

export const NEW_HUNT: HuntState = { runs: 0, items: {}, entries: [], performedActions: [], failingPlans: [] };

/** Returns what still holds for a changed server: only the order in which the items were tried, and what to try first. */
export function forgetResults({ runs, items, failingPlans }: HuntState): HuntState {
  const untested = Object.entries(items).map(([id, { run }]) => [id, { run }] as const);
  return { ...NEW_HUNT, runs, items: Object.fromEntries(untested), failingPlans };
}
