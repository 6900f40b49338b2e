/** Finds the smallest sets of a design's repairs that keep its results. */

import { isOwnDesign } from "../../topologies/definition/family.ts";
import { MODE_SWITCHES, type SwitchedTopology } from "../../topologies/definition/switches.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { nameVariant, parseVariant } from "../../topologies/definition/variant-name.ts";
import { topologyNamed } from "../catalogue.ts";
import { parametersOf, readChanges, writeChange } from "./parameters.ts";

export interface Repairs {
  /** Each is written as a change, such as "leases" or "no-lock". */
  readonly names: readonly string[];
  /** Returns the name of the variant that lacks some of them. */
  without(removed: readonly string[]): string;
}

/**
 * Lists the repairs of a design: the switches in which it differs from the document's sketch, the switches of a user's
 * design that are on, and the other changes in its name.
 */
export function repairsOf({ id }: Topology): Repairs {
  const { base, changes } = parseVariant(id);
  const design = topologyNamed(base) as SwitchedTopology;
  const changed = readChanges(design, changes);
  const sketch = design[MODE_SWITCHES]?.sketch;
  const parameters = parametersOf(design).map((parameter) => {
    const { name, type, usual } = parameter;
    const unrepaired = sketch?.[name] ?? (type === "switch" && isOwnDesign(base) ? false : usual);
    const value = changed[name] ?? usual;
    return { parameter, value, unrepaired, repair: value === unrepaired ? undefined : writeChange(parameter, value) };
  });
  return {
    names: parameters.flatMap(({ repair }) => repair ?? []),
    without: (removed) =>
      nameVariant({
        base,
        changes: parameters.flatMap(({ parameter, value, unrepaired, repair }) => {
          const left = repair !== undefined && removed.includes(repair) ? unrepaired : value;
          return left === parameter.usual ? [] : writeChange(parameter, left);
        }),
      }),
  };
}

/**
 * Returns the smallest sets of repairs that must not all be missing. A set of one is a repair that is needed by itself.
 * Leaving out one at a time would miss the larger sets, whose repairs stand in for each other. The search ends when every
 * way of keeping one repair of each set has been tried, and does no harm.
 *
 * @param harms says for each of several sets of repairs whether the results get worse without it
 */
export async function findNeededSets(
  repairs: readonly string[],
  harms: (removals: readonly (readonly string[])[]) => Promise<readonly boolean[]>,
): Promise<string[][]> {
  const alone = await harms(repairs.map((repair) => [repair]));
  const sets = repairs.filter((_, at) => alone[at]).map((repair) => [repair]);
  for (;;) {
    const removals = pickOneOfEach(sets)
      .map((kept) => repairs.filter((repair) => !kept.includes(repair)))
      .filter((removed) => removed.length > 1);
    let harmful = removals[(await harms(removals)).indexOf(true)];
    if (harmful === undefined) return sets;
    for (const repair of harmful) {
      const fewer: string[] = harmful.filter((other) => other !== repair);
      if ((await harms([fewer]))[0] === true) harmful = fewer;
    }
    sets.push(harmful);
  }
}

function pickOneOfEach([first, ...others]: readonly (readonly string[])[]): string[][] {
  if (first === undefined) return [[]];
  return pickOneOfEach(others).flatMap((rest) => first.map((each) => [each, ...rest]));
}
