import { existsSync } from "node:fs";
import { loadCase } from "../../hunt/read-case.ts";
import { readReruns } from "../../hunt/saved-reruns.ts";
import { readTextFile } from "../../files/read-text-file.ts";
import { isDataFile, looksLikePlan, looksLikeTrace } from "../../loading/scenario-word.ts";
import { expectationOf, type Case } from "../../runs/plans/case.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { drawVariant } from "../../runs/plans/variants.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { keptCases } from "../../scenarios/suites/kept-cases.ts";
import { text, type Text } from "../../terminal/usage-error.ts";
import type { Subject } from "../replay/replay-plan.ts";

/**
 * Returns whether a word names a case or plan rather than a scenario or a recorded trace. The content decides; a .json
 * file that is neither is taken for a damaged case, so that the error says so.
 */
export function isCaseFile(word: string): boolean {
  if (!isDataFile(word)) return false;
  const json = word.endsWith(".json");
  if (word !== "-" && !existsSync(word)) return json;
  const content = readTextFile(json ? "case" : "trace", word);
  return json ? !looksLikeTrace(content) : looksLikePlan(content);
}

/**
 * Reads a case or plan, and the design that it names.
 *
 * @param other a design to run it on instead
 * @throws UsageError that says what is wrong with a file
 */
export async function readSubject(path: string, other?: string): Promise<Subject> {
  const { saved, plan, scenarioWord } = await loadCase(path, other);
  if (saved === undefined) return planSubject(text("subject-plan", { path }), plan);
  return { ...caseSubject(path, saved), plan, scenarioWord };
}

export function variantSubject(subject: Subject, variant: number): Subject {
  const name = text("subject-variant", { variant }, { subject: subject.name });
  return { ...subject, name, plan: drawVariant(subject.plan, variant) };
}

/** Turns a case into a run that can be replayed. */
export function caseSubject(path: string, found: Case): Subject {
  return {
    plan: found.plan,
    name: text("subject-case", { path }),
    expectation: expectationOf(found, scenarios),
    isSaved: true,
    shows: found.shows,
    ...(found.program !== undefined && { reruns: readReruns(path) }),
    saved: found,
    // Tests keep the shipped cases working, so their age is no reason for a warning.
    build: keptCases().has(path) ? undefined : found.build,
  };
}

/** Turns a plan into a run that can be replayed. */
export function planSubject(name: Text, plan: Plan): Subject {
  const expectation = scenarios.get(plan.scenario)?.expectations.get(plan.topology) ?? { kind: "holds" };
  return { plan, name, expectation, isSaved: true };
}
