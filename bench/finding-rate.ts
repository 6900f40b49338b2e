/** Estimates findings per CPU minute, with intervals of 95 %. It takes the findings of a mistake for a Poisson process. */
import { total } from "../runs/results/tested.ts";

/** What all hunts have had of one mistake. */
export interface Exposure {
  readonly findings: number;
  /** The CPU time for which the mistake was switched on. */
  readonly minutes: number;
  readonly hunts: number;
  /** The hunts with at least one finding. */
  readonly findingHunts: number;
}

const Z = 1.96;

/** Byar's approximation of the exact limits of a count. */
function limitCount(count: number, z: number): number {
  return count === 0 ? 0 : count * (1 - 1 / (9 * count) + z / (3 * Math.sqrt(count))) ** 3;
}

function formatInterval(rate: number, low: number, high: number): string {
  return `${rate.toFixed(2)} findings per CPU minute (${low.toFixed(2)} to ${high.toFixed(2)})`;
}

export function describeRate({ findings, minutes, hunts, findingHunts }: Exposure): string {
  const [low, high] = [limitCount(findings, -Z) / minutes, limitCount(findings + 1, Z) / minutes];
  return `${formatInterval(findings / minutes, low, high)}; found in ${findingHunts} of ${hunts} hunts`;
}

/** Each count gets half a finding more, or one mistake that was never found would make the geometric mean zero. */
export function describeMeanRate(all: readonly Exposure[]): string {
  const mean = Math.exp(total(all, ({ findings, minutes }) => Math.log((findings + 0.5) / minutes)) / all.length);
  const spread = Math.exp((Z * Math.sqrt(total(all, ({ findings }) => 1 / (findings + 0.5)))) / all.length);
  const found = `${total(all, ({ findingHunts }) => findingHunts)} of ${total(all, ({ hunts }) => hunts)}`;
  return `geometric mean: ${formatInterval(mean, mean / spread, mean * spread)}; ${found} hunts found their mistake`;
}
