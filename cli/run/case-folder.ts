import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { scenarioWord } from "../../report/suite-report.ts";
import type { Case } from "../../runs/plans/case.ts";
import type { LedgerRow } from "../../runs/results/ledger.ts";
import type { SuiteCase } from "../../runs/suite.ts";
import { isForeseen, type Expectation } from "../../runs/scenario.ts";
import { keptCases } from "../../scenarios/suites/kept-cases.ts";
import { readKnownCases, type KnownCase } from "../../hunt/known-cases.ts";
import { hasLostDesign, JSON_FILE, listCases, loadCase, oweCase, readDesignOfCase } from "../../hunt/read-case.ts";
import { isSameTopology } from "../../loading/find-topology.ts";
import { readTextFile } from "../../files/read-text-file.ts";
import { looksLikePlan } from "../../loading/scenario-word.ts";
import { text, type Sentence } from "../../terminal/usage-error.ts";
import type { RequestedMode, SuiteRequest } from "./suite-request.ts";

type Modes = readonly RequestedMode[];
type Note = (said: Sentence) => void;

/** Returns whether a word of `faultline run` names a case or a plan, rather than a scenario or a recorded trace. */
export function isSavedCase(word: string): boolean {
  if (!JSON_FILE.test(word)) return false;
  return existsSync(word) ? looksLikePlan(readTextFile("trace", word)) : keptCases().has(word);
}

/** The cases that the user has named, one by one or by their folder. */
interface NamedCases {
  readonly files: readonly string[];
  readonly folder: string | undefined;
}

/**
 * Reads saved cases. A case contains its whole plan, so it runs whichever scenarios run beside it.
 *
 * @param chosen the designs whose cases run; none for all
 * @throws UsageError for a file that is not a case, and for a case of a chosen design that cannot run
 */
export async function readCases(
  { files, folder }: NamedCases,
  chosen: readonly string[],
  request: SuiteRequest,
): Promise<Required<Pick<SuiteRequest, "cases" | "skippedCases" | "ledger">>> {
  const { modes } = request;
  const designs = [...chosen, ...modes.map(({ topology }) => topology)];
  const cases: SuiteCase[] = [];
  const skippedCases: { case: string; design: string }[] = [];
  const ledger: LedgerRow[] = [];
  const inFolder = folder === undefined ? [] : listCases(folder);
  for (const source of new Map([...files, ...(inFolder ?? [])].map((file) => [resolve(file), file])).values()) {
    const named = readDesignOfCase(source);
    const design = designs.find((each) => isSameTopology(each, named));
    if (design === undefined && chosen.length > 0) {
      // Several designs may share a folder, and another command runs the cases of each.
      if (hasPath(files, source) || hasLostDesign(source)) ledger.push(oweCase(source));
      else skippedCases.push({ case: source, design: named });
      continue;
    }
    const { plan, saved, scenarioWord: savedWord } = await loadCase(source, design);
    const mode = modeOf(modes, plan);
    cases.push({
      source,
      plan,
      scenarioWord: mode === undefined || saved === undefined ? savedWord : scenarioWord(request, plan.scenario),
      idleFaults: saved?.idleFaults,
      shows: saved?.shows,
      expectation: expectationOfCase(saved?.shows, mode),
    });
  }
  // A new project has an empty folder, in which the first failure of a scenario will be saved.
  const awaitsFirstCase = inFolder?.length === 0 && modes.length + cases.length + request.cases.length > 0;
  const done = cases.some(({ source }) => hasPath(inFolder ?? [], source));
  if (folder !== undefined && !awaitsFirstCase) ledger.push({ kind: "cases", name: folder, done });
  return { cases, skippedCases, ledger };
}

function hasPath(paths: readonly string[], path: string): boolean {
  return paths.some((each) => resolve(each) === resolve(path));
}

/**
 * Reads the cases of `--known`. Each counts only for the design that it was saved for.
 *
 * @param designs those that run
 * @throws UsageError
 */
export function readKnown(paths: readonly string[], designs: readonly string[], note: Note): KnownCase[] {
  return readKnownCases(paths, undefined, note).flatMap((known) => {
    const named = readDesignOfCase(known.file);
    const topology = designs.find((each) => isSameTopology(each, named));
    if (topology !== undefined) return { ...known, plan: { ...known.plan, topology } };
    note(text("run-case-skipped", { file: known.file, topology: named }));
    return [];
  });
}

/** A case is expected to hold, unless this run also includes its scenario and that scenario expects its finding. */
function expectationOfCase(shows: Case["shows"] | undefined, mode: RequestedMode | undefined): Expectation {
  const expected = mode?.expectation;
  if (expected?.kind !== "violates" || shows === undefined || !isForeseen(expected, shows.finding))
    return { kind: "holds" };
  const { finding, claim } = shows;
  return { kind: "violates", finding, claim, withinSeeds: 1, also: [expected.finding, ...expected.also] };
}

/** Returns the mode to which a plan belongs. */
function modeOf(modes: Modes, of: { readonly scenario: string; readonly topology: string }): RequestedMode | undefined {
  return modes.find(({ scenario, topology }) => scenario.name === of.scenario && isSameTopology(topology, of.topology));
}
