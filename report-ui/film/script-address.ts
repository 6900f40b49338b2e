import type { HazardId } from "../../scenarios/hazards/all.ts";
import { addressSettingsOf } from "../playground/session-address.ts";
import { formatRoute } from "../shell/route.ts";
import { stageScript } from "./cast.ts";
import { FILMS } from "./recorded-films.ts";
import { hasScript } from "./scripts.ts";

/**
 * Returns the address at which the playground carries out the script of a hazard on a design. It is undefined for a
 * hazard without a script, and for a design whose roles were not recorded, such as a user's own.
 */
export function scriptAddress(hazard: HazardId, design: string): string | undefined {
  const cast = Object.hasOwn(FILMS.casts, design) ? FILMS.casts[design] : undefined;
  if (!hasScript(hazard) || cast === undefined) return undefined;
  const settings = Object.entries(addressSettingsOf(stageScript(hazard, design, cast).session));
  const given = settings.filter((setting): setting is [string, string] => setting[1] !== undefined);
  return formatRoute({ at: "playground", settings: Object.fromEntries(given) });
}
