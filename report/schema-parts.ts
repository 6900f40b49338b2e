/** The schemas that several parts of `report.json` use. */
import * as v from "valibot";
import { UNTESTED_REASONS } from "../runs/judge/data-outcome.ts";
import type { ExpectationProblem } from "../runs/results/agreement.ts";
import { LEDGER_KINDS } from "../runs/results/ledger.ts";
import { MISS_REASONS } from "../runs/results/tested.ts";
import type { FindingKind, FindingName } from "../runs/scenario.ts";

export const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** Accepts any string, because a report from another build may contain kinds that this build does not know. */
export const findingKind = v.custom<FindingKind>((input) => typeof input === "string", "Expected a kind of finding");
export const findingName = v.custom<FindingName>((input) => typeof input === "string", "Expected a name of a finding");
export const brokenRule = v.strictObject({ name: v.string(), sentence: v.string() });
export const claim = v.optional(v.string());

export const rows = <Entries extends v.ObjectEntries>(entries: Entries) =>
  v.pipe(v.array(v.strictObject(entries)), v.readonly());
export const names = v.pipe(v.array(v.string()), v.readonly());
export const missReason = v.picklist(MISS_REASONS);

export const message = v.strictObject({
  id: v.string(),
  params: v.record(v.string(), v.union([v.string(), v.number()])),
});

export const ledgerRow = v.strictObject({
  kind: v.picklist(LEDGER_KINDS),
  name: v.string(),
  of: v.exactOptional(v.string()),
  times: v.exactOptional(count),
  done: v.boolean(),
});

export const problem = v.variant("kind", [
  v.strictObject({ kind: v.literal("failed-runs"), runs: count }),
  v.strictObject({
    kind: v.literal("unforeseen-finding"),
    finding: v.string(),
    claim,
    seeds: count,
    smallestSeed: count,
  }),
  v.strictObject({ kind: v.literal("not-found"), finding: findingKind, claim, withinSeeds: count }),
  v.strictObject({
    kind: v.literal("nothing-succeeded"),
    of: v.picklist(["operations", "reads", "changes"]),
    attempted: count,
    skipped: count,
  }),
  v.strictObject({ kind: v.literal("nothing-judged"), promises: count }),
  v.strictObject({ kind: v.literal("data-untested"), reason: v.picklist(UNTESTED_REASONS) }),
  v.strictObject({ kind: v.literal("never-verified"), property: v.string() }),
  v.strictObject({
    kind: v.literal("never-stored"),
    property: v.string(),
    ofProgram: v.exactOptional(v.literal(true)),
  }),
  v.strictObject({ kind: v.literal("outside-disk"), folders: names }),
  v.strictObject({
    kind: v.literal("fault-never-fired"),
    class: v.string(),
    planned: count,
    reason: v.exactOptional(missReason),
    lacks: v.exactOptional(v.string()),
  }),
  v.strictObject({
    kind: v.literal("not-done"),
    row: ledgerRow,
    reason: v.exactOptional(missReason),
    lacks: v.exactOptional(v.string()),
  }),
  v.strictObject({ kind: v.literal("situation-missing"), metric: v.string(), runs: count, needed: count }),
  v.strictObject({ kind: v.literal("too-many-excused"), excused: count, seeds: count }),
  v.strictObject({ kind: v.literal("unknown-verdicts"), runs: count }),
  v.strictObject({ kind: v.literal("too-few-seeds"), seeds: count, needed: count }),
  v.strictObject({ kind: v.literal("one-shard-only") }),
]) satisfies v.GenericSchema<unknown, ExpectationProblem>;
