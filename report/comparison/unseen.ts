import { maxUnseen } from "../../runs/metrics/interval.ts";

/**
 * Returns the share of all runs that may still break a promise although none of `runs` did, with a confidence of 95 %: "22 %" for
 * 12 runs, "0.3 %" for 1000.
 */
export function zeroFailureUpperBound(runs: number): string {
  const percent = maxUnseen(runs) * 100;
  return `${percent.toFixed(percent < 1 ? 1 : 0)} %`;
}
