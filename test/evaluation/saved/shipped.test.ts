import { expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { figureOf, MIN_SEEDS } from "../../../evaluation/figures/figures.ts";
import { comparedBy, SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS, STANDARD_NAMES, STANDARD_SYSTEMS } from "../../../evaluation/standard-systems.ts";
import { measured } from "../support/measured.ts";

test.each(STANDARD_NAMES)("%s has been measured as it is defined, with every design and enough seeds", (name) => {
  const measurements = SHIPPED[name];
  expect(measurements.system).toEqual(STANDARD_SYSTEMS[name]);
  expect(chooseDesign(MAIN_DESIGNS, measurements).unmeasured).toEqual([]);
  for (const topology of MAIN_DESIGNS) {
    for (const id of ["highest-rate", "write-p99-under-load", "writes-back"] as const) {
      expect(figureOf(id, topology, measurements)?.seeds, `${topology.id} ${id}`).toHaveLength(MIN_SEEDS);
    }
  }
});

test("a report recommends by its own measurements only if they have every main design", () => {
  const all = measured(Object.fromEntries(MAIN_DESIGNS.map(({ id }) => [id, {}])));
  expect(comparedBy({ measurements: all })).toBe(all);
  expect(comparedBy({ measurements: measured({ single: {} }) })).toBe(SHIPPED["one-rack"]);
  expect(comparedBy({})).toBe(SHIPPED["one-rack"]);
});
