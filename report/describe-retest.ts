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
export function describeRetest(
  { variants, search, run }: CaseRetest,
  hasFailed: boolean,
  language: Language,
): string[] {
  if (variants === 0) return [];
  if (hasFailed && run !== undefined && "variant" in run) return [say(language, "case-variant-failed", run)];
  const texts = [say(language, "case-variants-passed", { variants: counted("variant", variants, language) })];
  if (search === undefined) return texts;
  for (const { class: name, awaits } of search.unfitFaults) {
    texts.push(say(language, awaits === null ? "case-unfit" : "case-unfit-awaits", { name, awaits: awaits ?? "" }));
  }
  const { scenario } = search;
  const runs = counted("run", search.runs, language);
  if (hasFailed && run !== undefined) texts.push(say(language, "case-search-failed", run));
  else if (scenario === null) texts.push(say(language, "case-hunt-passed", { runs }));
  else texts.push(say(language, "case-search-passed", { scenario, runs }));
  return [...new Set(texts)];
}

/** Returns the command that replays the run which stands for a case: its own, a variant, or one of the search. */
export function caseReplay(
  file: string,
  entries: readonly Pick<SuiteReportEntry, "case" | "topology" | "retest">[] = [],
): string {
  const entry = entries.find((each) => each.case === file);
  const run = entry?.retest?.run;
  if (entry === undefined || run === undefined) return fileReplay(file);
  return "variant" in run
    ? `${fileReplay(file)} --variant ${run.variant}`
    : seedReplay(run.scenario, entry.topology, run.seed);
}
