import { test } from "vitest";
import { plantedDesignBugs } from "../../../scenarios/bugs/catalogue.ts";
import { THOROUGH } from "../../support/thorough.ts";
import { expectTrueStory } from "./told.ts";

// Their runs take as long as all other stories together, so they have a file, and thus a thread, of their own.
const bugs = [...plantedDesignBugs].filter(([, { topology }]) => topology.id.startsWith("sharded:"));

test.runIf(THOROUGH).each(bugs)("the story of planted bug %s is true", (_, { hunt, topology }) =>
  expectTrueStory(hunt.scenario, topology.id, hunt.seeds),
);
