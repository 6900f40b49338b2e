/** Decides whether the records of claims still hold. */

/** Tails and elections scatter by this factor between seeds. */
const SCATTERING = 2;

/** @typedef {Readonly<Record<string, import("./product.ts").ClaimDigests>>} Digests */

/**
 * Lists the claims whose records answer another question than today's. Runs that only take another schedule, after a change of a
 * protocol, are not listed: their figures move as with other seeds, which the sample judges.
 *
 * @param {Digests} recorded
 * @param {Digests} now
 * @returns {string[]}
 */
export function outdatedClaims(recorded, now) {
  return Object.entries(now).flatMap(([id, { experiment, runs, figures }]) => {
    const known = recorded[id];
    if (known === undefined) return [`${id} has no record`];
    if (known.experiment !== experiment) return [`${id}: its experiment has changed since its record`];
    return known.runs === runs && known.figures !== figures ? [`${id}: the same runs now give other figures`] : [];
  });
}

/**
 * Lists the figures of claims that lie further from their records than other seeds would explain.
 *
 * @param {import("../../scenarios/claims/expected-outcomes.ts").RecordedClaims} records
 * @param {readonly import("../../scenarios/claims/judge-claim.ts").JudgedClaim[]} judged
 * @returns {string[]}
 */
export function movedFigures(records, judged) {
  return judged.flatMap(({ id, observations }) => {
    // A record has the observations with runs of their own, in their order.
    const ofRuns = observations.filter(({ measure }) => measure.of !== "comparison");
    const recorded = Object.entries(records[id]?.observations ?? {});
    if (recorded.length !== ofRuns.length) return [`${id}: its record has other observations`];
    return recorded.flatMap(([name, { figure }], at) => {
      const [was, is] = [figure?.value, ofRuns[at]?.figure?.value];
      const isNear = was !== undefined && is !== undefined && is <= was * SCATTERING && was <= is * SCATTERING;
      return was === is || isNear ? [] : [`${id} ${name}: ${is}; recorded: ${was}`];
    });
  });
}
