import { assertHolds, hunt } from "faultline/test";
import { test } from "vitest";
import design from "./design.mjs";
import scenario from "./scenario.mjs";

const TIMEOUT = 120_000;

// These runs are the same each time. The command `faultline hunt` searches longer, and with new seeds.
test("a short hunt finds nothing", () => hunt(design, { runs: 50 }), TIMEOUT);

test("the design keeps its promises in my scenario", () => assertHolds(scenario, { design, seeds: 50 }), TIMEOUT);
