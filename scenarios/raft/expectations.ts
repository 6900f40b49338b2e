import { hold } from "../suites/expectations.ts";
import type { Expectation, FindingKind } from "../../runs/scenario.ts";

/** Expects a finding in a Raft that reads locally, and also allows the findings in `also`. */
export function asWritten(finding: FindingKind, ...also: readonly FindingKind[]): Expectation {
  return { kind: "violates", finding, withinSeeds: 20, also };
}

/** The modes that keep their promises. */
export const CAREFUL = ["raft:read-index", "raft:lease", "raft:leader"] as const;

/** A mode that waits for the commit must show none of these. */
const LOSSES: readonly FindingKind[] = ["lost-element", "lost-transfer"];

/** Returns the expectations for all Raft modes: the careful modes hold, those that read locally do not. */
export function raftModes(
  finding: FindingKind,
  ...also: readonly FindingKind[]
): readonly (readonly [topology: string, expectation: Expectation])[] {
  return [
    ...hold(...CAREFUL),
    ["raft:local-reads", asWritten(finding, ...also.filter((kind) => !LOSSES.includes(kind)))],
    ["raft:as-written", asWritten(finding, "lost-write", ...also)],
  ];
}
