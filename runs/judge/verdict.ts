/**
 * - `holds`: every promise that was checked held. `gaps.ts` decides whether the run checked enough to count.
 * - `violated`: a promise was broken.
 * - `excused`: a promise was broken, but some faults went beyond the declared fault model, and without them the same
 *   plan holds.
 * - `unknown`: a checker exceeded its budget before it had an answer, or the healed cluster did not work again and no
 *   promise covers that.
 * - `failed`: the run could not be judged.
 */
export type Verdict = "holds" | "violated" | "excused" | "unknown" | "failed";
