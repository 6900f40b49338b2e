import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import type { SuiteReport, UnexpectedRun } from "../../report/suite-report.ts";
import { topologyOf } from "../../scenarios/run-plan.ts";
import { drawPlan } from "../../runs/draw-plan.ts";
import type { SuiteCase } from "../../runs/suite.ts";
import { isForeseen, type Expectation } from "../../runs/scenario.ts";
import { keptCases } from "../../scenarios/kept-cases.ts";
import { caseFileName, writeCase } from "../../cases/case-file.ts";
import { isSameTopology } from "../../loading/find-topology.ts";
import { readTextFile } from "../../files/read-text-file.ts";
import { looksLikePlan } from "../../loading/scenario-word.ts";
import { readDesignOfCase, readSubject, type FileSubject } from "../inputs/read-case.ts";
import { text, UsageError, type Sentence } from "../../terminal/usage-error.ts";
import type { RequestedMode } from "./suite-runner.ts";

type Modes = readonly RequestedMode[];
type Note = (said: Sentence) => void;

const JSON_FILE = /\.json$/i;

/** Returns whether a word of `faultline run` names a case or a plan, rather than a scenario or a recorded trace. */
export function isSavedCase(word: string): boolean {
  if (!JSON_FILE.test(word)) return false;
  return existsSync(word) ? looksLikePlan(readTextFile("trace", word)) : keptCases().has(word);
}

/**
 * Lists the files of the cases in a folder. A folder that does not exist yet has none.
 *
 * @throws UsageError if the folder cannot be read
 */
export function listCases(folder: string, note: Note): string[] {
  try {
    const names = readdirSync(folder).filter((name) => JSON_FILE.test(name));
    return names.sort().map((name) => join(folder, name));
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (code !== "ENOENT") throw new UsageError(text("run-cases-unreadable", { folder, code }));
    note(text("run-no-cases", { folder }));
    return [];
  }
}

/**
 * Reads saved cases. A case contains its whole plan, so it runs whichever scenarios run beside it.
 *
 * @param chosen the designs whose cases run; none for all
 * @param note is told of each case of another design
 * @throws UsageError for a file that is not a case, and for a case of a chosen design that cannot run
 */
export async function readCases(
  files: readonly string[],
  chosen: readonly string[],
  modes: Modes,
  note: Note,
): Promise<SuiteCase[]> {
  const designs = [...chosen, ...modes.map(({ topology }) => topology)];
  const cases: SuiteCase[] = [];
  for (const source of new Map(files.map((file) => [resolve(file), file])).values()) {
    const named = readDesignOfCase(source);
    const design = designs.find((each) => isSameTopology(each, named));
    if (design === undefined && chosen.length > 0) {
      note(text("run-case-skipped", { file: source, topology: named }));
      continue;
    }
    const { plan, shows } = await readSubject(source, design);
    cases.push({ source, plan, expectation: expectationOfCase(shows, modeOf(modes, plan)) });
  }
  return cases;
}

/** A case is expected to hold, unless this run also includes its scenario and that scenario expects its finding. */
function expectationOfCase(shows: FileSubject["shows"], mode: RequestedMode | undefined): Expectation {
  const expected = mode?.expectation;
  if (expected?.kind !== "violates" || shows === undefined || !isForeseen(expected, shows.finding))
    return { kind: "holds" };
  const { finding, claim } = shows;
  return { kind: "violates", finding, claim, withinSeeds: 1, also: [expected.finding, ...expected.also] };
}

/**
 * Saves one failing plan for each kind of finding that a mode should not have shown.
 *
 * @returns the paths of the new files
 * @throws OutputError
 */
export function saveFailures(folder: string, report: SuiteReport, modes: Modes): string[] {
  const saved: string[] = [];
  for (const entry of report.entries) {
    const mode = modeOf(
      modes.filter(({ topology }) => topology === entry.topology),
      entry,
    );
    // Save no cases for a mode that is expected to fail, because they would keep failing.
    if (mode?.expectation.kind !== "holds" || entry.case !== null) continue;
    for (const run of firstOfEach(entry.unexpected)) {
      const plan = drawPlan(mode.scenario, mode.topology, run.seed);
      const path = join(folder, caseFileName(plan));
      const [first] = run.findings;
      if (first === undefined || existsSync(path)) continue;
      writeCase(path, first, { fingerprint: run.fingerprint, plan }, topologyOf(plan));
      saved.push(path);
    }
  }
  return saved;
}

/** Returns the mode to which a plan belongs. */
function modeOf(modes: Modes, of: { readonly scenario: string; readonly topology: string }): RequestedMode | undefined {
  return modes.find(({ scenario, topology }) => scenario.name === of.scenario && isSameTopology(topology, of.topology));
}

/** Returns the runs with the smallest seeds that together show every kind of finding. */
function firstOfEach(runs: readonly UnexpectedRun[]): UnexpectedRun[] {
  const seen = new Set<string>();
  return runs.filter(({ findings }) => {
    const fresh = findings.map(({ kind, claim }) => `${kind} ${claim ?? ""}`).filter((name) => !seen.has(name));
    for (const name of fresh) seen.add(name);
    return fresh.length > 0;
  });
}
