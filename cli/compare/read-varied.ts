/** Reads which settings of a design `tune --vary` and `compare --sweep` are to vary. */

import type { System } from "../../evaluation/system.ts";
import { isFollower, parseRange } from "../../evaluation/variants/change-setting.ts";
import { isOfLayout, listDeployed } from "../../evaluation/variants/deployed.ts";
import type { ValueRange } from "../../evaluation/variants/steps.ts";
import { describeVariantError } from "../../explain/describe-setting.ts";
import { offerParameters, readChanges, VariantError } from "../../scenarios/definition/parameters.ts";
import { didYouMean } from "../../terminal/arguments.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { parseVariant } from "../../topologies/definition/variant-name.ts";

/** Lists the names of the settings that can vary on a system. */
export function listVariable(design: Topology, system: System): string[] {
  return listDeployed(design, system).flatMap(({ name }) => (isOfLayout(design, name) ? [] : name));
}

/**
 * Returns the settings to vary, each with its range if it has one. By default, these are the operator's, apart from those
 * that follow another one, and those that the name of the design gives.
 *
 * @param given such as "leaseTerm=1s..30s,acknowledge"
 * @throws UsageError
 */
export function readVaried(
  given: string | undefined,
  design: Topology,
  system: System,
): Map<string, ValueRange | undefined> {
  const names = listVariable(design, system);
  if (given === undefined) {
    const all = listDeployed(design, system);
    const fixed = readChanges(design, parseVariant(design.id).changes);
    const offered = offerParameters(design).main.map(({ name }) => name);
    const free = all.filter((each) => offered.includes(each.name) && !all.some((other) => isFollower(each, other)));
    return new Map(free.flatMap(({ name }) => (names.includes(name) && !(name in fixed) ? [[name, undefined]] : [])));
  }
  return new Map(
    given.split(/[,，]/).map((word) => {
      const [name = "", range] = word.trim().split(/=(.*)/);
      if (!names.includes(name)) throw unknownSetting("--vary", design, name, names);
      return [name, range === undefined ? undefined : readRange("--vary", design, system, name, range)];
    }),
  );
}

export function unknownSetting(option: string, design: Topology, name: string, names: readonly string[]): UsageError {
  const id = isOfLayout(design, name) ? "error-vary-layout" : "error-vary-name";
  const valid = names.length === 0 ? [] : [text("error-valid", { names: names.join(", ") })];
  return new UsageError(text(id, { option, design: design.id, name }), ...didYouMean(name, names), ...valid);
}

/** Reads a range such as "1s..30s". @throws UsageError unless the design allows both ends */
export function readRange(option: string, design: Topology, system: System, name: string, given: string): ValueRange {
  try {
    const range = parseRange(design, system, name, given);
    if (range === undefined) throw new UsageError(text("error-vary-range", { option, name, text: given }));
    return range;
  } catch (error) {
    if (error instanceof VariantError) throw new UsageError(describeVariantError(design.id, error));
    throw error;
  }
}
