import { DEFINITIONS, type Definition } from "../../evaluation/figures/definitions.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { mainDesignsFor } from "../../evaluation/standard-systems.ts";
import { numberOfWorkers } from "../../terminal/arguments.ts";
import { isOwnOrVariant } from "../../topologies/definition/family.ts";
import { shippedFor } from "../compare/compare-system.ts";
import { withEvaluator } from "../compare/evaluator.ts";
import { loadDesigns } from "../compare/own-designs.ts";
import { readSystemFile } from "../compare/system-file.ts";
import type { CommandContext } from "../shell/command.ts";
import { YEARLY_LOSS, type ExplainedFigure } from "./metric-names.ts";

/**
 * Returns the runs of a figure on the system of a file, and makes those that neither the product nor its cache has.
 *
 * @param design undefined for all main designs
 * @throws UsageError
 */
export async function measureOn(
  file: string,
  design: string | undefined,
  id: ExplainedFigure,
  context: CommandContext,
): Promise<Measurements> {
  const { system } = readSystemFile(file);
  const designs = design === undefined ? mainDesignsFor(system) : await loadDesigns([design]);
  const shipped =
    id === "needless-failovers" ? undefined : shippedFor({ system, designs, size: "quick", seeds: undefined });
  const missing = designs.filter((each) => shipped === undefined || isOwnOrVariant(each.id));
  if (shipped !== undefined && missing.length === 0) return { ...shipped, system };
  const { from }: Definition = DEFINITIONS[id === YEARLY_LOSS ? "lost-writes" : id];
  return withEvaluator({ workers: numberOfWorkers(undefined) }, context, async (evaluator) => {
    for (const topology of missing) {
      const experiments = from(topology, evaluator.measurementsOf([topology], system));
      const only = experiments.map((experiment) => ({ design: topology.id, experiment }));
      const title = context.err.say("phase-candidate", { design: topology.id });
      await evaluator.measure(system, { designs: [topology], only, seeds: undefined, title });
    }
    return evaluator.measurementsOf(missing, system);
  });
}
