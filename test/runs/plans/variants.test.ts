import { expect, test } from "vitest";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { drawVariant } from "../../../runs/plans/variants.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";

const plan = drawPlan(scenarios.get("repeated-failovers"), "raft:lease", 3);
const variants = [1, 2, 3, 4, 5, 6, 7, 8].map((number) => drawVariant(plan, number));

const timesOf = ({ faults, clients }: Plan): number[] => [
  ...faults.flatMap(({ at, lasts }) => [at, at + lasts]),
  ...clients.flatMap(({ steps }) => steps.map(({ at = 0 }) => at)),
];

test("a variant is a valid plan with the same operations and faults", () => {
  const contentOf = ({ faults, clients }: Plan): unknown => [
    faults.map(({ fault, on, trigger }) => [fault, on, trigger?.step]),
    clients.map(({ steps }) => steps.map(({ operation }) => operation)),
  ];
  for (const variant of variants) expect(contentOf(parsePlan(variant))).toEqual(contentOf(plan));
});

test("a variant keeps the order of all planned times", () => {
  const order = [...timesOf(plan).entries()].sort(([, a], [, b]) => a - b).map(([place]) => place);
  for (const times of variants.map(timesOf)) {
    expect(order.map((place) => times[place])).toEqual(times.toSorted((a, b) => a - b));
  }
});

test("variants differ from each other, and their number repeats them", () => {
  expect(new Set(variants.map(({ salt }) => salt)).size).toBe(variants.length);
  expect(timesOf(drawVariant(plan, 2))).not.toEqual(timesOf(plan));
  expect(drawVariant(structuredClone(plan), 4)).toEqual(variants[3]);
});
