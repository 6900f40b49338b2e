import { createHash } from "node:crypto";
import { formatCommand } from "../../explain/replay-command.ts";
import { GENERATED_PAGES } from "../../report/document/pages.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import type { RecordedClaims } from "../../scenarios/claims/expected-outcomes.ts";
import { ledger } from "../../scenarios/claims/ledger.ts";
import { build } from "../../files/build.ts";
import { writeOutput } from "../../files/output-file.ts";
import { readTextFile } from "../../files/read-text-file.ts";
import { ReporterSet } from "../reporters/reporter-set.ts";
import type { CommandContext } from "../shell/command.ts";
import { ExitCode, exitCodeOf } from "../shell/exit-code.ts";
import type { Terminal } from "../../terminal/terminal.ts";
import { extrasFor } from "./report-extras.ts";
import { changesOf, hasRecord, OUTCOMES_FILE, readOutcomes, recordOutcomes } from "./review-outcomes.ts";
import { conclude, runSuite } from "./run-and-report.ts";
import { RunFile } from "./saved-run.ts";
import type { SuiteRequest } from "./suite-request.ts";

/** The report of the last renewal, from which changed outcomes are examined and recorded. */
const REPORT_FILE = "out/claims.json";

/**
 * Runs the tests of claims, records those whose outcomes are what they were, and writes the pages. A changed outcome
 * may be a bug, so it is only listed.
 *
 * @returns the exit code
 * @throws UsageError outside the project's folder
 */
export async function renewClaims(request: SuiteRequest, context: CommandContext): Promise<number> {
  const { out, err } = context;
  // Fail before the long runs if this folder has no file of recorded outcomes.
  readOutcomes();
  const progress = progressFile(request);
  const file = new RunFile(progress);
  const reporters = new ReporterSet(["list", `json=${REPORT_FILE}`], out);
  const report = await runSuite(request, reporters, context, file);
  const errors = reporters.end(report, await extrasFor(report, reporters, context));
  if (file.problem !== undefined) errors.push(file.problem);
  if (report.ended === "interrupted") err.write(`${err.say("claims-continue", { path: progress })}\n`);
  // A run that failed, or a design that broke its promise, puts all figures in doubt.
  const isSound = report.verdict !== "failed" && report.entries.every(({ agreement }) => agreement !== "missed");
  if (report.ended === "interrupted" || !isSound) return conclude(errors, exitCodeOf(report), context);

  const changed = report.claims.filter((claim) => changesOf([claim]).length > 0);
  const same = report.claims.filter((claim) => hasRecord(claim) && changesOf([claim]).length === 0);
  const records = recordOutcomes(same, ledger, { build, date: dayOf(report.timings) });
  out.write(`\n${out.say("claims-renewed", { path: OUTCOMES_FILE, count: same.length })}\n`);
  writePages(records, out);
  if (changed.length === 0) return conclude(errors, ExitCode.AS_EXPECTED, context);
  out.write(`\n${[out.say("claims-differences"), ...changesOf(changed, out.language)].join("\n  ")}\n`);
  const command = formatCommand("claims", "--report", REPORT_FILE, ...changed.map(({ id }) => id), "--record");
  out.write(`\n${out.say("claims-examine")}\n  ${out.cyan(command)}\n`);
  return conclude(errors, ExitCode.VIOLATION, context);
}

/** Writes what the documentation shows of the record and of the shipped measurements. */
export function writePages(records: RecordedClaims, out: Terminal): void {
  const pages = GENERATED_PAGES.map(({ path, write }) => ({
    path,
    text: write(() => readTextFile("page", path), records),
  }));
  for (const { path, text } of pages) writeOutput(path, text);
  out.write(`${out.say("claims-pages-written", { paths: out.list(pages.map(({ path }) => path)) })}\n`);
}

/** Returns the day on which runs began: "2026-12-23". */
export function dayOf({ startedAt }: SuiteReport["timings"]): string {
  return startedAt.slice(0, "2026-12-23".length);
}

/** Names the progress file after the build and the claims, so that only an identical renewal resumes from it. */
function progressFile({ claims }: SuiteRequest): string {
  const which = createHash("sha256")
    .update(claims.map(({ id }) => id).join(" "))
    .digest("hex");
  return `out/claims-${build}-${which.slice(0, 7)}.run`;
}
