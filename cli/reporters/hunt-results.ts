/** What the reporters for CI say of a hunt, beyond what they say of a suite. */
import { say, type Language } from "../../messages/render.ts";
import { hasUnjudgedRuns } from "../../report/hazard-table.ts";
import { describeUnfinishedChecklist } from "../../report/hunt/checklist-result.ts";
import type { SuiteReport, SuiteReportEntry } from "../../report/suite-report.ts";

/**
 * Whether an entry is a scenario of a hunt that has failed only with findings that have entries of their own. To show it
 * would count each of these findings twice.
 */
export function repeatsFindings(entry: SuiteReportEntry, { entries }: SuiteReport): boolean {
  if (entry.found !== undefined || entry.unexpected.length === 0 || hasUnjudgedRuns(entry)) return false;
  const shown = new Set(
    entries.flatMap(({ found }) => (found === undefined ? [] : [found.kind, found.name ?? found.kind])),
  );
  return entry.unexpected.every(({ findings }) =>
    findings.some(({ kind, name = kind }) => shown.has(kind) || shown.has(name)),
  );
}

/** Says in which ways a hunt is unfinished. Its exit code does not tell whether it has reached the end of its checklist. */
export function describeUnfinished({ hunt, ended, shard }: SuiteReport, language: Language): string[] {
  if (hunt === undefined) return [];
  const checklist = describeUnfinishedChecklist(hunt.checklist, language);
  return [
    ...(ended === "interrupted" ? [say(language, "hunt-unfinished-interrupted")] : []),
    ...(shard !== null && shard.of > 1 ? [say(language, "hunt-part", { ...shard })] : []),
    ...(checklist === undefined ? [] : [checklist]),
  ];
}
