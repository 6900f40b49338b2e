/** The steps of a hunt, shared by `faultline hunt` and "faultline/test", which differ only in where plans run. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { NodeDrain } from "../host/nodejs/drain.ts";
import { compareRuns, Search } from "./search.ts";
import type { Attempt, HuntRun, SearchSummary } from "./search.ts";
import type { Story } from "../explain/story/story.ts";
import { drawPlan } from "../runs/draw-plan.ts";
import type { Plan } from "../runs/plan.ts";
import type { RunReport } from "../runs/run.ts";
import type { Finding } from "../runs/scenario.ts";
import { shrinkViolation, type ShrinkViolationOptions } from "../runs/shrink/shrink-violation.ts";
import type { Shrunk } from "../runs/shrink/shrink.ts";
import { surveyDesign } from "../scenarios/design-survey.ts";
import { huntSchedule, type HuntSchedule } from "./schedule.ts";
import type { Topology } from "../topologies/topology.ts";
import { caseFileName, writeCase } from "../cases/case-file.ts";
import { OutputError } from "../files/output-file.ts";
import { runQuickly, runTraced } from "../cases/failure.ts";
import { gravestFinding } from "../runs/finding-table.ts";

export interface HuntRequest {
  readonly design: Topology;
  /** The name or path of the design, as it appears in commands and case files. */
  readonly word: string;
  readonly seed: number;
  /** Limits of the search and of shrinking. Only a hunt whose `seconds` are Infinity never depends on a clock. */
  readonly search: { readonly runs: number; readonly seconds: number };
  readonly shrinking: { readonly runs: number; readonly seconds: number };
  readonly cases: string;
  readonly workers: number;
  /** Resolves with undefined if the hunt was interrupted. */
  readonly run: (plan: Plan, maxEvents?: number) => Promise<HuntRun | undefined>;
  readonly interrupted?: AbortSignal;
  readonly onCounted?: (attempt: Attempt, search: Search) => void;
  readonly onTry?: ShrinkViolationOptions["onTry"];
}

/** The smallest run that shows what a hunt has found. */
export interface FoundCase extends Shrunk {
  readonly report: RunReport;
  readonly finding: Finding;
  /** Undefined if the hunt was interrupted. */
  readonly story: Story | undefined;
  /** The path of the case, or the reason why it could not be saved. */
  readonly file: string | OutputError;
}

export interface HuntOutcome extends SearchSummary {
  readonly request: HuntRequest;
  readonly verdict: "nothing-found" | "found" | "undecided" | "failed";
  readonly interrupted: boolean;
  readonly runs: number;
  readonly untried: HuntSchedule["untried"];
  /** The run that decided the verdict, if a single run did. */
  readonly attempt: Attempt | undefined;
  /** An earlier run that broke a promise of progress. */
  readonly stalled: Attempt | undefined;
  readonly found: FoundCase | undefined;
}

/** Searches for a run that breaks a promise, shrinks it, saves it and tells its story. */
export async function huntDesign(request: HuntRequest): Promise<HuntOutcome> {
  const { design, seed, workers, run, onCounted } = request;
  const search = new Search();
  const schedule = await scheduleFor(request, search);
  if (schedule !== undefined && schedule.tried.length > 0) {
    const isTimeUp = startTimer(request.search.seconds);
    const planAt = (index: number): Plan => {
      const turn = schedule.runAt(index, seed);
      return drawPlan(turn.scenario, design.id, turn.seed);
    };
    await search.run({ planAt, run, workers, runs: request.search.runs, isTimeUp, onCounted });
  }
  const suspect = search.decisive ?? search.stalled;
  const isViolated = suspect?.run.verdict === "violated" && suspect.otherFingerprint === undefined;
  const found = isViolated ? await reduceToCase(suspect, search, request) : undefined;
  const summary = search.summarize();
  const interrupted = request.interrupted?.aborted === true;
  const withoutSuspect = interrupted || summary.problems.length > 0 ? "undecided" : "nothing-found";
  const verdict = suspect === undefined ? withoutSuspect : found === undefined ? "failed" : "found";
  return {
    ...summary,
    request,
    verdict,
    interrupted,
    found,
    runs: search.runs,
    untried: schedule?.untried ?? [],
    attempt: search.decisive ?? suspect ?? search.undecided,
    stalled: search.stalled === suspect ? undefined : search.stalled,
  };
}

