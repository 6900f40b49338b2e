import type { Drain } from "../../host/drain.ts";
import { PreparedDatabases } from "../../runs/load/prepared-database.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { selectFinding } from "../../runs/scenario.ts";
import { planSize } from "../../runs/shrink/items.ts";
import { findAllowedHarm, shrinkViolation } from "../../runs/shrink/shrink-violation.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { runPlan } from "../../scenarios/definition/run-plan.ts";
import type { ShrinkProgress } from "./messages.ts";

/** The timeout for shrinking, in milliseconds. When it expires, the smallest plan so far is returned. */
const LONGEST = 60_000;

/** The time between two progress reports, in milliseconds. */
const REPORT_EVERY = 150;

export interface ShrinkSurroundings {
  readonly drain: Drain;
  /** Returns milliseconds. Only differences are used. */
  readonly now: () => number;
  readonly onProgress: (progress: ShrinkProgress) => void;
}

/** Thrown if the run to shrink has nothing to keep. */
export class NoViolationError extends Error {
  override readonly name = "NoViolationError";
}

/**
 * Returns the smallest plan found that violates the same promise, or that has the same allowed harm.
 *
 * @param kind of the finding or the harm to keep; by default, the most important one
 * @throws NoViolationError
 */
export async function shrinkRun(
  plan: Plan,
  { drain, now, onProgress }: ShrinkSurroundings,
  kind?: string,
): Promise<Plan> {
  const databases = new PreparedDatabases();
  const first = await runPlan(plan, { drain, databases });
  const expectation = scenarios.get(plan.scenario)?.expectations.get(plan.topology) ?? { kind: "holds" };
  const violation = first.findings.find((each) => each.kind === kind) ?? selectFinding(first.findings, expectation);
  const finding = findAllowedHarm(first, kind) ?? (first.verdict === "violated" ? violation : undefined);
  if (finding === undefined) throw new NoViolationError("this run has neither a violation nor a harm");
  let smallest = plan;
  const begun = now();
  let reported = begun;
  const { plan: shrunk } = await shrinkViolation(plan, first, finding, {
    run: (candidate, maxEvents) => runPlan(candidate, { drain, databases, maxEvents }),
    stopped: () => now() - begun > LONGEST,
    onSmaller: (smaller) => (smallest = smaller),
    onTry: (tries) => {
      if (now() - reported < REPORT_EVERY) return;
      reported = now();
      onProgress({ tries, plan: smallest, size: planSize(smallest) });
    },
  });
  return shrunk;
}
