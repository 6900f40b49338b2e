import { createRequire } from "node:module";
import type { FaultlineLevel, FaultlineLevelOptions } from "../../../../library/abstract-level/faultline-level.ts";
import { tapeTest } from "./tape.ts";

type Suite = (options: {
  readonly test: typeof tapeTest;
  readonly factory: (options?: FaultlineLevelOptions<string, string>) => FaultlineLevel;
}) => void;

/** Defines the tests that abstract-level has for its implementations. `create` makes a new database for each. */
export function abstractLevelSuite(create: (options?: FaultlineLevelOptions<string, string>) => FaultlineLevel): void {
  const suite = createRequire(import.meta.url)("abstract-level/test/index.js") as Suite;
  suite({ test: tapeTest, factory: create });
}
