/**
 * Looks for the bug of a saved case whose own run has passed. One passing run proves little, because any edit of a
 * design changes its timing.
 */
import type { PlanRunner, SearchedRun } from "./plan-runner.ts";
import { loadScenario } from "../loading/load-scenario.ts";
import type { CaseRetest } from "../report/suite-report.ts";
import type { ExpectationProblem } from "../runs/results/agreement.ts";
import { hasSameTitle, isSameFinding } from "../runs/judge/naming/finding-identity.ts";
import { identityShown, type Case } from "../runs/plans/case.ts";
import { drawPlan } from "../runs/plans/draw-plan.ts";
import type { PlannedFault } from "../runs/faults/fault.ts";
import { timingOf } from "../runs/faults/timing.ts";
import { isGap } from "../runs/results/gaps.ts";
import type { Plan } from "../runs/plans/plan.ts";
import type { Scenario } from "../runs/scenario.ts";
import type { SuiteCase } from "../runs/suite.ts";
import { drawVariant } from "../runs/plans/variants.ts";
import type { DesignProfile, ProfileDepth } from "../scenarios/profile/design-profile.ts";
import { fitScenario } from "../scenarios/fitted.ts";
import { UsageError } from "../terminal/usage-error.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { findingsOf } from "./known-findings.ts";
import { huntSchedule } from "./schedule.ts";
import { beginEntry, runInOrder, Search, type Attempt } from "./search.ts";
import { canRun, isBeyondModel } from "../runs/plans/scenario-fit.ts";

/** A search knows less about the bug than the variants do, so it gets this many times their number of runs. */
const SEARCH_FACTOR = 2;
/** The plan from before the shrinking takes much longer to run, so it gets one run for this many variants. */
const VARIANTS_PER_ORIGINAL = 10;

export interface RetestRequest extends Omit<SuiteCase, "expectation"> {
  readonly design: Topology;
  /** The result of the case's own plan. */
  readonly exact: SearchedRun;
  readonly variants: number;
  readonly run: PlanRunner;
  /** Profiles the design. Resolves with undefined if the profile was interrupted, or did not end. */
  readonly profileDesign: (depth: ProfileDepth) => Promise<DesignProfile | undefined>;
  readonly workers: number;
  readonly isTimeUp: () => boolean;
}

export interface RetestOutcome {
  readonly retest: CaseRetest;
  /** The run that stands for the case, if its own run does not. `retest.run` names it. */
  readonly attempt: Attempt | undefined;
}

/** What a series of runs has shown. */
interface Series {
  readonly runs: number;
  /** The run that ended the series. */
  readonly failing: Attempt | undefined;
  /** The first run that passed and has tested the data, or else the first that passed and has tested something. */
  readonly passing: Attempt | undefined;
  /** Says how many runs are missing, if the time was up or the user has interrupted the series. */
  readonly unfinished: readonly ExpectationProblem[];
  /** Why all runs together do not show that the design keeps its promises. */
  readonly problems: readonly ExpectationProblem[];
}

interface SeedSeries extends Series {
  /** The name or file of the scenario whose seeds were run; null for a hunt. */
  readonly scenario: string | null;
}

interface RetestContext extends RetestRequest {
  /** Profiles the design when it is first called. @throws UnsurveyedError */
  readonly profile: (depth: ProfileDepth) => Promise<DesignProfile>;
}

class UnprofiledError extends Error {}

const NO_RUNS: ExpectationProblem = { kind: "too-few-seeds", seeds: 0, needed: 1 };

/**
 * Runs variants of a case, then new plans if one of its faults has hit in none of them, and then the plan from which
 * it was shrunk. The first failure ends these steps.
 */
export async function retestCase(request: RetestRequest): Promise<RetestOutcome> {
  const { retest, attempt } = await takeSteps(request);
  return { attempt, retest: hasOtherFinding(request, attempt) ? { ...retest, hasOtherFinding: true } : retest };
}

/** Whether a run has broken a promise, but not with the finding for which the case was saved. */
function hasOtherFinding({ shows }: RetestRequest, attempt: Attempt | undefined): boolean {
  return shows !== undefined && attempt?.run.verdict === "violated" && !hasFindingOf(attempt.run, shows);
}

/** Whether a run has the finding for which a case was saved. */
export function hasFindingOf(run: SearchedRun, shows: Case["shows"]): boolean {
  const own = identityShown(shows);
  return findingsOf(run).some((found) => isSameFinding(found, own) || hasSameTitle(found, own));
}

