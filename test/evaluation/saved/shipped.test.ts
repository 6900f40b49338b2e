import { expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { figureOf, MIN_SEEDS } from "../../../evaluation/figures/figures.ts";
import { comparedBy, SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS, STANDARD_NAMES, STANDARD_SYSTEMS } from "../../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM } from "../../../evaluation/system.ts";
import { measured, named } from "../support/measured.ts";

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

test("a user's measurements of a standard system stand beside the shipped ones of other designs", () => {
  const all = comparedBy({ measurements: measured({ single: { rate: { rate: 7 } } }) });
  const rateOf = (design: string, measurements = all) => figureOf("highest-rate", named(design), measurements)?.value;
  expect([rateOf("single"), rateOf("raft:lease")]).toEqual([7, rateOf("raft:lease", SHIPPED["one-rack"])]);
});

test("those of another system decide a report's recommendation only if they have every main design", () => {
  const system = { ...DEFAULT_SYSTEM, load: { ...DEFAULT_SYSTEM.load, rate: 70 } };
  const all = measured(Object.fromEntries(MAIN_DESIGNS.map(({ id }) => [id, {}])), system);
  expect(comparedBy({ measurements: all })).toBe(all);
  expect(comparedBy({ measurements: measured({ single: {} }, system) })).toBe(SHIPPED["one-rack"]);
  expect(comparedBy({})).toBe(SHIPPED["one-rack"]);
});
