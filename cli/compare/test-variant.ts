/** Tests a variant with a short hunt and the hazards. */

import type { Verdict } from "../../evaluation/saved/verdicts.ts";
import { huntDesign, type HuntRequest } from "../../hunt/hunt-design.ts";
import { hasUnjudgedRuns } from "../../report/hazard-table.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { gravestFinding } from "../../runs/judge/finding-table.ts";
import { canRun, isBeyondModel } from "../../runs/plans/scenario-fit.ts";
import { total } from "../../runs/results/tested.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { CommandContext } from "../shell/command.ts";
import { Progress } from "../shell/progress.ts";

/** A whole hunt has tried each basic kind of failure by then. A brief one finds only what breaks in most runs. */
const HUNT_RUNS = { whole: 40, brief: 6 } as const;

export type TestExtent = keyof typeof HUNT_RUNS;

export interface VariantTest extends Pick<HuntRequest, "design" | "seed" | "workers" | "run" | "cases"> {
  readonly extent: TestExtent;
  readonly runHazards: () => Promise<SuiteReport>;
}

/** Returns the columns of the table of hazards that can give a verdict on a design. */
export function listColumnsFor(design: Topology): Scenario[] {
  // Under faults beyond the design's fault model, only the promise "values-written" always applies.
  const isAlwaysBound = design.promises.some(({ property }) => property === "values-written");
  const canJudge = (column: Scenario): boolean =>
    canRun(column, design) && (isAlwaysBound || !isBeyondModel(column, design));
  return HAZARDS.map(({ column }) => column).filter((column) => !isOwnDesign(design.id) || canJudge(column));
}

/** The hunt comes first, because it stops at its first finding. A brief test that finds nothing is undecided. */
export async function testVariant(test: VariantTest, { err, interrupted }: CommandContext): Promise<Verdict> {
  const { design, seed, extent } = test;
  const replaySeed = (scenario: string, found: number): string[] => [
    scenario,
    "--design",
    design.id,
    "--seed",
    String(found),
  ];
  const progress = Progress.ofUnequalRuns(err, HUNT_RUNS[extent]);
  const hunted = await huntDesign({
    ...test,
    word: design.id,
    search: { runs: HUNT_RUNS[extent], seconds: Infinity },
    shrinking: { runs: 0 },
    tellsStories: false,
    interrupted,
    onCounted: () => progress.advance(),
  }).finally(() => progress.clear());
  const common = { design: design.id, variant: design.id, seed, huntRuns: hunted.runs };
  const [found] = hunted.findings;
  if (found !== undefined) {
    const { file, finding, attempt } = found;
    const replay = typeof file === "string" ? [file] : replaySeed(attempt.plan.scenario, attempt.plan.seed);
    return { ...common, is: "broken", hazardRuns: 0, finding: { kind: finding.kind, name: finding.name, replay } };
  }
  if (extent === "brief" || interrupted.aborted) return { ...common, is: "undecided", hazardRuns: 0 };
  const { entries } = await test.runHazards();
  const hazardRuns = total(entries, ({ counts }) => counts.seeds);
  const violation = gravestFinding(
    entries
      .filter(({ counts }) => counts.verdicts.violated > 0)
      .flatMap(({ scenario, counts }) => counts.findings.map((each) => ({ ...each, scenario }))),
  );
  if (violation !== undefined) {
    const finding = { kind: violation.kind, replay: replaySeed(violation.scenario, violation.smallestSeed) };
    return { ...common, is: "broken", hazardRuns, finding };
  }
  const isHeld = hunted.verdict === "nothing-found" && !entries.some(hasUnjudgedRuns);
  return { ...common, is: isHeld ? "held" : "undecided", hazardRuns };
}
