/** Lists what limits the verdict of a report. The terminal, JSON, JUnit, GitHub's summary and the page all show this list. */
import { describeLimitsOfRuns, type Limit } from "../explain/describe-limits.ts";
import type { Language } from "../messages/render.ts";
import { addTested, NOTHING_TESTED, type Tested } from "../runs/results/tested.ts";
import { isHunt, summarizeHunt } from "./hunt/hunt-summary.ts";
import { listLimitsOfHunt } from "./hunt/untested.ts";
import type { SuiteReport, SuiteReportEntry } from "./suite-report.ts";

export function listLimits(report: SuiteReport, language: Language): Limit[] {
  if (isHunt(report)) return listLimitsOfHunt(summarizeHunt(report), language);
  const designs = [...new Set(report.entries.map(({ topology }) => topology))];
  return designs.flatMap((design) => {
    const entries = report.entries.filter(({ topology }) => topology === design);
    const limits = describeLimitsOfRuns(entries.map(evidenceOf).reduce(addTested, NOTHING_TESTED), language);
    return designs.length === 1 ? limits : limits.map((limit) => ({ ...limit, design }));
  });
}

/** A saved case asks only whether one finding is gone, so nobody expects it to reach a goal. */
function evidenceOf({ case: file, counts: { tested = NOTHING_TESTED } }: SuiteReportEntry): Tested {
  return file === null ? tested : { ...tested, goals: [] };
}
