import type { Expectation } from "../../runs/scenario.ts";
import { violates } from "../suites/expectations.ts";

/** The modes that are expected to keep their promises. */
export const CAREFUL = ["sharded:read-index", "sharded:lease"] as const;

/** Expects the proposal as written to return old values, and allows everything that old values and lost keys cause. */
export function asWritten(withinSeeds: number): [topology: string, expectation: Expectation] {
  const expectation = violates(
    "nonlinearizable",
    "SH-10",
    withinSeeds,
    "lost-write",
    "resurrected-value",
    "session-broken",
    "stale-read",
    "lost-element",
    "lost-transfer",
    "wrong-total",
    "transaction-anomaly",
  );
  return ["sharded:as-written", expectation];
}
