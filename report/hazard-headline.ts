/** Derives the page's headline, and its answer to the evaluated document's question, from the table of hazards. */

import { figureIn } from "./designs/design-rows.ts";
import { familyOf } from "../topologies/family.ts";
import { fullName } from "../messages/design-names.ts";
import { worstCell, worstFirst, type HazardRow, type HazardTable } from "./hazard-table.ts";
import { describeDamage, groupName, rowFigure, rowName } from "./hazard-text.ts";
import { say, type Language } from "../messages/render.ts";

/** Returns the outcome of a row that matters most, in the table or in another scenario. */
export function worstOutcome(row: HazardRow): HazardRow["elsewhere"] {
  return row.elsewhere ?? worstCell([row]);
}

/**
 * Says how the user's design did or, without such a design, how the shared disk and the recommended mode did. Among
 * several designs of the user's, it prefers a design that broke a promise, and then a design that did not pass. Returns
 * undefined if the table does not support the recommendation.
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
  if (pick === undefined) return undefined;
  const [names, worst] = [{ design: groupName(pick, language), mode: rowName(pick, language) }, worstOutcome(pick)];
  // Report the harm here. The fallback headline would state a promise that this report shows to be broken.
  if (worst?.isBroken && worst.harm !== undefined)
    return say(language, "overview-harmed", { ...names, harm: describeDamage(worst, language) });
  if (!hasPassed(pick)) return undefined;
  const passed = say(language, "overview-passed", { ...names, count: pick.cells.length });
  const sharedDisk = rows.filter(({ family }) => family === "shared-disk").flatMap(({ cells }) => cells);
  return sharedDisk.some(({ result }) => result === "failed-reads")
    ? say(language, "overview-disk-broke", { passed })
    : passed;
}

/** Answers the document's question, "WAL streaming first, or Raft?", in two sentences. */
export function firstStepText({ hazards, rows }: HazardTable, chosen: string | undefined, language: Language): string {
  const damageOf = (design: string): string => {
    const cells = rows.find(({ topology }) => topology === design)?.cells ?? [];
    const [worst] = cells.filter((_, at) => hazards[at]?.reads === "primary").sort(worstFirst);
    return worst?.result === "untested" ? say(language, "first-step-untested") : describeDamage(worst, language);
  };
  const harms = { async: damageOf("wal-stream:async"), semi: damageOf("wal-stream:semi") };
  return [pickText(rows, chosen, language), say(language, "first-step-manual", harms)].join(
    language === "zh-CN" ? "" : " ",
  );
}

function pickText(rows: readonly HazardRow[], chosen: string | undefined, language: Language): string {
  if (chosen === undefined || !["raft", "wal-stream"].includes(familyOf(chosen)))
    return say(language, "first-step-neither");
  const pick = rows.find(({ topology }) => topology === chosen);
  if (pick !== undefined && (pick.family === "raft" ? !hasPassed(pick) : worstOutcome(pick)?.isBroken))
    return say(language, "first-step-open");
  const outage = pick?.figures && figureIn(pick.figures, "writes-back");
  return pick?.family === "raft" && outage !== undefined && outage.assumes === undefined
    ? say(language, "first-step-raft", { time: rowFigure(pick, "writes-back", language) })
    : say(language, "first-step-chosen", { design: fullName(chosen, language) });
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
