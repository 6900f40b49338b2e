/** Words the failure of a test, and saves its case. */
import { join } from "node:path";
import { saveCase } from "../../hunt/case-file.ts";
import { shrinkFailure, startReruns, tellFailure, toCase, type FailingRun } from "../../hunt/make-case.ts";
import { runOnThisThread } from "../../hunt/plan-runner.ts";
import { saveReruns } from "../../hunt/saved-reruns.ts";
import type { KnownReruns } from "../../explain/experiments/rerun-results.ts";
import { fileReplay } from "../../explain/replay-command.ts";
import { OutputError } from "../../files/output-file.ts";
import { nameIfStopped } from "../../host/nodejs/name-if-stopped.ts";
import { wordFor } from "../../loading/subjects.ts";
import { render } from "../../messages/render.ts";
import { gravestFinding } from "../../runs/judge/finding-table.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { planSize } from "../../runs/shrink/items.ts";
import { printDataOfRun } from "../../terminal/print-data.ts";
import { printStory } from "../../terminal/print-story.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

/** Options for shrinking and saving a plan that breaks a promise. */
export interface FailureOptions {
  /** The folder in which a failing plan is saved. Default: out/cases. */
  readonly cases?: string;
  /** The maximum number of runs for shrinking a failing plan. Default: 300. */
  readonly tries?: number;
}

export const DEFAULT_CASES: string = join("out", "cases");
export const DEFAULT_TRIES = 300;
/** The placeholder for the design's file in a printed command, if the design was given as an object. */
export const UNKNOWN_FILE = "FILE-OF-YOUR-DESIGN";

/** A run that broke a promise, or could not be judged. */
type FailedTest = Omit<FailingRun, "designWord" | "finding">;

/**
 * Shrinks a failing plan, and tells its story.
 *
 * @returns a function that saves the plan, and returns the story with the command that replays it
 */
export async function describeFailure(failed: FailedTest, options: FailureOptions): Promise<() => string> {
  const failing = toFailingRun(failed);
  if (failing === undefined) return describeBriefly(failed, options);
  const head = headOf(failed.plan);
  const budget = options.tries ?? DEFAULT_TRIES;
  const small = await shrinkFailure(failing, { run: runNamed(failed.design, "its shrinking"), budget });
  if ("otherFingerprint" in small)
    return () =>
      `${head} broke a promise, but not when it was repeated: the tested code is not deterministic. faultline run finds where the runs begin to differ.`;
  const out = textTerminal();
  const before = planSize(failed.plan);
  const after = planSize(small.plan);
  out.write(`${head}${after < before ? `, shrunk from ${before} operations and faults to ${after}` : ""}\n`);
  printDataOfRun(out, small.report);
  const known = startReruns(small.design);
  const story = await tellFailure({ ...small, known });
  if (story !== undefined) printStory(out, story);
  return () => `${out.text}\n${saveForReplay(small, options, known)}`;
}

/** Like {@link describeFailure}, but without further runs: it names the finding, and leaves the story to the replay. */
export function describeBriefly(failed: FailedTest, options: FailureOptions): () => string {
  const failing = toFailingRun(failed);
  const head = headOf(failed.plan);
  if (failing === undefined) return () => `${head} could not be judged: ${failed.report.failure?.message ?? ""}`;
  return () => `${head}\n${render(failing.finding.message)}\n${saveForReplay(failing, options)}`;
}

function toFailingRun(failed: FailedTest): FailingRun | undefined {
  const { plan, report } = failed;
  const finding = gravestFinding(report.findings);
  return finding && { ...failed, finding, designWord: wordFor(plan.topology) ?? plan.topology };
}

/** Returns a runner whose runs are named if they hang. @param within says what they are a part of */
export function runNamed(design: Topology, within: string): ReturnType<typeof runOnThisThread> {
  const run = runOnThisThread(design);
  return (plan, ...rest) => nameIfStopped(`${headOf(plan)}, in ${within}`, () => run(plan, ...rest));
}

/** Names a run by its scenario, its design and its seed. */
export function headOf({ scenario, topology, seed }: Plan): string {
  return `${scenario} on ${topology}, seed ${seed}`;
}

function saveForReplay(
  failing: FailingRun,
  { cases: folder = DEFAULT_CASES }: FailureOptions,
  known?: KnownReruns,
): string {
  const design = wordFor(failing.plan.topology) === undefined ? ` --design ${UNKNOWN_FILE}` : "";
  try {
    const file = saveCase(toCase(failing), { folder });
    saveReruns(file, known);
    return `Replay it: ${fileReplay(file)}${design}`;
  } catch (error) {
    if (error instanceof OutputError) return `The plan could not be saved: ${error.message}`;
    throw error;
  }
}
