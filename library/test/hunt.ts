import type { HuntResult } from "../../hunt/hunt-result.ts";
import { printHunt, resultOfHunt } from "../../hunt/describe-hunt.ts";
import { huntDesign } from "../../hunt/hunt-design.ts";
import { oweKnownCases, readKnownCases } from "../../hunt/known-cases.ts";
import { huntReport } from "../../hunt/hunt-report.ts";
import { PageRecorder } from "../../hunt/page-recorder.ts";
import { refuseForeignFile } from "../../files/command-outputs.ts";
import { checkOutput, writeOutput } from "../../files/output-file.ts";
import { reportPage } from "../../files/report-page.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { DEFAULT_CASES, DEFAULT_TRIES, runNamed, UNKNOWN_FILE, type FailureOptions } from "./failure.ts";
import { designNamed, wordFor } from "../../loading/subjects.ts";

interface HuntSettings extends FailureOptions {
  readonly seed: number;
  readonly runs: number;
  /** The paths of known cases and folders; undefined if the hunt is to end at its first finding. */
  readonly known: readonly string[] | undefined;
  readonly page?: string;
}

/** Hunts on the test's own thread. @returns the result if nothing new was found, and otherwise the text of the failure */
export async function huntOnThisThread(
  id: string,
  { seed, runs, tries = DEFAULT_TRIES, cases = DEFAULT_CASES, known, page }: HuntSettings,
): Promise<HuntResult | string> {
  const design = await designNamed(id);
  // A page tells a user's design from a built-in one by its path.
  const word = wordFor(id) ?? (page === undefined ? UNKNOWN_FILE : `./${UNKNOWN_FILE}`);
  if (page !== undefined) {
    refuseForeignFile(page, "page");
    checkOutput(page);
  }
  const knownCases = readKnownCases(known ?? [], wordFor(id));
  const startedAt = new Date();
  const recorder = page === undefined ? undefined : new PageRecorder({ design, word });
  const outcome = await huntDesign({
    design,
    word,
    seed,
    cases,
    known: known && knownCases,
    ledger: oweKnownCases(known ?? [], knownCases),
    workers: 1,
    search: { runs, seconds: Infinity },
    addsRuns: true,
    shrinking: { runs: tries },
    run: runNamed(design, `the hunt with seed ${seed}`),
    onCounted: (attempt) => recorder?.noteRun(attempt),
    onCase: recorder?.addFinding.bind(recorder),
  });
  if (page !== undefined) writeOutput(page, reportPage(huntReport(outcome, startedAt), await recorder?.finish()));
  if (outcome.verdict === "nothing-found" || outcome.verdict === "nothing-new") return resultOfHunt(outcome);
  const out = textTerminal();
  printHunt(out, outcome);
  if (wordFor(id) === undefined)
    out.write(`The design's file is not known, so a case needs --design ${UNKNOWN_FILE}.\n`);
  if (page !== undefined) out.write(out.say("hunt-page-written", { path: page }));
  return out.text.trim();
}
