/** Which promises the findings of runs concern. One run and the sum of many have the same form. */
import type { Finding } from "../scenario.ts";

/** The names are sorted. The report of another build may have names that this build does not know. */
export interface BlamedPromises {
  readonly broken: readonly string[];
  /** Those that may be broken too, without a proof. */
  readonly doubted: readonly string[];
}

export function collectBlamed(findings: readonly Finding[]): BlamedPromises {
  return {
    broken: sortDistinct(findings.flatMap(({ promise }) => promise ?? [])),
    doubted: sortDistinct(findings.flatMap(({ doubts = [] }) => doubts)),
  };
}

export function addBlamed(one: BlamedPromises, other: BlamedPromises): BlamedPromises {
  return {
    broken: sortDistinct([...one.broken, ...other.broken]),
    doubted: sortDistinct([...one.doubted, ...other.doubted]),
  };
}

function sortDistinct(names: readonly string[]): string[] {
  return [...new Set(names)].sort();
}
