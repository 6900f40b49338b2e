import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { parseJsonFile } from "../files/parse-json-file.ts";
import { fileError, readTextFile } from "../files/read-text-file.ts";
import { checkActions, describeRefusedSetting } from "../loading/check-fit.ts";
import { findAgain, topologyFound } from "../loading/found-again.ts";
import { planProblemText } from "../loading/plan-problem.ts";
import { designNamed } from "../loading/subjects.ts";
import { CASE_SCHEMA, parseCase, type Case } from "../runs/plans/case.ts";
import { PlanError } from "../runs/plans/plan-error.ts";
import { checkMachineNames } from "../runs/plans/machine-names.ts";
import { parsePlan, PlanShapeError } from "../runs/plans/plan-schema.ts";
import type { Plan } from "../runs/plans/plan.ts";
import type { LedgerRow } from "../runs/results/ledger.ts";
import { topologyNamed } from "../scenarios/catalogue.ts";
import { topologies } from "../topologies/families.ts";
import { keptCases } from "../scenarios/suites/kept-cases.ts";
import { text, UsageError } from "../terminal/usage-error.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { expandDesignName } from "../scenarios/definition/short-names.ts";
import { withoutChanges } from "../topologies/definition/variant-name.ts";
import { nameFromAdapter } from "./case-folders.ts";

export const JSON_FILE = /\.json$/i;

interface ParsedFile {
  readonly plan: Plan;
  /** Undefined if the file has a bare plan. */
  readonly saved: Case | undefined;
}

interface LoadedCase extends ParsedFile {
  readonly design: Topology;
  /** The name of the case's scenario, or the path from here to its file. A bare plan may be written by hand. */
  readonly scenarioWord: string | undefined;
}

/**
 * Lists the files of the cases in a folder and its subfolders; undefined if the folder does not exist.
 *
 * @throws UsageError if it is unreadable
 */
export function listCases(folder: string): string[] | undefined {
  try {
    return listJsonFiles(folder, new Set());
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (code !== "ENOENT") throw new UsageError(text("run-cases-unreadable", { folder, code }));
    return undefined;
  }
}

/** @param visited the real paths of the folders that were read, because a link may lead back to one of them */
function listJsonFiles(folder: string, visited: Set<string>): string[] {
  const real = realpathSync(folder);
  if (visited.has(real)) return [];
  visited.add(real);
  return readdirSync(folder)
    .sort()
    .flatMap((name) => {
      const path = join(folder, name);
      if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return JSON_FILE.test(name) ? path : [];
      // A hidden folder belongs to a tool. Kubernetes, for example, keeps a second copy of each mounted file in one.
      return name.startsWith(".") ? [] : listJsonFiles(path, visited);
    });
}

/** Whether no command can run a case as it is, because its design's file is gone, or its design never had a file. */
export function hasLostDesign(path: string): boolean {
  const design = withoutChanges(readDesignOfCase(path));
  return isOwnDesign(design) ? !existsSync(design) : topologyNamed(design) === undefined;
}

/** Returns the open row of a case that should have run. */
export function oweCase(path: string): LedgerRow {
  return { kind: "case", name: path, of: readDesignOfCase(path), done: false };
}

/**
 * Reads a case or plan, and loads the design that it names.
 *
 * @param other a design to run it on instead
 * @throws UsageError that says what is wrong with a file
 */
export async function loadCase(path: string, other?: string): Promise<LoadedCase> {
  const { saved, plan: written } = parseFile(path);
  const topology = other ?? expandDesignName(topologyFound(written.topology, path));
  if (other === undefined && isOwnDesign(topology) && !existsSync(withoutChanges(topology)))
    throw fileError("case", path, text("case-design-missing", { topology }));
  try {
    const design = await designNamed(topology);
    const plan = { ...written, topology };
    const refused = describeRefusedSetting(plan, design);
    if (refused !== undefined) throw fileError("case", path, refused);
    checkMachineNames(design, plan);
    // Also accept the actions of built-in designs, because the plan may come from a scenario for several designs.
    checkActions(path, plan, [design], [...topologies.values()]);
    const scenarioWord = saved?.scenarioFile === undefined ? saved?.plan.scenario : findAgain(saved.scenarioFile, path);
    return { saved: saved && withRelativeFolders(saved, topology), plan, design, scenarioWord };
  } catch (error) {
    throw asFileError(path, error);
  }
}

/** Older cases name the project's folders by their absolute paths. */
function withRelativeFolders(saved: Case, designWord: string): Case {
  return saved.folders === undefined ? saved : { ...saved, folders: nameFromAdapter(saved.folders, designWord) };
}

/** Returns the design that a case or plan names, without loading that design. @throws UsageError */
export function readDesignOfCase(path: string): string {
  return expandDesignName(topologyFound(parseFile(path).plan.topology, path));
}

/** Returns the plan of a case as it is written, without loading its design. @throws UsageError */
export function readPlanOfCase(path: string): Plan {
  return parseFile(path).plan;
}

/** Returns the finding that a case was saved for; undefined for a bare plan. @throws UsageError */
export function readFindingOfCase(path: string): Case["shows"] | undefined {
  return parseFile(path).saved?.shows;
}

function parseFile(path: string): ParsedFile {
  // An installed package has no case files; its cases are part of the bundle.
  const kept = existsSync(path) ? undefined : keptCases().get(path);
  const content = kept ?? parseJsonFile("case", path, readTextFile("case", path));
  try {
    if (isPlan(content)) return { plan: parsePlan(content), saved: undefined };
    const saved = parseCase(content);
    return { plan: saved.plan, saved };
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

function isPlan(content: unknown): boolean {
  return typeof content === "object" && content !== null && "clients" in content;
}
