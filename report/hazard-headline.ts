/** The headline of the page, which follows from the cells of the table of hazards. */

import { worstCell, worstFirst, type HazardRow } from "./hazard-table.ts";
import { describeDamage, groupName, rowName } from "./hazard-text.ts";
import { say, type Language } from "./messages/render.ts";

/** Returns the outcome of a row that matters most, in the table or in another scenario. */
export function worstOutcome(row: HazardRow): HazardRow["elsewhere"] {
  return row.elsewhere ?? worstCell([row]);
}

/**
 * Says how the user's design did, or else the shared disk and the recommended mode. Of several designs of the user's,
 * one that broke a promise comes first, and one that passed last. Undefined if the table does not speak for the
 * recommended mode.
 */
export function hazardHeadline(
  rows: readonly HazardRow[],
  chosen: string | undefined,
  language: Language,
): string | undefined {
  const own = rows.filter(({ group }) => group === "own");
  const subject = own.find((row) => worstOutcome(row)?.isBroken) ?? own.find((row) => !hasPassed(row)) ?? own[0];
  if (subject !== undefined) return ownHeadline(subject, language);
  const pick = rows.find(({ topology }) => topology === chosen);
  if (pick === undefined || !hasPassed(pick)) return undefined;
  const passed = say(language, "overview-passed", {
    design: groupName(pick, language),
    mode: rowName(pick, language),
    count: pick.cells.length,
  });
  const sharedDisk = rows.filter(({ family }) => family === "shared-disk").flatMap(({ cells }) => cells);
  return sharedDisk.some(({ result }) => result === "failed-reads")
    ? say(language, "overview-disk-broke", { passed })
    : passed;
}

function ownHeadline(row: HazardRow, language: Language): string {
  const [design, worst] = [row.topology, worstOutcome(row)];
  if (hasPassed(row)) return say(language, "overview-own-passed", { design, count: row.cells.length });
  // A mild harm that breaks a promise must not hide a worse one that the design allows.
  const [greatest] = row.cells.filter(({ harm }) => harm !== undefined).sort(worstFirst);
  if (worst?.isBroken && greatest !== undefined && worstFirst(greatest, worst) < 0) {
    return say(language, "overview-own-harm-apart", { design, harm: describeDamage(greatest, language) });
  }
  if (worst?.harm === undefined)
    return say(language, worst?.isBroken ? "overview-own-broken" : "overview-own-untested", { design });
  const harm = describeDamage(worst, language);
  return say(language, worst.isBroken ? "overview-own-harm-broken" : "overview-own-harm", { design, harm });
}

function hasPassed({ cells, elsewhere, isJudged }: HazardRow): boolean {
  return isJudged && elsewhere === undefined && cells.every(({ result }) => result === "safe");
}
