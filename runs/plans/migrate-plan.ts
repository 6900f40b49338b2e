/** Converts the plans of earlier releases, whether they come from a file or from a user's scenario. */
import * as v from "valibot";
import { MAX_SITES } from "../load/load-schema.ts";
import { whole } from "./basic-schemas.ts";
import { networkSchema } from "./hardware-schema.ts";

/** With these fields of `cluster`, plans up to release 1.6.0 chose between the earlier rules for programs and the present ones. */
const SWITCHES: ReadonlySet<string> = new Set([
  "trial",
  "timeWait",
  "nativeRules",
  "followsAims",
  "followsRenames",
  "followsClients",
  "followsReboots",
]);

const withClusterSchema = v.looseObject({ cluster: v.looseObject({}) });

const withZonesSchema = v.looseObject({
  load: v.looseObject({
    zones: v.strictObject({ count: v.pipe(whole, v.minValue(1), v.maxValue(MAX_SITES)), network: networkSchema }),
  }),
});

/** Returns a plan in the present form. It leaves whatever is invalid as it is, so that the schema of plans reports it. */
export function migratePlan(plan: unknown): unknown {
  return convertZonesToSites(dropSwitches(plan));
}

function dropSwitches(plan: unknown): unknown {
  if (!v.is(withClusterSchema, plan)) return plan;
  const fields = Object.entries(plan.cluster);
  const kept = fields.filter(([name]) => !SWITCHES.has(name));
  return kept.length === fields.length ? plan : { ...plan, cluster: Object.fromEntries(kept) };
}

function convertZonesToSites(plan: unknown): unknown {
  if (!v.is(withZonesSchema, plan)) return plan;
  const { zones, ...load } = plan.load;
  const sites = Array.from({ length: zones.count }, () => ({ network: zones.network }));
  return { ...plan, load: { ...load, sites } };
}
