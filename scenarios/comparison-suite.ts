import type { Scenario } from "../runs/scenario.ts";
import type { Suite, SuiteEntry } from "../runs/suite.ts";
import { HAZARDS } from "./hazards/all.ts";
import { WITHIN_SEEDS } from "./hazards/expectations.ts";
import { crashHazard } from "./hazards/lost-primary.ts";
import { suiteCases } from "./kept-cases.ts";

/** The rows of the table of hazards, in groups that share a heading. Each design is there as proposed and as corrected. */
export const COMPARED_MODES = {
  single: ["single"],
  "shared-disk": ["shared-disk:as-written", "shared-disk:careful"],
  "wal-async": ["wal-stream:async"],
  "wal-semi": ["wal-stream:semi:as-written", "wal-stream:semi", "wal-stream:semi:supervised"],
  raft: ["raft:as-written", "raft:read-index", "raft:lease"],
  sharded: ["sharded:as-written", "sharded:read-index"],
} as const;

const compared: readonly string[] = Object.values(COMPARED_MODES).flat();

/** For a mode that is not in the table, and has no flaw to show. */
const FEW_SEEDS = 3;

function entryOf({ name }: Scenario, topologies: readonly string[], seeds = WITHIN_SEEDS): SuiteEntry {
  return { scenario: name, topologies, seeds };
}

/**
 * Runs the modes of the table under the four hazards, and the saved cases. The other modes meet only the crash. It comes
 * first, because `faultline why` explains the first scenario of a report unless it is told another.
 */
export const comparison: Suite = {
  name: "comparison",
  summary: "every design under the four hazards: what npm start compares",
  entries: [
    entryOf(crashHazard, compared),
    ...[...crashHazard.expectations]
      .filter(([topology]) => !compared.includes(topology))
      .map(([topology, { kind }]) => entryOf(crashHazard, [topology], kind === "holds" ? FEW_SEEDS : WITHIN_SEEDS)),
    ...HAZARDS.filter(({ scenario }) => scenario !== crashHazard).map(({ scenario }) => entryOf(scenario, compared)),
  ],
  cases: suiteCases(),
};
