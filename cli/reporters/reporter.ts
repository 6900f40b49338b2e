import type { Story } from "../../explain/story/story.ts";
import type { SuiteReport, SuiteReportEntry } from "../../report/suite-report.ts";
import type { OwnParts } from "../../files/report-page.ts";
import type { SeedResult } from "../workers/worker-messages.ts";

/** Describes a run in its first line: "compaction-race · single · 200 seeds · 2 workers". */
export interface RunTitle {
  readonly name: string;
  readonly details: readonly string[];
}

/** A violation with the events that led to it, as `faultline replay` prints them. */
export interface ExplainedSeed {
  readonly entry: SuiteReportEntry;
  readonly seed: number;
  readonly text: string;
  readonly story?: Story | undefined;
}

/** What some reporters show besides the report itself. */
export interface ReportExtras {
  readonly own?: OwnParts | undefined;
  readonly explained?: readonly ExplainedSeed[];
  /** The exit code for the results, if it is not that of the report: a shard leaves open questions to the merge. */
  readonly exitCode?: number;
}

/** Reports the results of a suite to people or programs. */
export interface Reporter {
  begin?(title: RunTitle): void;
  /** Called after each seed, but not when reports are merged. */
  result?(result: SeedResult, unexpected: boolean): void;
  /** Called once at the end. @throws OutputError if the reporter's own file cannot be written */
  end(report: SuiteReport, extras?: ReportExtras): void;
}
