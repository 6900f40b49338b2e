/** What a hunt hands on to the next one that resumes it. */
import * as v from "valibot";
import { count, ledgerRow, rows } from "../report/schema-parts.ts";
import { entrySchema } from "../report/entry-schema.ts";
import { namedFinding } from "../report/hunt/hunt-schema.ts";
import { migratePlan } from "../runs/plans/migrate-plan.ts";
import { planSchema } from "../runs/plans/plan-schema.ts";
import type { Plan } from "../runs/plans/plan.ts";

const triedItem = v.strictObject({
  /** The number of the run that last tried it, counted over all hunts. */
  run: count,
  /** Missing if the server has changed since. */
  result: v.exactOptional(v.picklist(["passed", "passed-alone", "failed", "undecided", "unjudged"])),
});

const plan = v.pipe(
  v.unknown(),
  v.transform(migratePlan),
  v.custom<Plan>((given) => v.is(planSchema, given)),
);

const earlierFinding = v.strictObject({
  /** Missing if it comes from a file of version 1. */
  finding: v.exactOptional(namedFinding),
  /** Every later hunt begins with it. Missing if it could no longer be judged. */
  plan: v.exactOptional(plan),
  /** The number of further runs without the finding after which it counts as resolved. */
  runsNeeded: count,
});

export const huntStateSchema = v.strictObject({
  /** The runs of all hunts so far. The next hunt takes later seeds for its random runs. */
  runs: count,
  /** By the ids of the items. */
  items: v.record(v.string(), triedItem),
  /** What the scenarios have tested that had no new finding. */
  entries: v.array(entrySchema),
  performedActions: v.array(v.string()),
  /** The rows of the positive controls. */
  controls: v.optional(rows(ledgerRow.entries), []),
  findings: v.array(earlierFinding),
  /** A few of the runs. If one goes differently in a later hunt, the server has changed. */
  samples: v.array(v.strictObject({ plan, fingerprint: v.string(), nodeDigest: v.string() })),
});

export type HuntState = v.InferOutput<typeof huntStateSchema>;
export type EarlierFinding = v.InferOutput<typeof earlierFinding>;
export type TriedItem = v.InferOutput<typeof triedItem>;
export type ItemResult = NonNullable<TriedItem["result"]>;

export const NEW_HUNT: HuntState = {
  runs: 0,
  items: {},
  entries: [],
  performedActions: [],
  controls: [],
  findings: [],
  samples: [],
};

/** Returns what still holds for a changed server: only the order in which the items were tried, and what to try first. */
export function forgetResults({ runs, items, findings }: HuntState): HuntState {
  const untested = Object.entries(items).map(([id, { run }]) => [id, { run }] as const);
  return { ...NEW_HUNT, runs, items: Object.fromEntries(untested), findings };
}
