import { test } from "vitest";
import { plantedDesignBugs } from "../../../scenarios/bugs/catalogue.ts";
import { expectTrueStory } from "./told.ts";

const bugs = [...plantedDesignBugs].filter(([, { topology }]) => !topology.id.startsWith("sharded:"));

test.each(bugs)("planted bug %s is caught, and its story is true", { tags: ["long"] }, (_, { hunt, topology }) =>
  expectTrueStory(hunt.scenario, topology.id, hunt.seeds),
);
