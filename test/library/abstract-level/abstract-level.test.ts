// @module-tag posix
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe } from "vitest";
import { FaultlineLevel } from "../../../library/abstract-level/faultline-level.ts";
import { SimulatedMachine } from "../../../library/engine/simulated-machine.ts";
import { abstractLevelSuite } from "./support/suite.ts";

// The suite opens 1,500 databases. Each lock on the real disk takes a process of its own, so `npm run test:level` runs that part.
if (process.env["MODE"] === "real-disk") {
  describe("abstract-level's own suite on the real disk", () => {
    const folder = mkdtempSync(join(tmpdir(), "faultline-level-"));
    afterAll(() => rmSync(folder, { recursive: true }));
    let databases = 0;
    abstractLevelSuite((options) => new FaultlineLevel(join(folder, String(databases++)), options));
  });
} else {
  describe("abstract-level's own suite on the simulated disk", () => {
    const machine = new SimulatedMachine();
    let databases = 0;
    abstractLevelSuite((options) => new FaultlineLevel(machine.onDisk(`/${databases++}`), options));
  });
}
