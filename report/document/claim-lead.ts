/** What a reader should take away from a claim, and where to check it. */

import type { FigureId } from "../../evaluation/figures/definitions.ts";
import { isMessageId } from "../../messages/english.ts";
import type { Claim } from "../../scenarios/claims/claim.ts";
import { hasTable } from "../../scenarios/claims/compared.ts";
import type { JudgedObservation } from "../../scenarios/claims/judge-claim.ts";
import { claimSentences, evidenceTopic, type ClaimSentence } from "../describe-claim.ts";
import type { Language } from "../../messages/render.ts";
import { outcomeOf, type DocumentClaim } from "./document-claims.ts";
import { listQuotedFigures, type QuotedFigure } from "./quoted-figures.ts";

function isAmiss({ verdict }: DocumentClaim): boolean {
  return verdict === "refuted" || verdict === "qualified";
}

/**
 * Splits the sentences about a claim into `lead`, which corrects a claim that does not hold as written, and the rest.
 */
export function sentencesOf(
  item: DocumentClaim,
  language: Language,
): { readonly lead: ClaimSentence | undefined; readonly others: ClaimSentence[] } {
  // Corrections and remedies refer to results, so they are omitted for a claim that has not been run.
  const isRun = item.claim.observations.every(({ reason }) => reason !== "not-run");
  const all = claimSentences(item.claim, language).filter(({ kind }) => isRun || kind === "facts");
  const lead = isAmiss(item) ? all.find(({ kind }) => kind !== "remedy") : undefined;
  return { lead, others: all.filter((sentence) => sentence !== lead) };
}

/**
 * Returns the observation that decided the verdict. If several did, it prefers an observation that a single run can
 * show, and among those a complete outage.
 */
export function proofOf(item: DocumentClaim): JudgedObservation | undefined {
  if (item.verdict !== "confirmed" && !isAmiss(item)) return undefined;
  const counted = item.claim.observations.filter(({ aside, figure }) => aside !== true && figure !== null);
  const deciding = counted.filter((each) => outcomeOf(each) === (isAmiss(item) ? "contradicts" : "supports"));
  const outage = deciding.find(({ measure, figure }) => measure.of === "ratio" && figure?.value === 0);
  return outage ?? deciding.find(({ figure }) => figure?.value !== 0) ?? deciding[0];
}

/** Returns the figure that an observation takes from the shipped measurements, if the page shows its system. */
export function comparedFigureOf({ measure, scenario, topology }: JudgedObservation): QuotedFigure | undefined {
  if (measure.of !== "comparison" || !hasTable(scenario)) return undefined;
  return { id: measure.figure as FigureId, design: topology, system: scenario };
}

/** Returns the first figure that the facts about a claim quote, among those whose system the page shows. */
export function findQuotedFigure({ id, repeats = id }: Claim): QuotedFigure | undefined {
  const facts = `facts-${repeats}`;
  return isMessageId(facts) ? listQuotedFigures(facts).find(({ system }) => hasTable(system)) : undefined;
}

/** Returns the claims whose proof is the story of a finding, a harm or a metric in one run. */
export function claimsShownBy(
  items: readonly DocumentClaim[],
  { scenario, topology, seed }: { readonly scenario: string; readonly topology: string; readonly seed: number },
  finding: string,
): DocumentClaim[] {
  return items.filter((item) => {
    const proof = proofOf(item);
    const isRun = proof?.scenario === scenario && proof.topology === topology && proof.figure?.seed === seed;
    return isRun && evidenceTopic(proof) === finding;
  });
}
