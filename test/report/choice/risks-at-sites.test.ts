import { expect, test } from "vitest";
import { readSystem } from "../../../evaluation/choice/read-system.ts";
import { adviseSites } from "../../../evaluation/choice/sites/advise.ts";
import { noMeasurements, withSeed } from "../../../evaluation/saved/measurements.ts";
import { risksOf } from "../../../report/choice/risks.ts";
import { named } from "../../evaluation/support/measured.ts";
import { saying } from "../../support/saying.ts";

test("a seed that confirms the formula leaves the gravest risk in its place", () => {
  const sites = { east: { machines: 1 }, central: { machines: 1 }, west: { machines: 1 } };
  const { system } = readSystem({ sites, roundTrip: { "node-node": "2ms" }, needs: { writeP99: "1h" } });
  const designs = [named("raft:read-index")];
  const { choice, measurements } = adviseSites(designs, noMeasurements(system, "quick"));
  const load = measurements.calculated.find(({ experiment }) => experiment === "load");
  const runs = withSeed(measurements, load, { seed: 1, build: "1234567", date: "2026-12-23", values: load.values });
  const confirmed = risksOf(adviseSites(designs, runs).choice, "en");
  expect(confirmed[0]).toBe(risksOf(choice, "en")[0]);
  expect(confirmed.at(-1)).toMatch(saying("choice-sure-few", { seeds: 1 }));
});