async function takeSteps(request: RetestRequest): Promise<RetestOutcome> {
  const { plan, exact, idleFaults = [] } = request;
  let unfit = (exact.idleFaults ?? []).filter((place) => !idleFaults.includes(place));
  const keepIdle = ({ run }: Attempt): void => {
    unfit = unfit.filter((place) => run.idleFaults?.includes(place));
  };
  const varied = await runSeries(request, request.variants, (index) => drawVariant(plan, index + 1), keepIdle);
  const attempt = chooseAttempt(request, varied);
  const run = attempt && { run: { variant: attempt.number } };
  let outcome: RetestOutcome = { attempt, retest: { variants: varied.runs, ...run, problems: varied.unfinished } };
  const profiles: Partial<Record<ProfileDepth, Promise<DesignProfile>>> = {};
  const context = {
    ...request,
    profile: (depth: ProfileDepth) => (profiles[depth] ??= profileOrThrow(request, depth)),
  };
  try {
    if (hasPassed(outcome) && unfit.length > 0) outcome = await addSearch(context, outcome, unfit);
    return hasPassed(outcome) ? await addOriginal(context, outcome) : outcome;
  } catch (error) {
    if (!(error instanceof UnprofiledError)) throw error;
    return { ...outcome, retest: { ...outcome.retest, problems: [NO_RUNS] } };
  }
}

function hasPassed({ attempt, retest }: RetestOutcome): boolean {
  if (retest.problems.length > 0) return false;
  return attempt === undefined || (attempt.run.verdict === "holds" && attempt.otherFingerprint === undefined);
}

async function profileOrThrow({ profileDesign }: RetestRequest, depth: ProfileDepth): Promise<DesignProfile> {
  const profile = await profileDesign(depth);
  if (profile === undefined) throw new UnprofiledError();
  return profile;
}

/** @param unfit the places in the case's plan of the faults that no longer hit */
async function addSearch(
  context: RetestContext,
  { retest }: RetestOutcome,
  unfit: readonly number[],
): Promise<RetestOutcome> {
  const unfitFaults = context.plan.faults.filter((_, place) => unfit.includes(place)).map(nameFault);
  const missing = unfitFaults.flatMap(({ awaits }) => awaits ?? []);
  const searched = await searchAgain(context, missing);
  const { scenario, runs, failing, unfinished } = searched;
  const attempt = chooseAttempt(context, searched);
  const run = attempt && { run: { scenario: scenario ?? attempt.plan.scenario, seed: attempt.plan.seed } };
  const problems = failing !== undefined || unfinished.length > 0 ? unfinished : searched.problems;
  return { attempt, retest: { variants: retest.variants, search: { unfitFaults, scenario, runs }, ...run, problems } };
}

/**
 * Draws the plan of the case's seed again, and runs it with a few variants. Shrinking leaves a race only one chance to
 * happen, whereas that plan often has many.
 */
async function addOriginal(context: RetestContext, outcome: RetestOutcome): Promise<RetestOutcome> {
  const { scenarioWord: word, plan, variants } = context;
  const scenario = word === undefined ? undefined : await findScenario(word, context);
  if (word === undefined || scenario === undefined) return outcome;
  const drawn = drawPlan(scenario, plan.topology, plan.seed);
  const planAt = (index: number): Plan => (index === 0 ? drawn : drawVariant(drawn, index));
  const series = await runSeries(context, Math.ceil(variants / VARIANTS_PER_ORIGINAL), planAt);
  const { runs, failing, passing, unfinished } = series;
  const named = { scenario: word, seed: plan.seed };
  const retest = { ...outcome.retest, original: { ...named, runs }, problems: unfinished };
  const counted = outcome.attempt?.run ?? context.exact;
  // This plan is not the case, so it can add what happened to the data, but cannot make an undecided case pass.
  const addsData = isPass(context, counted) && testsMoreData(passing, counted);
  const attempt = failing ?? (addsData ? passing : undefined);
  if (attempt === undefined) return { ...outcome, retest };
  const run = attempt.number === 1 ? named : { ...named, variant: attempt.number - 1 };
  return { attempt, retest: { ...retest, run } };
}

/** A failure always counts. A passing run replaces the case's own only if that has tested nothing, or not the data. */
function chooseAttempt(request: RetestRequest, { failing, passing }: Series): Attempt | undefined {
  // A run that a checker could not decide may still have the bug.
  if (request.exact.verdict === "unknown") return failing;
  const isReplaced = !isPass(request, request.exact) || testsMoreData(passing, request.exact);
  return failing ?? (isReplaced ? passing : undefined);
}

function isPass(request: RetestRequest, run: SearchedRun): boolean {
  return problemsOfCase(request, run).length === 0;
}

