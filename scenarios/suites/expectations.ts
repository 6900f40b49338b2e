import type { Expectation, FindingKind } from "../../runs/scenario.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { CAREFUL_DESIGNS } from "../../topologies/families.ts";

const HOLDS: Expectation = { kind: "holds" };

/** Expects that these topologies keep their promises. */
export function hold(...topologies: readonly string[]): [topology: string, expectation: Expectation][] {
  return topologies.map((topology) => [topology, HOLDS]);
}

/**
 * Expects that every careful mode keeps its promises, or each one that has what a scenario needs. Entries that come
 * later replace these. An entry before them makes its mode the scenario's main one.
 */
export function holdEverywhere(canRun: (design: Topology) => boolean = () => true): ReturnType<typeof hold> {
  return hold(...CAREFUL_DESIGNS.filter(canRun).map(({ id }) => id));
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
