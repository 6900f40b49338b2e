import type { Duration } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";

/** A step that an operator takes on a node with a role. */
export function stepOf(at: Duration, role: "leader" | "node", choice: number, action: string): PlannedFault {
  return { at, lasts: 0, duringWrite: false, on: { role, choice }, fault: { kind: "operator", action } };
}
