import type { Story } from "../../explain/story/story.ts";
import type { SuiteReport, SuiteReportEntry } from "../../report/suite-report.ts";
import { listUnexpected } from "../../report/describe-entry.ts";
import { listFailures } from "../../report/entry-result.ts";
import { ownPlans } from "../reporters/own-plans.ts";
import { recordShrunkRun, recordUserDesignRuns } from "../reporters/own-runs.ts";
import { build } from "../../files/build.ts";
import type { OwnParts } from "../../files/report-page.ts";
import { subjectOfEntry } from "../replay/entry-subject.ts";
import type { ExplainedSeed, ReportExtras } from "../reporters/reporter.ts";
import type { ReporterSet } from "../reporters/reporter-set.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { UsageError } from "../../terminal/usage-error.ts";
import type { CommandContext } from "../shell/command.ts";
import { replayPlan } from "../replay/replay-plan.ts";
import { printStory } from "../../terminal/print-story.ts";
import type { ShrunkSeed } from "./shrink-first-failure.ts";

/** The maximum number of violations to explain. Each needs several more runs, and GitHub shows only ten errors. */
const MAX_EXPLAINED = 10;

/**
 * Collects what the chosen reporters show besides the report itself.
 *
 * @param own what the caller has recorded for the page
 * @param shrunk the failure that is told from a smaller plan
 */
export async function extrasFor(
  report: SuiteReport,
  reporters: ReporterSet,
  context: CommandContext,
  own?: OwnParts,
  shrunk?: ShrunkSeed,
): Promise<ReportExtras> {
  // Another build may make another run from the same seed, whose story would not be that of the failure.
  const needsStories = (reporters.has("github") || reporters.has("junit")) && report.build === build;
  return {
    own: reporters.has("html") ? (own ?? (await partsWith(shrunk, await ownParts(report, context)))) : undefined,
    explained: needsStories ? await explainViolations(report, context, shrunk) : [],
  };
}

/** Collects what a page needs in place of the user's code. @param path of the report, if it was read from a file */
export async function ownParts(report: SuiteReport, context: CommandContext, path?: string): Promise<OwnParts> {
  return { plans: await ownPlans(report, context.err), runs: await recordUserDesignRuns(report, context, path) };
}

async function partsWith(shrunk: ShrunkSeed | undefined, own: OwnParts): Promise<OwnParts> {
  const run = shrunk && (await recordShrunkRun(shrunk, own.runs));
  return run === undefined ? own : { ...own, runs: [...own.runs, run] };
}

/** Lists the first unexpected violation of each entry whose runs can be repeated. */
export function listViolations(report: SuiteReport): { readonly entry: SuiteReportEntry; readonly seed: number }[] {
  return listFailures(report).flatMap(({ entry }) => {
    const violation = listUnexpected(entry).find(({ verdict }) => verdict === "violated");
    return violation === undefined || entry.nondeterministic.length > 0 ? [] : { entry, seed: violation.seed };
  });
}

/** Replays an unexpected violation of each entry, and returns what `faultline replay` prints. */
async function explainViolations(
  report: SuiteReport,
  context: CommandContext,
  shrunk?: ShrunkSeed,
): Promise<ExplainedSeed[]> {
  const explained: ExplainedSeed[] = [];
  for (const { entry, seed } of listViolations(report)) {
    if (explained.length === MAX_EXPLAINED || context.interrupted.aborted) break;
    const buffer = textTerminal(context.out.language);
    if (shrunk?.entry === entry) {
      printStory(buffer, shrunk.story);
      explained.push({ entry, seed, text: buffer.text, story: shrunk.story });
      continue;
    }
    let story: Story | undefined;
    try {
      const subject = await subjectOfEntry(report, entry, seed);
      await replayPlan(subject, {}, { ...context, out: buffer, err: buffer }, (told) => void (story = told));
    } catch (error) {
      // A machine that only merges reports may lack the user's own scenario.
      if (error instanceof UsageError) continue;
      throw error;
    }
    explained.push({ entry, seed, text: buffer.text, story });
  }
  return explained;
}
