import { MomentCodeError, parseMomentCode, type MomentCode } from "../../explain/timeline/moment-code.ts";
import { unpackPlan } from "../../explain/timeline/plan-code.ts";
import { designNamed } from "../../loading/subjects.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import type { RunReport } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { wholeNumber } from "../../terminal/arguments.ts";
import { cellRun, isCellAddress } from "./cell-run.ts";
import { mainFinding } from "./main-finding.ts";
import { isCaseFile, planSubject, readSubject, variantSubject } from "../inputs/read-case.ts";
import { describeOtherProgram, noteOtherBuild, printNote } from "./other-build.ts";
import { chooseAny, MAX_SEED } from "../inputs/choose.ts";
import type { CommandContext } from "../shell/command.ts";
import type { Subject } from "./replay-plan.ts";
import { expandDesignName } from "../../scenarios/definition/short-names.ts";

/**
 * Finds the run that the arguments of a command name: a seed, a saved case or plan, a cell of the table of hazards, or
 * the code of a moment.
 *
 * @throws UsageError
 */
export async function subjectOf(
  command: string,
  word: string | undefined,
  values: Readonly<Record<string, string | boolean | undefined>>,
  context: CommandContext,
): Promise<Subject> {
  const { topology, seed, report, variant } = values as Record<string, string | undefined>;
  if (variant !== undefined) {
    const number = wholeNumber("variant", variant, 1, MAX_SEED);
    return variantSubject(await subjectOf(command, word, { ...values, variant: undefined }, context), number);
  }
  if (word !== undefined && isCellAddress(word)) {
    const cell = cellRun(word, report, context.err);
    const chosen = { topology: topology ?? cell.topology, seed: seed ?? String(cell.seed) };
    const subject = await subjectOf(command, cell.case ?? cell.scenario, cell.case === null ? chosen : values, context);
    // Another topology or seed gives another run, which need not have the cell's harm.
    return topology === undefined && seed === undefined ? { ...subject, named: cell.topic } : subject;
  }
  const coded = word === undefined ? undefined : codedRun(word);
  if (coded !== undefined) {
    if ("plan" in coded) {
      const { plan, finding } = coded;
      // This loads a user's design, which the plan names by its path.
      await designNamed(plan.topology);
      return { ...planSubject(text("replay-seed", { seed: plan.seed }), plan), named: finding };
    }
    if (!/^0+$/.test(coded.build)) noteOtherBuild(coded.build, "replay-seed-build", context);
    const { scenario, topology: of, seed: number } = coded;
    if (!scenarios.has(scenario)) {
      const params = { command, topology: of, seed: number };
      throw new UsageError(text("error-code-of-file", { scenario }), text("error-give-file", params));
    }
    const subject = await subjectOf(
      command,
      scenario,
      { ...values, topology: topology ?? of, seed: seed ?? String(number) },
      context,
    );
    return { ...subject, named: coded.finding };
  }
  if (word !== undefined && isCaseFile(word)) {
    if (seed !== undefined) throw new UsageError(text("error-case-option", { option: "seed" }));
    const subject = await readSubject(word, topology && expandDesignName(topology));
    const notes = subject.saved === undefined ? [] : describeOtherProgram(subject.saved, subject.plan, context.err);
    for (const note of notes) printNote(context.err, note);
    return { ...subject, hasOtherProgram: notes.length > 0 };
  }
  const { scenario, topology: chosen, expectation, ledger } = await chooseAny(command, word, topology, values);
  if (seed === undefined) throw new UsageError(text("error-which-seed", { command }), text("error-give-seed"));
  const plan = drawPlan(scenario, chosen, wholeNumber("seed", seed, 0, MAX_SEED));
  return { plan, name: text("replay-seed", { seed }), expectation, scenarioWord: word, ledger };
}

/**
 * Returns the finding that a command is about; see {@link mainFinding}.
 *
 * @throws UsageError if the run violates no promise or has no such finding
 */
export function violationOf(subject: Subject, report: RunReport, kind: string | undefined): Finding {
  const { name } = subject;
  const { data, failure, verdict } = report;
  if (failure !== undefined) {
    throw new UsageError(text("error-not-judged", { reason: failure.message }, { subject: name }));
  }
  if (verdict !== "violated") {
    throw new UsageError(text("error-no-violation", {}, { subject: name, verdict: text(`run-is-${verdict}`) }));
  }
  // A harm that the mode allows is no violation.
  const harms = data.harms.filter(({ allowed }) => !allowed);
  return mainFinding({ ...report, data: { ...data, harms } }, subject, kind) as Finding;
}

/**
 * Returns the run that a code or link of the report page names: a seed, or a plan that was shrunk or changed there.
 * Returns undefined if the word is neither.
 *
 * @throws UsageError for a damaged code
 */
export function codedRun(word: string): MomentCode | { readonly plan: Plan; readonly finding?: string } | undefined {
  const code = word.slice(word.indexOf("#") + 1);
  const [, settings] = /^run\/[a-z]+\?(.*)$/.exec(code) ?? [];
  if (settings === undefined && !/^m\d+\//.test(code)) return undefined;
  try {
    if (settings === undefined) return parseMomentCode(code);
    const { plan = "", finding } = Object.fromEntries(new URLSearchParams(settings));
    return { plan: unpackPlan(plan), ...(finding !== undefined && { finding }) };
  } catch (error) {
    if (!(error instanceof MomentCodeError)) throw error;
    throw new UsageError(text(`moment-${error.reason}`, { part: error.part }));
  }
}
