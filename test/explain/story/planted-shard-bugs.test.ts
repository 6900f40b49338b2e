import { test } from "vitest";
import { plantedDesignBugs } from "../../../scenarios/bugs/catalogue.ts";
import { expectTrueStory } from "./told.ts";

// Their runs take as long as all other stories together, so they have a file, and thus a thread, of their own.
const bugs = [...plantedDesignBugs].filter(([, { topology }]) => topology.id.startsWith("sharded:"));

test.each(bugs)("planted bug %s is caught, and its story is true", { tags: ["long"] }, (_, { hunt, topology }) =>
  expectTrueStory(hunt.scenario, topology.id, hunt.seeds),
);
