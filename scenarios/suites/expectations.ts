import type { Expectation, FindingKind } from "../../runs/scenario.ts";

const HOLDS: Expectation = { kind: "holds" };

/** Expects that these topologies keep their promises. */
export function hold(...topologies: readonly string[]): [topology: string, expectation: Expectation][] {
  return topologies.map((topology) => [topology, HOLDS]);
}

/** Expects a finding within the given number of seeds, and also allows the findings in `also`. */
export function violates(
  finding: FindingKind,
  claim: string,
  withinSeeds: number,
  ...also: readonly FindingKind[]
): Expectation {
  return { kind: "violates", finding, claim, withinSeeds, also };
}
