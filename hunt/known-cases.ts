/** Reads and retests the saved cases whose findings a user names as known. */
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type { PlanRunner } from "./plan-runner.ts";
import { hasLostDesign, listCases, oweCase, readDesignOfCase, readFindingOfCase, readPlanOfCase } from "./read-case.ts";
import { hasFindingOf } from "./retest-case.ts";
import { shellWord } from "../explain/replay-command.ts";
import { fileError } from "../files/read-text-file.ts";
import { isSameTopology } from "../loading/find-topology.ts";
import type { FindingIdentity } from "../runs/judge/naming/finding-identity.ts";
import { propertiesOf } from "../runs/judge/finding-table.ts";
import { identityShown, showsOf } from "../runs/plans/case.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { DEFAULT_VARIANTS, drawVariant } from "../runs/plans/variants.ts";
import type { LedgerRow } from "../runs/results/ledger.ts";
import { text, UsageError, type Sentence } from "../terminal/usage-error.ts";

/** The finding that a case was saved for. */
export interface KnownCase extends FindingIdentity {
  readonly file: string;
  readonly plan: Plan;
}

/**
 * Reads what the cases say of their findings.
 *
 * @param paths files of cases, and folders of them
 * @param design of a folder, only the cases of this design count; undefined for all
 * @param note is told of each file in a folder that does not count
 * @throws UsageError
 */
export function readKnownCases(
  paths: readonly string[],
  design: string | undefined,
  note: (said: Sentence) => void = () => undefined,
): KnownCase[] {
  const files = paths.flatMap((path) => {
    if (!existsSync(path)) throw new UsageError(text("hunt-known-missing", { path }));
    if (!statSync(path).isDirectory()) return [path];
    return (listCases(path) ?? []).filter((file) => {
      const reason = whySkipped(file, design);
      if (reason !== undefined) note(reason);
      return reason === undefined;
    });
  });
  return [...new Map(files.map((file) => [resolve(file), file])).values()].map((file) => readKnownCase(file));
}

/**
 * Returns an open row for each known case that was skipped because its design is gone. Nobody would retest that case again.
 *
 * @param used the cases that count
 */
export function oweKnownCases(paths: readonly string[], used: readonly KnownCase[]): LedgerRow[] {
  return paths
    .flatMap((path) => (statSync(path).isDirectory() ? (listCases(path) ?? []) : path))
    .filter((path) => !used.some(({ file }) => resolve(file) === resolve(path)) && hasLostDesign(path))
    .map(oweCase);
}

function whySkipped(file: string, design: string | undefined): Sentence | undefined {
  const topology = readDesignOfCase(file);
  if (design !== undefined && !isSameTopology(topology, design)) return text("run-case-skipped", { file, topology });
  return readFindingOfCase(file) === undefined ? text("hunt-known-skipped", { file }) : undefined;
}

function readKnownCase(file: string): KnownCase {
  const shows = readFindingOfCase(file);
  // An older case does not say which crash or invariant it shows, and would hide every other one.
  if (shows === undefined || (shows.detail === undefined && propertiesOf(shows.finding).distinguishedBy !== undefined))
    throw fileError("case", file, text("hunt-known-unnamed", { file: shellWord(file) }));
  return { file, plan: readPlanOfCase(file), ...identityShown(shows) };
}

interface KnownRetest {
  /** The id of the design to run them on. */
  readonly design: string;
  readonly run: PlanRunner;
  readonly workers: number;
}

/**
 * Returns the cases that still show their findings, in their own plans or in variants. The case of a repaired bug would hide
 * every new bug with the same finding.
 */
export async function confirmKnownCases(cases: readonly KnownCase[], retest: KnownRetest): Promise<KnownCase[]> {
  const failing: KnownCase[] = [];
  for (const known of cases) if (await showsFinding(known, retest)) failing.push(known);
  return failing;
}

async function showsFinding(known: KnownCase, { design, run, workers }: KnownRetest): Promise<boolean> {
  const plan = { ...known.plan, topology: design };
  const shows = showsOf(known);
  const variants = Array.from({ length: DEFAULT_VARIANTS }, (_, index) => drawVariant(plan, index + 1));
  for (let plans = [plan]; plans.length > 0; plans = variants.splice(0, workers)) {
    const results = await Promise.all(plans.map((each) => run(each)));
    for (const result of results) {
      // Further runs would hang or be interrupted too.
      if (result === undefined || result.verdict === "failed") return false;
      if (hasFindingOf(result, shows)) return true;
    }
  }
  return false;
}
