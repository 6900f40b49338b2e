import { existsSync } from "node:fs";
import { join } from "node:path";
import { assertCases, hunt } from "faultline/test";
import { test } from "vitest";
import design from "./design.mjs";

const TIMEOUT = 600_000;
const CASES = join(import.meta.dirname, "cases");

// These runs are the same each time. The command `faultline hunt` searches longer, and with new seeds.
test("a short hunt finds nothing", () => hunt(design, { runs: 20 }), TIMEOUT);

// A hunt saves each finding in the folder "cases". Commit the case with your repair.
test.runIf(existsSync(CASES))("the findings stay repaired", () => assertCases(CASES, { variants: 0 }), TIMEOUT);
