import { readFileSync } from "node:fs";
import JSON5 from "json5";
import { expect } from "vitest";
import { readSystem, unstatedNeeds } from "../../../evaluation/choice/read-system.ts";
import { adviseSites, type SiteAdvice } from "../../../evaluation/choice/sites/advise.ts";
import { noMeasurements, type Measurements } from "../../../evaluation/saved/measurements.ts";
import { mainDesignsFor } from "../../../evaluation/standard-systems.ts";

export const DEPLOYMENTS = [
  "witness",
  "three-continents",
  "preferred-leader",
  "follower-reads",
  "standby-site",
  "two-data-centres",
] as const;

export function readDeployment(name: (typeof DEPLOYMENTS)[number]): string {
  return readFileSync(new URL(`../../../examples/sites/${name}.json5`, import.meta.url), "utf8");
}

/** Returns the advice for the content of a system file, from the formula and from the runs that are given. */
export function advised(file: object | string, runs?: Measurements): SiteAdvice {
  const { system, defaults, mistakes } = readSystem(typeof file === "string" ? JSON5.parse(file) : file);
  expect(mistakes).toEqual([]);
  return adviseSites(mainDesignsFor(system), runs ?? noMeasurements(system, "quick"), {
    unstated: unstatedNeeds(defaults),
  });
}
