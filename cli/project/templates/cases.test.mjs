import { existsSync } from "node:fs";
import { assertCases, hunt } from "faultline/test";
import { test } from "vitest";
import design from "./design.mjs";

const TIMEOUT = 600_000;

// These runs are the same each time. The command `faultline hunt` searches longer, and with new seeds.
test("a short hunt finds nothing", () => hunt(design, { runs: 8 }), TIMEOUT);

// A hunt saves each finding in the folder "cases". Commit the case with your repair.
test.runIf(existsSync("cases"))("the findings stay repaired", () => assertCases("cases", { variants: 0 }), TIMEOUT);
