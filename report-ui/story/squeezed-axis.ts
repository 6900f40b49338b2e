import { pairs, scaleLinear, sum } from "d3";

/** A stretch of a run that needs room, such as an operation for its label. */
export interface Claim {
  readonly from: number;
  readonly to: number;
  readonly width: number;
}

/** The least room between two moments that matter: enough for the numbers of two steps. */
const MIN_GAP = 26;

/**
 * Places the moments that matter along a width. Each gap between two gets what the labels in it need, and the rest is shared by
 * the logarithm of its duration: a timeout of seconds is longer than a round trip, but not ten thousand times.
 *
 * @param moments in order, without duplicates
 * @returns the position of each
 */
export function squeezed(
  moments: readonly number[],
  timeOf: (moment: number) => number,
  claims: readonly Claim[],
  width: number,
): number[] {
  const gaps = pairs(moments).map(([from, to]) => ({
    from,
    to,
    width: MIN_GAP,
    weight: Math.log10(10 + (timeOf(to) - timeOf(from)) / 1e4),
  }));
  for (const claim of claims) {
    const inside = gaps.filter(({ from, to }) => from >= claim.from && to <= claim.to);
    const lacking = Math.max(0, claim.width - sum(inside, (gap) => gap.width));
    for (const gap of inside) gap.width += lacking / inside.length;
  }
  const spare = Math.max(0, width - sum(gaps, (gap) => gap.width)) / sum(gaps, ({ weight }) => weight);
  const places = [0];
  for (const gap of gaps) places.push((places.at(-1) ?? 0) + gap.width + spare * gap.weight);
  return places.map(scaleLinear([0, places.at(-1) ?? 1], [0, width]));
}
