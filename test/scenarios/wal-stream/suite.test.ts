import { expect, test } from "vitest";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { walStreamClaims } from "../../../scenarios/claims/wal-stream.ts";
import { modesOf, type Suite } from "../../../runs/suite.ts";
import { suites } from "../../../scenarios/suites/suites.ts";
import { walStreamScenarios } from "../../../scenarios/wal-stream/all.ts";

test("suite wal-stream runs each scenario on each topology, and judges WS-1 to WS-11", () => {
  const modes = modesOf(suites.get("wal-stream") as Suite, scenarios);
  const run = new Set(modes.map((mode) => `${mode.scenario.name} ${mode.topology}`));
  for (const { name, expectations } of walStreamScenarios) {
    // The suite for Raft covers the expectations for Raft.
    for (const topology of [...expectations.keys()].filter((id) => !id.startsWith("raft:")))
      expect(run.has(`${name} ${topology}`), `${name} on ${topology}`).toBe(true);
  }
  for (const { expectation, seeds } of modes) {
    if (expectation.kind === "violates") expect(seeds).toBeGreaterThanOrEqual(expectation.withinSeeds);
  }
  expect(walStreamClaims.map(({ id }) => id)).toEqual(Array.from({ length: 11 }, (_, index) => `WS-${index + 1}`));
});