/** A correct repair often makes the only write or read of a shrunk plan fail, which leaves its data untested. */
function testsMoreData(attempt: Attempt | undefined, other: SearchedRun): boolean {
  return attempt !== undefined && attempt.run.data?.state !== "untested" && other.data?.state === "untested";
}

/** Returns why a run does not count as a pass of a case; an empty list if it does. */
export function problemsOfCase(
  { plan, source }: Pick<SuiteCase, "plan" | "source">,
  run: SearchedRun,
): ExpectationProblem[] {
  const record = beginEntry(plan, source);
  record.add(run);
  return record.finish(true).problems;
}

async function runSeries(
  request: RetestRequest,
  runs: number,
  planAt: (index: number) => Plan,
  onRun?: (attempt: Attempt) => void,
): Promise<Series> {
  const { run, workers, isTimeUp } = request;
  const search = new Search({ endsAtStall: true });
  let passing: Attempt | undefined;
  const onCounted = (attempt: Attempt): void => {
    const isBetter = passing === undefined || testsMoreData(attempt, passing.run);
    if (isBetter && isPass(request, attempt.run)) passing = attempt;
    onRun?.(attempt);
  };
  await search.run({ ...runInOrder(planAt, run), runs, workers, isTimeUp, onCounted });
  const isUnfinished = search.decisive === undefined && search.runs < runs;
  return {
    runs: search.runs,
    failing: search.decisive,
    passing,
    unfinished: isUnfinished ? [{ kind: "too-few-seeds", seeds: search.runs, needed: runs }] : [],
    problems: search.summarize().problems,
  };
}

/**
 * Runs seeds of the case's scenario. If that is unknown, or no longer tests the design, it hunts instead.
 *
 * @param missing what the faults of the case have waited for in vain
 */
async function searchAgain(request: RetestContext, missing: readonly string[]): Promise<SeedSeries> {
  const { design, plan, scenarioWord = plan.scenario } = request;
  const runs = SEARCH_FACTOR * request.variants;
  const scenario = await findScenario(scenarioWord, request);
  const series = scenario && (await searchScenario(request, scenario, runs, missing));
  if (series !== undefined) return { ...series, scenario: scenarioWord };
  const schedule = huntSchedule(design, await request.profile("basic"));
  if (schedule.tried.length === 0)
    return { scenario: null, runs: 0, failing: undefined, passing: undefined, unfinished: [], problems: [NO_RUNS] };
  const hunted = await runSeries(request, runs, (index) => {
    const turn = schedule.runAt(index, plan.seed);
    return drawPlan(turn.scenario, plan.topology, turn.seed);
  });
  return { ...hunted, scenario: null };
}

/** Returns undefined if the seeds have tested nothing, or if they wait in vain for the same thing as the case. */
async function searchScenario(
  request: RetestRequest,
  scenario: Scenario,
  runs: number,
  missing: readonly string[],
): Promise<Series | undefined> {
  const { topology, seed } = request.plan;
  const hasCome = new Map<string | undefined, boolean>();
  const noteAwaited = ({ plan, run }: Attempt): void => {
    for (const [place, name] of plan.faults.map(nameAwaited).entries()) {
      hasCome.set(name, hasCome.get(name) === true || run.idleFaults?.includes(place) === false);
    }
  };
  // The case's own seed comes first. It has found the bug before, and now draws faults that fit today's design.
  const series = await runSeries(request, runs, (index) => drawPlan(scenario, topology, seed + index), noteAwaited);
  if (series.failing !== undefined || series.unfinished.length > 0) return series;
  const isOutdated = series.problems.some(isGap) || missing.some((name) => hasCome.get(name) === false);
  return isOutdated ? undefined : series;
}

/** Returns undefined if the scenario cannot be loaded, or cannot test the design. */
async function findScenario(word: string, { design, profile }: RetestContext): Promise<Scenario | undefined> {
  try {
    const scenario = await fitScenario(await loadScenario(word), design, profile);
    return canRun(scenario, design) && !isBeyondModel(scenario, design) ? scenario : undefined;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

function nameFault(planned: PlannedFault): { class: string; awaits: string | null } {
  return { class: planned.fault.kind, awaits: nameAwaited(planned) ?? null };
}

/** Returns the name of the message, event, call or moment without which a fault cannot hit. */
function nameAwaited(planned: PlannedFault): string | undefined {
  const { trigger, moment } = timingOf(planned);
  if (trigger === undefined) return "message" in planned.fault ? planned.fault.message : moment?.kind;
  const { step } = trigger;
  if ("message" in step) return step.message;
  return "event" in step ? step.event : step.call;
}
