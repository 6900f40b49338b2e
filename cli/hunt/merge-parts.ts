/** `faultline merge` for the parts of a hunt. */
import { DATA_MARKS } from "../../explain/describe-data.ts";
import { counted } from "../../explain/describe-problem.ts";
import { build } from "../../files/build.ts";
import { MAX_RECORDED_BYTES, type OwnParts } from "../../files/report-page.ts";
import { printChecklist, printKindsOfItems } from "../../hunt/describe-checklist.ts";
import { printAdvice, printNothingFound } from "../../hunt/describe-hunt.ts";
import { printKnown, printNewFindings, printNothingNew } from "../../hunt/describe-known.ts";
import { summarizeHunt, type HuntReport } from "../../report/hunt/hunt-summary.ts";
import { listDoubts } from "../../report/hunt/list-doubts.ts";
import type { MergedHunt } from "../../report/hunt/merge-hunts.ts";
import { listLimits } from "../../report/limits.ts";
import { total } from "../../runs/results/tested.ts";
import { printLimits, printTested, printTestedSummary } from "../../terminal/print-tested.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { ReporterSet } from "../reporters/reporter-set.ts";
import type { Blob } from "../run/blob.ts";
import type { CommandContext } from "../shell/command.ts";
import { printHeading } from "../shell/rows.ts";
import { writeOutputs } from "./hunt-outputs.ts";

/** Returns the exit code. */
export function finishMergedHunt(
  merged: MergedHunt,
  blobs: readonly Blob[],
  {
    reporters: words,
    verbose = false,
  }: { readonly reporters: readonly string[]; readonly verbose: boolean | undefined },
  context: CommandContext,
): Promise<number> {
  const { out } = context;
  const { report } = merged;
  const design = report.options.topology ?? "";
  const reporters = words.length === 0 ? undefined : new ReporterSet(words, out);
  reporters?.begin({ name: "hunt", details: [design] });
  if (reporters?.printsDocument !== true) {
    printHeading(out, "hunt", design, counted("shard", blobs.length, out.language));
    printVerdict(out, report, verbose);
  }
  // The page of this build may not understand what another build has recorded.
  const own = report.build === build ? joinPages(merged, blobs) : undefined;
  return writeOutputs({ report, own, errors: [] }, reporters, context);
}

function printVerdict(out: Terminal, report: HuntReport, verbose: boolean): void {
  const hunt = summarizeHunt(report);
  const { counts, checklist, failure, findings, advice } = hunt;
  const { known = [], verdict } = report;
  // A run with several known findings counts for each, so their sum could exceed all runs.
  const runs = {
    runs: counts.seeds,
    knownRuns: Math.min(
      counts.verdicts.violated,
      total(known, (each) => each.runs),
    ),
  };
  if (verbose) printTested(out, counts, "  ");
  else printTestedSummary(out, counts);
  printChecklist(out, hunt);
  if (verbose) printKindsOfItems(out, checklist);
  printLimits(
    out,
    listLimits(report, out.language).filter(({ isMajor }) => isMajor),
  );
  out.write("\n");
  for (const each of advice) printAdvice(out, each);
  printKnown(out, { known });
  if (findings.length > 0) printNewFindings(out, { ...runs, findings });
  if (failure !== undefined) printWrapped(out, `! ${out.render(failure)}`, "  ", out.red);
  if (verdict === "as-expected" && runs.knownRuns > 0) printNothingNew(out, runs);
  else if (verdict === "as-expected") printNothingFound(out, hunt);
  if (verdict !== "undecided") return;
  const id = report.ended === "interrupted" ? "hunt-interrupted" : "hunt-undecided";
  const undecided = out.say(id, { runs: counted("run", counts.seeds, out.language) });
  printWrapped(out, `${DATA_MARKS.untested} ${undecided}`, "  ", out.yellow);
  for (const doubt of listDoubts(hunt, out.language)) printWrapped(out, `  ${doubt}`, "    ");
}

/** The page shows one run for each finding, or else the example of the first part that has one. */
function joinPages({ origins }: MergedHunt, blobs: readonly Blob[]): OwnParts {
  const ofFindings = origins.flatMap(({ part, finding }, place) => {
    const run = blobs[part]?.page?.shown?.find((each) => each.finding === finding);
    return run === undefined ? [] : { ...run, finding: place };
  });
  const shown = origins.length > 0 ? ofFindings : blobs.flatMap(({ page }) => page?.shown ?? []).slice(0, 1);
  const plans = new Set(shown.map(({ plan }) => JSON.stringify(plan)));
  const recorded = blobs
    .flatMap(({ page }) => page?.runs ?? [])
    .filter((run) => plans.has(JSON.stringify(run.case?.plan)));
  const fits = (place: number): boolean =>
    total(recorded.slice(0, place + 1), ({ packed }) => packed.length) <= MAX_RECORDED_BYTES;
  return { plans: [], runs: recorded.filter((_, place) => fits(place)), shown };
}
