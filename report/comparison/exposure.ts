import { struckKinds } from "../describe-tested.ts";
import type { SuiteReportEntry } from "../suite-report.ts";

/** The kinds of faults that struck in the runs of a mode. A mode is spared those that it does not claim to tolerate. */
export interface Exposure {
  readonly faced: readonly string[];
  /** The kinds that at least half of the other modes faced, but not this one. With any, its figures come from an easier trial. */
  readonly spared: readonly string[];
}

/** Returns the exposure of each entry, in the same order. */
export function exposuresOf(entries: readonly Pick<SuiteReportEntry, "counts">[]): Exposure[] {
  const faced = entries.map((entry) => struckKinds([entry]));
  const times = new Map<string, number>();
  for (const kind of faced.flat()) times.set(kind, (times.get(kind) ?? 0) + 1);
  const usual = [...times].filter(([, count]) => count * 2 >= entries.length - 1).map(([kind]) => kind);
  return faced.map((kinds) => ({ faced: kinds, spared: usual.filter((kind) => !kinds.includes(kind)).sort() }));
}
