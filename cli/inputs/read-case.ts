import { existsSync } from "node:fs";
import { isOwnDesign } from "../../topologies/family.ts";
import { CASE_SCHEMA, expectationOf, parseCase, type Case } from "../../runs/case.ts";
import { scenarios, topologies } from "../../scenarios/catalogue.ts";
import { PlanError } from "../../runs/cluster.ts";
import { keptCases } from "../../scenarios/kept-cases.ts";
import { topologyOf } from "../../scenarios/run-plan.ts";
import type { Plan } from "../../runs/plan.ts";
import { parsePlan, PlanShapeError } from "../../runs/plan-schema.ts";
import { checkMachineNames } from "../../runs/machine-names.ts";
import { checkActions } from "../../loading/check-fit.ts";
import { findTopology } from "../../loading/find-topology.ts";
import type { Subject } from "../replay/replay-plan.ts";
import { isDataFile, looksLikePlan, looksLikeTrace } from "../../loading/scenario-word.ts";
import { loadTopology } from "../../loading/load-topology.ts";
import { topologyFound } from "../../loading/found-again.ts";
import { planProblemText } from "../../loading/plan-problem.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import { text, type Text } from "../../terminal/usage-error.ts";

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

/** A run read from a file: a case saved by `faultline shrink`, or a plan printed by `faultline replay --plan`. */
export interface FileSubject extends Subject {
  /** The build that wrote the case; undefined for a plan or a shipped case. */
  readonly build: string | undefined;
  /** The hash of the WASI program with which the case was saved. */
  readonly program?: string | undefined;
}

/**
 * Reads a case or plan, and the design that it names.
 *
 * @param other a design to run it on instead
 * @throws UsageError that says what is wrong with a file
 */
export async function readSubject(path: string, other?: string): Promise<FileSubject> {
  const read = parseSubject(path);
  const topology = other ?? topologyFound(read.plan.topology, path);
  const subject = { ...read, plan: { ...read.plan, topology } };
  if (other === undefined && isOwnDesign(topology) && !existsSync(topology))
    throw fileError("case", path, text("case-design-missing", { topology }));
  try {
    await loadTopology(topology);
    findTopology(topology);
    const design = topologyOf(subject.plan);
    checkMachineNames(design, subject.plan);
    // Also accept the actions of built-in designs, because the plan may come from a scenario for several designs.
    checkActions(path, subject.plan, [design], [...topologies.values()]);
    return subject;
  } catch (error) {
    throw asFileError(path, error);
  }
}

/** Returns the design that a case or plan names, without loading that design. @throws UsageError */
export function readDesignOfCase(path: string): string {
  return topologyFound(parseSubject(path).plan.topology, path);
}

function parseSubject(path: string): FileSubject {
  // An installed package has no case files; its cases are part of the bundle.
  const kept = existsSync(path) ? undefined : keptCases().get(path);
  const content = kept ?? readJson(path);
  try {
    return isPlan(content)
      ? planSubject(text("subject-plan", { path }), parsePlan(content))
      : caseSubject(path, parseCase(content));
  } catch (error) {
    throw asFileError(path, error);
  }
}

function asFileError(path: string, error: unknown): unknown {
  if (error instanceof PlanError) return fileError("case", path, error.said);
  if (!(error instanceof PlanShapeError)) return error;
  const reason = text("case-invalid", {}, { reason: planProblemText(error) });
  return fileError("case", path, reason, text("case-schema-hint", { schema: CASE_SCHEMA }));
}

/** Turns a case into a run that can be replayed. */
export function caseSubject(path: string, found: Case): FileSubject {
  return {
    plan: found.plan,
    name: text("subject-case", { path }),
    expectation: expectationOf(found, scenarios),
    shows: found.shows,
    program: found.program,
    // Tests keep the shipped cases working, so their age is no reason for a warning.
    build: keptCases().has(path) ? undefined : found.build,
  };
}

/** Turns a plan into a run that can be replayed. */
export function planSubject(name: Text, plan: Plan): FileSubject {
  const expectation = scenarios.get(plan.scenario)?.expectations.get(plan.topology) ?? { kind: "holds" };
  return { plan, name, expectation, build: undefined };
}

function isPlan(content: unknown): boolean {
  return typeof content === "object" && content !== null && "clients" in content;
}

function readJson(path: string): unknown {
  const content = readTextFile("case", path);
  try {
    return JSON.parse(content);
  } catch (error) {
    throw fileError("case", path, text("file-not-json", { reason: error instanceof Error ? error.message : "" }));
  }
}
