/** Writes the reports and the page of a hunt, or of its merged parts. */
import { OutputError, writeOutput } from "../../files/output-file.ts";
import { PageError, reportPage, type OwnParts } from "../../files/report-page.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { highlighted, type Terminal } from "../../terminal/terminal.ts";
import { wordsOf } from "../../terminal/usage-error.ts";
import type { ReporterSet } from "../reporters/reporter-set.ts";
import { extrasFor } from "../run/report-extras.ts";
import { conclude } from "../run/run-and-report.ts";
import type { CommandContext } from "../shell/command.ts";
import { exitCodeOf } from "../shell/exit-code.ts";

export const PAGE = "out/hunt.html";

export interface EndedHunt {
  readonly report: SuiteReport;
  readonly own: OwnParts | undefined;
  /** The files that could not be written so far. */
  readonly errors: readonly OutputError[];
}

export function isPageWanted(): boolean {
  return process.env["FAULTLINE_HUNT_PAGE"] !== "off";
}

/** Returns the exit code. */
export async function writeOutputs(
  { report, own, errors: earlier }: EndedHunt,
  reporters: ReporterSet | undefined,
  context: CommandContext,
): Promise<number> {
  const { out, err } = context;
  // Reporters replay the entries that they explain, and the cases say all that the scenarios would.
  const cases = { ...report, entries: report.entries.filter(({ found }) => found !== undefined) };
  const errors = [...(reporters?.end(report, await extrasFor(cases, reporters, context, own)) ?? []), ...earlier];
  const exitCode = conclude(errors, exitCodeOf(report), context);
  const path = reporters?.pathOf("html") ?? (isPageWanted() ? tryToWritePage(report, own, err) : undefined);
  if (path !== undefined && !errors.some((error) => error.path === path))
    out.write(`${highlighted(out.say("hunt-page-written", { path }), path, out.cyan)}\n`);
  return exitCode;
}

/** Returns the path of the page. Nobody has asked for this file, so a failure costs only a warning. */
function tryToWritePage(report: SuiteReport, own: OwnParts | undefined, err: Terminal): string | undefined {
  try {
    writeOutput(PAGE, reportPage(report, own));
    return PAGE;
  } catch (error) {
    if (!(error instanceof OutputError || error instanceof PageError)) throw error;
    err.write(`${err.yellow(err.say("hunt-page-unwritten", { reason: wordsOf(error.said, err.language) }))}\n`);
    return undefined;
  }
}
