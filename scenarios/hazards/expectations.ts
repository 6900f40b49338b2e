import type { Expectation, FindingKind } from "../../runs/scenario.ts";
import { hold, violates, holdEverywhere } from "../suites/expectations.ts";
import { asWritten as shardedAsWritten } from "../sharded/expectations.ts";

type Expected = readonly [topology: string, expectation: Expectation];

/** With this many seeds, a flaw that shows in half of all runs is missed only once in a thousand tries. */
export const WITHIN_SEEDS = 10;

/** Expects a finding that outdated or lost values cause, and allows the others that they cause. */
export function outdated(finding: FindingKind, claim: string): Expectation {
  const kinds: readonly FindingKind[] = ["nonlinearizable", "lost-write", "resurrected-value", "session-broken"];
  return violates(finding, claim, WITHIN_SEEDS, ...kinds.filter((kind) => kind !== finding));
}

/** Returns the expectations of a hazard for every mode. `own` overrides the expectations that all hazards share. */
export function expectationsWith(...own: readonly Expected[]): Map<string, Expectation> {
  const shared: Expected[] = [
    ...holdEverywhere(),
    ...hold("shared-disk:as-written", "wal-stream:async:as-written", "wal-stream:semi:as-written"),
    ["wal-stream:full:as-written", outdated("nonlinearizable", "WS-9")],
    ["raft:local-reads", violates("nonlinearizable", "RA-2", WITHIN_SEEDS)],
    ["raft:as-written", outdated("nonlinearizable", "RA-2")],
    shardedAsWritten(WITHIN_SEEDS),
  ];
  return new Map([...own, ...shared.filter(([topology]) => !own.some(([named]) => named === topology))]);
}

/** What is expected if the primary is cut off or crashes. */
export const PRIMARY_AWAY: readonly Expected[] = [
  ["wal-stream:semi:as-written", outdated("lost-write", "WS-8")],
  ["raft:as-written", outdated("lost-write", "RA-9")],
  ["wal-stream:async:as-written", violates("divergence", "WS-5", WITHIN_SEEDS, "no-convergence")],
];

/**
 * The loss of a fixed primary's disk is beyond the fault model, and so is that of the only coordinator in most seeds.
 */
export const DISK_LOST: readonly Expected[] = [
  ...PRIMARY_AWAY,
  ...hold("wal-stream:async:as-written"),
  shardedAsWritten(4 * WITHIN_SEEDS),
];
