import { join } from "node:path";
import { NodeDrain } from "../host/nodejs/drain.ts";
import { render } from "../messages/render.ts";
import { fileReplay } from "../explain/replay-command.ts";
import type { Story } from "../explain/story/story.ts";
import { storyOfRun } from "../explain/story/story-of-run.ts";
import { PreparedDatabases } from "../runs/load/prepared-database.ts";
import type { Plan } from "../runs/plan.ts";
import { runPlanOn, type RunReport } from "../runs/run.ts";
import type { Finding } from "../runs/scenario.ts";
import { planSize } from "../runs/shrink/items.ts";
import { shrinkViolation } from "../runs/shrink/shrink-violation.ts";
import type { NodeCrash } from "../sim/machine.ts";
import { RetainedTrace } from "../sim/trace.ts";
import type { Topology } from "../topologies/topology.ts";
import { caseFileName, writeCase } from "./case-file.ts";
import { OutputError } from "../files/output-file.ts";
import { placeOfCrash } from "../loading/thrown-at.ts";
import { printDataOfRun } from "../terminal/print-data.ts";
import { printStory } from "../terminal/print-story.ts";
import { textTerminal } from "../terminal/terminal.ts";
import { wordFor } from "../loading/subjects.ts";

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

const runner = { drain: new NodeDrain(), databases: new PreparedDatabases() };

/** Runs and judges a plan without computing its metrics. */
export function runQuickly(design: Topology, plan: Plan, maxEvents?: number): Promise<RunReport> {
  return runPlanOn(design, plan, { ...runner, unmeasured: true, ...(maxEvents === undefined ? {} : { maxEvents }) });
}

/** Tells a story. That needs further runs, whose events call `onEvent`. */
type TellStory = (onEvent?: () => void) => Promise<Story | undefined>;

/** Runs a plan with a trace, and looks for a finding of a kind. */
export async function runTraced(
  topology: Topology,
  plan: Plan,
  { kind }: Finding,
): Promise<{ report: RunReport; finding: Finding | undefined; tell: TellStory }> {
  const trace = new RetainedTrace();
  const crashes: NodeCrash[] = [];
  const onEnd = (some: readonly NodeCrash[]): void => void crashes.push(...some);
  const report = await runPlanOn(topology, plan, { ...runner, unmeasured: true, trace, onEnd });
  const finding = report.findings.find((each) => each.kind === kind);
  const thrownAt = placeOfCrash(crashes, finding);
  const tell: TellStory = (onEvent) =>
    storyOfRun({ topology, plan, report, trace, thrownAt }, finding, { ...runner, ...(onEvent && { onEvent }) });
  return { report, finding, tell };
}

/**
 * Shrinks a failing plan, and tells its story.
 *
 * @returns a function that saves the plan, and returns the story with the command that replays it
 */
export async function describeFailure(
  design: Topology,
  plan: Plan,
  report: RunReport,
  options: FailureOptions,
): Promise<() => string> {
  const head = headOf(plan);
  const [first] = report.findings;
  if (first === undefined) return describeBriefly(design, plan, report, options);
  const failing = report.shownBy ?? plan;
  const small = await smallest(design, failing, report, first, options.tries ?? DEFAULT_TRIES);
  const { report: traced, finding, tell } = await runTraced(design, small, first);
  if (finding === undefined)
    return () =>
      `${head} broke a promise, but not when it was repeated: the design is not deterministic. faultline run finds where the runs part.`;
  const out = textTerminal();
  const sizes =
    small === failing ? "" : `, shrunk from ${planSize(failing)} operations and faults to ${planSize(small)}`;
  out.write(`${head}${sizes}\n`);
  printDataOfRun(out, traced.data);
  const story = await tell();
  if (story !== undefined) printStory(out, story);
  const { fingerprint } = traced;
  return () => `${out.text}\n${replayHint(design, small, fingerprint, finding, options)}`;
}

/** Like {@link describeFailure}, but without further runs: it names the finding, and leaves the story to the replay. */
export function describeBriefly(
  design: Topology,
  plan: Plan,
  report: RunReport,
  options: FailureOptions,
): () => string {
  const { fingerprint, failure } = report;
  const [finding] = report.findings;
  if (finding === undefined) return () => `${headOf(plan)} could not be judged: ${failure?.message ?? ""}`;
  return () =>
    `${headOf(plan)}\n${render(finding.message)}\n${replayHint(design, plan, fingerprint, finding, options)}`;
}

function headOf({ scenario, topology, seed }: Plan): string {
  return `${scenario} on ${topology}, seed ${seed}`;
}

async function smallest(
  design: Topology,
  plan: Plan,
  report: RunReport,
  finding: Finding,
  budget: number,
): Promise<Plan> {
  if (budget === 0) return plan;
  const run = (candidate: Plan, maxEvents: number): Promise<RunReport> => runQuickly(design, candidate, maxEvents);
  return (await shrinkViolation(plan, report, finding, { run, budget })).plan;
}

function replayHint(
  design: Topology,
  plan: Plan,
  fingerprint: string,
  finding: Finding,
  options: FailureOptions,
): string {
  const word = wordFor(plan.topology);
  const path = join(options.cases ?? DEFAULT_CASES, caseFileName(plan));
  try {
    writeCase(path, finding, { fingerprint, plan: { ...plan, topology: word ?? plan.topology } }, design);
  } catch (error) {
    if (error instanceof OutputError) return `The plan could not be saved: ${error.message}`;
    throw error;
  }
  return `Replay it: ${fileReplay(path)}${word === undefined ? ` --design ${UNKNOWN_FILE}` : ""}`;
}
