import { allSettings } from "../evaluation/choice/design-settings.ts";
import type { OwedRow } from "../runs/results/named-rows.ts";
import type { Scenario } from "../runs/scenario.ts";
import { toleratesKind, type FaultKind } from "../topologies/definition/fault-model.ts";
import type { Topology } from "../topologies/definition/topology.ts";

/**
 * Returns the rows with which the test of a scenario begins.
 *
 * @param designs all on which the test runs
 * @param areDefaults whether neither the scenario nor the user has chosen those designs
 */
export function openLedger(
  scenario: Pick<Scenario, "listOwed">,
  designs: readonly Topology[],
  areDefaults = false,
): OwedRow[] {
  // One plan may serve several designs, so a setting that Faultline or one of them declares need not be read by each.
  const declared = listDeclaredSettings(designs);
  const rows = (scenario.listOwed?.() ?? []).filter(({ kind, name }) => kind !== "setting" || !declared.includes(name));
  const fitsSome = ({ name }: OwedRow): boolean =>
    name === "operator" || designs.some(({ faultModel }) => toleratesKind(faultModel, name as FaultKind));
  return rows.map((row) =>
    areDefaults && row.kind === "fault" && fitsSome(row) ? { ...row, ifApplicable: true } : row,
  );
}

/** Returns the names of Faultline's own settings, and of those that some designs declare. */
export function listDeclaredSettings(designs: readonly Topology[]): string[] {
  return [...allSettings(), ...designs.flatMap(({ settings = {} }) => Object.keys(settings))];
}
