import * as v from "valibot";
import { THRESHOLD_RELATIONS, OUTCOMES, UNJUDGED_KINDS } from "../scenarios/claims/claim.ts";
import { VARIED } from "../scenarios/claims/flip.ts";
import { OPEN_REASONS, type JudgedClaim } from "../scenarios/claims/judge-claim.ts";
import {
  COMPARED_FIGURES,
  TAKES,
  type ComparedFigure,
  type FigureUnit,
  type Measure,
} from "../runs/metrics/measure.ts";
import type { ComparisonTable } from "../runs/results/comparison-table.ts";
import type { FindingKind } from "../runs/scenario.ts";

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const figureValue = v.pipe(v.number(), v.finite(), v.minValue(0));

const list = <const Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.readonly());

/** A message, rendered in the reader's language. */
const message = v.strictObject({ id: v.string(), params: v.record(v.string(), v.union([v.string(), v.number()])) });

/** Accepts any word, because a report of another build may have kinds that this build does not know. */
const findingKind = v.custom<FindingKind>((input) => typeof input === "string", "Expected a kind of finding");

const measure = v.variant("of", [
  v.strictObject({ of: v.literal("finding"), finding: findingKind }),
  v.strictObject({ of: v.literal("metric"), metric: v.string(), take: v.picklist(TAKES) }),
  v.strictObject({ of: v.literal("ratio"), ratio: v.string() }),
  v.strictObject({
    of: v.literal("comparison"),
    figure: v.picklist(Object.keys(COMPARED_FIGURES) as ComparedFigure[]),
  }),
]) satisfies v.GenericSchema<unknown, Measure>;

const unit = v.picklist(["ns", "bytes", "count", "share", "per-second", "minutes"]) satisfies v.GenericSchema<
  unknown,
  FigureUnit
>;

const figure = v.strictObject({ value: figureValue, seed: count });

const verdict = v.picklist(["confirmed", "qualified", "refuted"]);

const flip = v.strictObject({
  constant: v.string(),
  factor: figureValue,
  assumed: v.optional(figureValue),
  breakEven: figureValue,
  outcome: v.picklist(["supports", "contradicts"]),
});

const observation = v.strictObject({
  condition: message,
  scenario: v.string(),
  topology: v.string(),
  awaits: v.optional(v.string()),
  seeds: count,
  measure,
  baseline: v.optional(v.strictObject({ topology: v.string(), scenario: v.optional(v.string()) })),
  threshold: v.strictObject({
    is: v.picklist(THRESHOLD_RELATIONS),
    than: v.union([v.strictObject({ value: figureValue }), v.strictObject({ times: figureValue })]),
    belowTimes: v.optional(figureValue),
  }),
  aside: v.optional(v.boolean()),
  expected: v.optional(v.picklist(OUTCOMES)),
  unit,
  figure: v.nullable(figure),
  baselineFigure: v.nullable(figure),
  bound: v.nullable(figureValue),
  interval: v.optional(v.strictObject({ low: v.pipe(v.number(), v.finite()), high: v.pipe(v.number(), v.finite()) })),
  source: v.optional(v.strictObject({ build: v.string(), date: v.string() })),
  outcome: v.picklist(OUTCOMES),
  reason: v.nullable(v.picklist(OPEN_REASONS)),
  setting: v.optional(v.strictObject({ path: v.string(), value: figureValue })),
  costs: v.optional(v.strictObject({ varied: v.picklist(VARIED), flips: list(flip) })),
});

/** A claim with its verdict: see scenarios/claims/judge-claim.ts. */
export const claimSchema = v.strictObject({
  id: v.string(),
  words: v.string(),
  kind: v.optional(v.picklist(UNJUDGED_KINDS)),
  repeats: v.optional(v.string()),
  literature: v.optional(verdict),
  expected: v.optional(verdict),
  observations: list(observation),
  verdict: v.picklist(["confirmed", "qualified", "refuted", "undecided"]),
}) satisfies v.GenericSchema<unknown, JudgedClaim>;

/** A comparison of topologies: see runs/results/comparison-table.ts. */
export const tableSchema = v.strictObject({
  title: message,
  scenario: v.string(),
  topologies: list(v.string()),
  measures: list(measure),
  units: list(unit),
  cells: list(list(v.nullable(figureValue))),
}) satisfies v.GenericSchema<unknown, ComparisonTable>;
