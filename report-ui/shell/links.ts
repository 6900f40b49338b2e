import type { FigureId } from "../../evaluation/figures/definitions.ts";
import type { Plan } from "../../runs/plan.ts";
import { formatRoute, type Settings } from "./route.ts";

/** Returns the address of a claim of the evaluated document, such as "SD-2". */
export function claimAddress(claim: string): string {
  return formatRoute({ at: "document", settings: { claim } });
}

/** Returns the address of a figure in the comparison, with its runs. @param settings the system and the needs */
export function figureAddress(figure: FigureId, design: string, settings: Settings): string {
  return formatRoute({ at: "comparison", settings: { ...settings, figure, design } });
}

/** Returns the address at which a plan runs. */
export function planAddress(plan: Plan, file?: string): string {
  return formatRoute({ at: "open-run", screen: "story", run: { plan, file } });
}
