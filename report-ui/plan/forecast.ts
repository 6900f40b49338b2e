import type { PlannedFault } from "../../runs/faults/fault.ts";
import { definitionOf } from "../../runs/faults/fault-table.ts";
import type { Plan } from "../../runs/plan.ts";
import { toleratedAs, type FaultKind } from "../../topologies/fault-model.ts";
import type { Topology } from "../../topologies/topology.ts";

/**
 * What will become of a planned fault:
 *
 * - `strikes`: the design claims to tolerate it.
 * - `limited`: it does so only on some machines at a time.
 * - `withheld`: it does not.
 * - `inapplicable`: the design has no machine or part that it could strike.
 */
export type Forecast = "strikes" | "limited" | "withheld" | "inapplicable";

/** Says before a run what will become of a planned fault. */
export function forecast({ fault: { kind }, on }: PlannedFault, plan: Plan, topology: Topology): Forecast {
  if (!hasTarget(kind, on.role, plan, topology)) return "inapplicable";
  return toleranceOf(kind, topology);
}

/** Returns whether a design claims to tolerate a kind of fault. */
export function toleranceOf(kind: FaultKind, { faultModel }: Topology): Exclude<Forecast, "inapplicable"> {
  const limit = kind === "operator" ? "any" : faultModel.within.get(toleratedAs(kind));
  return limit === undefined ? "withheld" : limit === "any" ? "strikes" : "limited";
}

function hasTarget(kind: FaultKind, role: PlannedFault["on"]["role"], plan: Plan, topology: Topology): boolean {
  const { nodes, sharedDisk } = topology.place(plan.cluster);
  const { strikes, crash, ...definition } = definitionOf(kind);
  if (strikes === "disk-server") return sharedDisk !== undefined;
  if (role === "operator") return strikes === "network";
  if (role === "client")
    return strikes === "network" || strikes === "clock" || (strikes === "process" && crash !== true);
  if ((role === "disk" || role === "shared-disk") && sharedDisk !== undefined) {
    return strikes === "disk" || strikes === "network" || "strikeDiskServer" in definition;
  }
  if (role !== "node" && !topology.roles.some((rule) => rule.role === role)) return false;
  const onDisk = strikes === "disk" || strikes === "own-disk";
  return !onDisk || nodes.some(({ mounts }) => mounts.includes("local"));
}
