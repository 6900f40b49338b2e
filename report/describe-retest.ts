/** Says what was tried besides the plan of a saved case, for the terminal, the reporters, the page and tests. */
import { counted } from "../explain/describe-problem.ts";
import { fileReplay, seedReplay } from "../explain/replay-command.ts";
import { say, type Language } from "../messages/render.ts";
import type { CaseRetest, SuiteReportEntry } from "./suite-report.ts";

/** Returns a sentence for each step of a case's retest; none for any other entry. */
export function retestTexts({ retest, unexpected }: SuiteReportEntry, language: Language): string[] {
  return retest === undefined ? [] : describeRetest(retest, unexpected.length > 0, language);
}

/** @param hasFailed whether the run that the retest names has failed */
export function describeRetest(retest: CaseRetest, hasFailed: boolean, language: Language): string[] {
  const { variants, search, original } = retest;
  const failed = hasFailed ? retest.run : undefined;
  if (variants === 0) return [];
  const texts = retest.hasOtherFinding === true ? [say(language, "case-other-finding")] : [];
  if (failed !== undefined && !("seed" in failed)) return [...texts, say(language, "case-variant-failed", failed)];
  texts.push(say(language, "case-variants-passed", { variants: counted("variant", variants, language) }));
  for (const { class: name, awaits } of search?.unfitFaults ?? []) {
    texts.push(say(language, awaits === null ? "case-unfit" : "case-unfit-awaits", { name, awaits: awaits ?? "" }));
  }
  if (search !== undefined) {
    const { scenario } = search;
    const runs = counted("run", search.runs, language);
    if (failed !== undefined && original === undefined) texts.push(say(language, "case-search-failed", failed));
    else if (scenario === null) texts.push(say(language, "case-hunt-passed", { runs }));
    else texts.push(say(language, "case-search-passed", { scenario, runs }));
  }
  if (original !== undefined) {
    const params = { ...original, runs: counted("run", original.runs, language) };
    texts.push(say(language, failed === undefined ? "case-original-passed" : "case-original-failed", params));
  }
  if (!hasFailed && retest.run !== undefined) texts.push(say(language, "case-replaced"));
  return [...new Set(texts)];
}

/** Names the run which stands for a case, so that the failure of another run is not blamed on a file that has passed. */
export function nameCaseRun(file: string, entries: readonly SuiteReportEntry[], language: Language): string {
  const run = entries.find((each) => each.case === file)?.retest?.run;
  if (run === undefined) return file;
  return "seed" in run
    ? say(language, "case-run-seed", { file, seed: run.seed })
    : say(language, "case-run-variant", { file, ...run });
}

/** Returns the command that replays the run which stands for a case: its own, a variant, or a seed. */
export function caseReplay(
  file: string,
  entries: readonly Pick<SuiteReportEntry, "case" | "topology" | "retest">[] = [],
): string {
  const entry = entries.find((each) => each.case === file);
  const run = entry?.retest?.run;
  if (entry === undefined || run === undefined) return fileReplay(file);
  const command = "seed" in run ? seedReplay(run.scenario, entry.topology, run.seed) : fileReplay(file);
  return run.variant === undefined ? command : `${command} --variant ${run.variant}`;
}
