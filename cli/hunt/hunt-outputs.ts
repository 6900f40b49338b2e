/** Writes the reports and the page of a hunt, or of its merged parts. */
import { refuseForeignFile } from "../../files/command-outputs.ts";
import { contentHash } from "../../files/content-hash.ts";
import { OutputError, writeOutput } from "../../files/output-file.ts";
import { PageError, reportPage, type OwnParts } from "../../files/report-page.ts";
import { awaitsOtherShards } from "../../report/judge-suite.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { highlighted, type Terminal } from "../../terminal/terminal.ts";
import { UsageError, wordsOf } from "../../terminal/usage-error.ts";
import type { ReporterSet } from "../reporters/reporter-set.ts";
import { extrasFor } from "../run/report-extras.ts";
import { conclude } from "../run/run-and-report.ts";
import type { CommandContext } from "../shell/command.ts";
import { ExitCode, exitCodeOf } from "../shell/exit-code.ts";

export const PAGE = "out/hunt.html";

export interface EndedHunt {
  readonly report: SuiteReport;
  readonly own: OwnParts | undefined;
  /** The files that could not be written so far. */
  readonly errors: readonly OutputError[];
  /** Whether it is a part that `merge` will judge together with the others. Default false. */
  readonly hasBlob?: boolean;
}

export function isPageWanted(): boolean {
  return process.env["FAULTLINE_HUNT_PAGE"] !== "off";
}

/** Returns the exit code. */
export async function writeOutputs(
  { report, own, errors: earlier, hasBlob = false }: EndedHunt,
  reporters: ReporterSet | undefined,
  context: CommandContext,
): Promise<number> {
  const { out, err } = context;
  // Reporters replay the entries that they explain, and the cases say all that the scenarios would.
  const cases = { ...report, entries: report.entries.filter(({ found }) => found !== undefined) };
  const awaitsMerge = hasBlob && awaitsOtherShards(report);
  const ownCode = awaitsMerge ? ExitCode.AS_EXPECTED : exitCodeOf(report);
  const ofReporters = reporters?.end(report, {
    ...(await extrasFor(cases, reporters, context, own)),
    exitCode: ownCode,
  });
  const errors = [...(ofReporters ?? []), ...earlier];
  const exitCode = conclude(errors, ownCode, context);
  if (awaitsMerge) out.write(`${out.say("run-merge-decides")}\n`);
  const path = reporters?.pathOf("html") ?? (isPageWanted() ? tryToWritePage(report, own, err) : undefined);
  if (path !== undefined && !errors.some((error) => error.path === path))
    out.write(`${highlighted(out.say("hunt-page-written", { path }), path, out.cyan)}\n`);
  return exitCode;
}

/** The next hunt replaces the usual page, so one with findings also gets a name that depends on them. */
function nameLastingPage({ hunt, options, sources }: SuiteReport): string[] {
  if (hunt === undefined || hunt.findings.length === 0) return [];
  const which = contentHash(Buffer.from(JSON.stringify([options.topology, sources, hunt.findings]))).slice(0, 8);
  return [PAGE.replace(".html", `-${which}.html`)];
}

/** Returns the path of the page. Nobody has asked for this file, so a failure costs only a warning. */
function tryToWritePage(report: SuiteReport, own: OwnParts | undefined, err: Terminal): string | undefined {
  try {
    const page = reportPage(report, own);
    const paths = [...nameLastingPage(report), PAGE];
    for (const path of paths) {
      refuseForeignFile(path, "page");
      writeOutput(path, page);
    }
    return paths[0];
  } catch (error) {
    if (!(error instanceof OutputError || error instanceof PageError || error instanceof UsageError)) throw error;
    err.write(`${err.yellow(err.say("hunt-page-unwritten", { reason: wordsOf(error.said, err.language) }))}\n`);
    return undefined;
  }
}
