import type { Scenario } from "../runs/scenario.ts";
import { scenarios, scenariosOfDesigns } from "../scenarios/catalogue.ts";
import { FAMILIES, type BuiltInFamily, findFamily } from "../topologies/families.ts";
import { scenarioSummary } from "../messages/catalogue.ts";
import type { Language } from "../messages/render.ts";

/** The groups in display order. Their titles are the messages `scenario-group-ID`. */
const GROUPS: readonly ScenarioGroup[] = ["own", "several", ...FAMILIES.map(({ name }) => name)];

export type ScenarioGroup = BuiltInFamily | "own" | "several";

/**
 * Returns the design that a scenario is about. Many scenarios include the single node only as a baseline, so it counts
 * only if there is no other design.
 */
export function scenarioGroupOf(name: string): ScenarioGroup {
  const scenario = scenarios.get(name);
  if (scenario === undefined) return "own";
  const families = new Set([...scenario.expectations.keys()].flatMap((mode) => findFamily(mode)?.name ?? []));
  const [only = "single", second] = [...families].filter((family) => family !== "single");
  return second === undefined ? only : "several";
}

/** Sorts things into groups, and leaves out empty ones. */
export function grouped<Item>(
  items: readonly Item[],
  groupOf: (item: Item) => ScenarioGroup,
): { readonly group: ScenarioGroup; readonly members: Item[] }[] {
  const groups = items.map(groupOf);
  return GROUPS.map((group) => ({ group, members: items.filter((_, place) => groups[place] === group) })).filter(
    ({ members }) => members.length > 0,
  );
}

/** Returns the scenarios of the built-in designs whose name, summary or topologies contain all words of a text. */
export function findScenarios(text: string, language: Language): Scenario[] {
  const words = text.toLowerCase().split(/\s+/);
  return scenariosOfDesigns.filter(({ name, summary, expectations }) => {
    const about = [name, scenarioSummary(name, summary, language), ...expectations.keys()].join(" ").toLowerCase();
    return words.every((word) => about.includes(word));
  });
}
