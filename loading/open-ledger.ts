import type { OwedRow } from "../runs/results/named-rows.ts";
import type { Scenario } from "../runs/scenario.ts";
import { findFamily, topologies } from "../topologies/families.ts";
import { toleratesKind, type FaultKind } from "../topologies/definition/fault-model.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { withoutChanges } from "../topologies/definition/variant-name.ts";

/** The project's own tests show that the built-in scenarios catch their controls on the built-in designs. */
export function needsControls({ id }: Topology): boolean {
  return findFamily(withoutChanges(id)) === undefined;
}

/**
 * Returns the rows with which the test of a scenario on a design begins; undefined if the test keeps no ledger.
 *
 * @param designs all on which the scenario runs
 * @param areDefaults whether neither the scenario nor the user has chosen those designs
 */
export function openLedger(
  scenario: Pick<Scenario, "listOwed">,
  design: Topology,
  designs: readonly Topology[] = [design],
  areDefaults = false,
): OwedRow[] | undefined {
  if (scenario.listOwed === undefined) return needsControls(design) ? [] : undefined;
  // One plan may serve several designs, so a setting that Faultline or one of them declares need not be read by each.
  const declared = listDeclaredSettings(designs);
  const rows = scenario.listOwed().filter(({ kind, name }) => kind !== "setting" || !declared.includes(name));
  const fitsSome = ({ name }: OwedRow): boolean =>
    name === "operator" || designs.some(({ faultModel }) => toleratesKind(faultModel, name as FaultKind));
  return rows.map((row) =>
    areDefaults && row.kind === "fault" && fitsSome(row) ? { ...row, ifApplicable: true } : row,
  );
}

/** Returns the names of Faultline's own settings, and of those that some designs declare. */
export function listDeclaredSettings(designs: readonly Topology[]): string[] {
  return [...new Set([...topologies.values(), ...designs].flatMap(({ settings = {} }) => Object.keys(settings)))];
}