function startTimer(seconds: number): () => boolean {
  const deadline = performance.now() + seconds * 1000;
  return () => performance.now() >= deadline;
}

class SurveyStopped extends Error {}

/** Returns undefined if the hunt was interrupted, or if a run of the survey failed. `search` records that failure. */
async function scheduleFor({ design, run }: HuntRequest, search: Search): Promise<HuntSchedule | undefined> {
  // The survey runs on this thread, where an endless loop could not be stopped. So pass each plan to `run` first, which
  // the command line executes on a worker with a watchdog.
  const beforeRun = async (plan: Plan): Promise<void> => {
    const tried = await run(plan);
    if (tried?.verdict === "failed") search.count({ number: 0, plan, run: tried });
    if (tried === undefined || tried.verdict === "failed") throw new SurveyStopped();
  };
  try {
    return huntSchedule(design, await surveyDesign(design, { drain: new NodeDrain(), beforeRun }));
  } catch (error) {
    if (error instanceof SurveyStopped) return undefined;
    throw error;
  }
}

/** Shrinks and saves a failing run. Returns undefined if the run does not repeat, and records that in `search`. */
async function reduceToCase(attempt: Attempt, search: Search, request: HuntRequest): Promise<FoundCase | undefined> {
  const { design, shrinking, interrupted, onTry } = request;
  const first = await runQuickly(design, attempt.plan);
  const kept = gravestFinding(first.findings);
  if (search.distrust(compareRuns(attempt, first)) || kept === undefined) return undefined;
  const isTimeUp = startTimer(shrinking.seconds);
  // Each plan that hangs costs the watchdog most of a minute, so the first one ends the shrinking.
  let hasHung = false;
  const shrunk = await shrinkViolation(first.shownBy ?? attempt.plan, first, kept, {
    async run(plan, maxEvents) {
      const run = await request.run(plan, maxEvents);
      hasHung = run?.repeated === true;
      return run ?? { verdict: "unknown", findings: [] };
    },
    budget: shrinking.runs,
    stopped: () => hasHung || interrupted?.aborted === true || isTimeUp(),
    ...(onTry && { onTry }),
  });
  const { report, finding, tell } = await runTraced(design, shrunk.plan, kept);
  if (finding === undefined) {
    search.distrust({ ...attempt, otherFingerprint: report.fingerprint });
    return undefined;
  }
  // The case is saved before the story is told, because the story needs further runs.
  const file = saveCase(request, shrunk.plan, finding, report.fingerprint);
  const story = await tell(() => interrupted?.throwIfAborted()).catch((error: unknown) => {
    if (interrupted?.aborted !== true) throw error;
    return undefined;
  });
  return { ...shrunk, report, finding, file, story: interrupted?.aborted === true ? undefined : story };
}

function saveCase(
  { cases, word, design }: HuntRequest,
  plan: Plan,
  finding: Finding,
  fingerprint: string,
): FoundCase["file"] {
  const usual = join(cases, caseFileName(plan));
  try {
    // The same seed may have found another bug before, whose case must stay.
    const isTaken = existsSync(usual) && !readFileSync(usual, "utf8").includes(fingerprint);
    const path = isTaken ? usual.replace(/\.json$/, `-${fingerprint.replaceAll(" ", "")}.json`) : usual;
    writeCase(path, finding, { fingerprint, plan: { ...plan, topology: word } }, design);
    return path;
  } catch (error) {
    return error instanceof OutputError ? error : new OutputError(usual, error);
  }
}
