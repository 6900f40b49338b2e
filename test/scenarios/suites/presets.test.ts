import { expect, test } from "vitest";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { PRESETS } from "../../../scenarios/suites/presets.ts";

test.each([...PRESETS])("%s runs only on modes that hold in its general scenario", (name, { of }) => {
  const topologies = [...(scenarios.get(name)?.expectations.keys() ?? [])];
  const expected = topologies.map((topology) => scenarios.get(of)?.expectations.get(topology)?.kind);
  expect(new Set(expected)).toEqual(new Set(["holds"]));
});
