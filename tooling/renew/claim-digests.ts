import { createHash } from "node:crypto";
import { requestClaims } from "../../cli/commands/claims.ts";
import { hasRecord } from "../../cli/run/review-outcomes.ts";
import { SuiteRun } from "../../cli/run/suite-runner.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { fitToDesign } from "../../runs/fit-to-design.ts";
import { drawPlan } from "../../runs/plans/draw-plan.ts";
import { modesOf } from "../../runs/suite.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { isCompared, type Claim } from "../../scenarios/claims/claim.ts";
import { entriesFor } from "../../scenarios/claims/entries-for.ts";
import { ledger } from "../../scenarios/claims/ledger.ts";

/** Tells whether the record of a claim is still what its runs would give. */
export interface ClaimDigests {
  /** What is measured, against which threshold and on how many seeds, and the first plans. */
  readonly experiment: string;
  /** The fingerprints of the first seed. */
  readonly runs: string;
  /** The figures of the first seed. */
  readonly figures: string;
}

/** Drawing a plan is cheap, and a change of a scenario may show in only some of its plans. */
const PLANS = 10;

/**
 * Runs the first seed of every claim that has a record, and returns its digests by the claim's id.
 *
 * @param program the bundled program of worker threads
 */
export async function digestClaims(program: URL): Promise<Record<string, ClaimDigests>> {
  const claims = [...ledger.values()].filter(hasRecord);
  const request = { ...requestClaims(claims, 1, undefined), listed: true };
  const report = await new SuiteRun(request, { program, interrupted: new AbortController().signal }).run();
  const digests = report.claims.map((claim): [string, ClaimDigests] => {
    const known = ledger.get(claim.id) as Claim;
    const runs = listModes(known).map(
      (mode) =>
        report.entries.find(({ scenario, topology }) => scenario === mode.scenario.name && topology === mode.topology)
          ?.runs?.[0]?.fingerprint,
    );
    const figures = claim.observations
      .filter((observation) => !isCompared(observation))
      .map(({ figure, baselineFigure }) => [figure?.value, baselineFigure?.value]);
    return [claim.id, { experiment: digestExperiment(known, PLANS), runs: digestOf(runs), figures: digestOf(figures) }];
  });
  return Object.fromEntries(digests);
}

/** Covers what all recorded claims measure, without a run. */
export function digestExperiments(): string {
  return digestOf([...ledger.values()].filter(hasRecord).map((claim) => [claim.id, digestExperiment(claim, 1)]));
}

function listModes(claim: Claim): ReturnType<typeof modesOf> {
  const entries = entriesFor([claim], [...ledger.values()]);
  return modesOf({ name: claim.id, summary: "", entries, cases: [] }, scenarios);
}

function digestExperiment(claim: Claim, mostPlans: number): string {
  const plans = listModes(claim).flatMap(({ scenario, topology, seeds }) => {
    const fitted = fitToDesign(scenario, findTopology(topology));
    return Array.from({ length: Math.min(seeds, mostPlans) }, (_, index) => drawPlan(fitted, topology, index + 1));
  });
  const tests = claim.observations
    .filter((observation) => !isCompared(observation))
    .map(({ expected: _, ...observation }) => observation);
  // Another claim may ask for more seeds of the same runs, and a total grows with them.
  const own = entriesFor([claim]);
  const raised = entriesFor([claim], [...ledger.values()]).filter(({ seeds }, at) => seeds !== own[at]?.seeds);
  return digestOf([tests, plans, ...raised]);
}

function digestOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 12);
}
