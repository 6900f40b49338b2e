import { test } from "vitest";
import { plantedDesignBugs } from "../../../scenarios/bugs/catalogue.ts";
import { THOROUGH } from "../../support/thorough.ts";
import { expectTrueStory } from "./told.ts";

// Their runs take as long as all other stories together, so only the thorough mode has them.
const bugs = [...plantedDesignBugs].filter(([, { topology }]) => topology.id.startsWith("sharded:"));

test.runIf(THOROUGH).each(bugs)(
  "planted bug %s is caught, and its story is true",
  { tags: ["slow"] },
  (_, { hunt, topology }) => expectTrueStory(hunt.scenario, topology.id, hunt.seeds),
);
