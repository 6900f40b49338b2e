import { scenarioWord, type SuiteReport, type SuiteReportEntry } from "../../report/suite-report.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { text } from "../../terminal/usage-error.ts";
import { chooseAny } from "../inputs/choose.ts";
import { readSubject, variantSubject } from "../inputs/read-case.ts";
import type { Subject } from "./replay-plan.ts";

/**
 * Finds a run of a report's entry again. For a case, that may be a variant, or a seed.
 *
 * @param design the path of the entry's design, if the report was made in another folder
 * @throws UsageError
 */
export async function subjectOfEntry(
  report: SuiteReport,
  entry: SuiteReportEntry,
  seed: number,
  design = entry.topology,
): Promise<Subject> {
  if (entry.case === null) return seedSubject(scenarioWord(report, entry.scenario), design, seed);
  const run = entry.retest?.run;
  const isSeed = run !== undefined && "seed" in run;
  const subject = await (isSeed ? seedSubject(run.scenario, design, run.seed) : readSubject(entry.case, design));
  return run?.variant === undefined ? subject : variantSubject(subject, run.variant);
}

async function seedSubject(word: string, design: string, seed: number): Promise<Subject> {
  const { scenario, topology, expectation } = await chooseAny("replay", word, design);
  return { plan: drawPlan(scenario, topology, seed), name: text("replay-seed", { seed }), expectation };
}
