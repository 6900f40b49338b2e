/** Says how the runs of a design differ from those of its neighbours in a column or a chart. */

import { machinesOf, readsAtAnyNode } from "../../evaluation/deployment.ts";
import type { System } from "../../evaluation/system.ts";
import { say, type Language } from "../../messages/render.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

/** Returns the design's number of machines, or undefined if it is that of the system. */
export function machinesText(design: Topology, system: System, language: Language): string | undefined {
  const count = machinesOf(design, system);
  if (count === system.machines.count) return undefined;
  return say(language, count === 1 ? "pick-one-machine" : "pick-machines", { count });
}

/** Returns a sentence for each way in which some of the designs differ from the system, or from reads at the primary. */
export function conditionNotes(
  designs: readonly Topology[],
  system: System,
  language: Language,
  nameOf = (id: string): string => id,
): string[] {
  const list = (items: readonly Topology[]): string =>
    items.map(({ id }) => nameOf(id)).join(say(language, "list-comma"));
  const machinesIn = (design: Topology): string | undefined => machinesText(design, system, language);
  const resized = [...new Set(designs.flatMap((design) => machinesIn(design) ?? []))].map((label) =>
    say(language, "overview-labelled", { label, text: list(designs.filter((each) => machinesIn(each) === label)) }),
  );
  const spreading = designs.filter(readsAtAnyNode);
  return [
    ...(resized.length === 0
      ? []
      : [say(language, "measured-with-machines", { designs: resized.join(say(language, "list-semicolon")) })]),
    ...(spreading.length === 0 ? [] : [say(language, "measured-with-any-node", { designs: list(spreading) })]),
  ];
}
