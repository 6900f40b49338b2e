import { DataTally, type DataSummary, type HarmCount } from "../../runs/results/data-tally.ts";
import type { LedgerRow } from "../../runs/results/ledger.ts";
import { Tally, type Counts } from "../../runs/results/tally.ts";
import { addTested, NOTHING_TESTED } from "../../runs/results/tested.ts";
import type { HuntDetails } from "./hunt-schema.ts";
import type { SuiteReport, SuiteReportEntry } from "../suite-report.ts";

/** The results of a hunt, added up over its scenarios. */
export interface HuntSummary extends HuntDetails {
  readonly design: string;
  /** Those with the most runs come first. */
  readonly scenarios: readonly SuiteReportEntry[];
  readonly counts: Counts;
  readonly data: DataSummary | undefined;
  readonly allowedHarms: readonly HarmCount[];
}

export type HuntReport = SuiteReport & { readonly hunt: HuntDetails };

export function isHunt(report: SuiteReport | undefined): report is HuntReport {
  return report?.hunt !== undefined;
}

export function summarizeHunt({ entries, options, hunt, ledger }: HuntReport): HuntSummary {
  // A saved case is no further run of the search.
  const scenarios = entries.filter((entry) => entry.case === null).sort((a, b) => b.counts.seeds - a.counts.seeds);
  return { ...hunt, design: options.topology ?? "", scenarios, ...sumScenarios(scenarios, ledger) };
}

/** @param ledger what the hunt owes as a whole. Any of its scenarios may have done that */
export function sumScenarios(
  scenarios: readonly SuiteReportEntry[],
  ledger: readonly LedgerRow[] = [],
): Pick<HuntSummary, "counts" | "data" | "allowedHarms"> {
  const tally = new Tally();
  const data = new DataTally();
  for (const entry of scenarios) {
    tally.merge(entry.counts);
    if (entry.data !== undefined) data.merge(entry.data);
  }
  const { counts } = tally;
  return {
    counts: { ...counts, ...(counts.tested && { tested: addTested(counts.tested, { ...NOTHING_TESTED, ledger }) }) },
    data: data.summary,
    allowedHarms: data.summary?.harms.filter(({ allowed }) => allowed) ?? [],
  };
}
