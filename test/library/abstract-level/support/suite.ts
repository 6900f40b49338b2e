import { createRequire } from "node:module";
import { describe } from "vitest";
import type { FaultlineLevel, FaultlineLevelOptions } from "../../../../library/abstract-level/faultline-level.ts";
import { tapeTest } from "./tape.ts";

type Suite = (options: {
  readonly test: typeof tapeTest;
  readonly factory: (options?: FaultlineLevelOptions<string, string>) => FaultlineLevel;
}) => void;

/** Defines the tests that abstract-level has for its implementations. `create` makes a new database for each. */
export function abstractLevelSuite(create: (options?: FaultlineLevelOptions<string, string>) => FaultlineLevel): void {
  const suite = createRequire(import.meta.url)("abstract-level/test/index.js") as Suite;
  // Its set-ups and teardowns are tests too, so it is one sequence, even if other tests are shuffled.
  describe("in its own order", { shuffle: false }, () => suite({ test: tapeTest, factory: create }));
}
