/** The public module "faultline/test": runs scenarios and plans from a test of vitest, node:test or jest. */
import * as fc from "fast-check";
import { similarNames } from "../../host/similar-names.ts";
import { checkKeys, type KnownKeys } from "../../host/check-keys.ts";
import { nameIfStopped } from "../../host/nodejs/name-if-stopped.ts";
import { requireAwait } from "../../host/nodejs/require-await.ts";
import { dataResult, type DataResult } from "../../explain/data-result.ts";
import { describeUpgrades } from "../../explain/describe-upgrades.ts";
import type { HuntResult } from "../../hunt/hunt-result.ts";
import { render } from "../../messages/render.ts";
import type { ExpectationProblem } from "../../runs/results/agreement.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { activationsOf, type FaultActivation } from "../../runs/faults/fault-report.ts";
import { concludeData, conclusionOf, type Gap } from "../../runs/results/gaps.ts";
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { parsePlan, PlanShapeError } from "../../runs/plans/plan-schema.ts";
import type { Verdict } from "../../runs/judge/verdict.ts";
import type { FindingKind, FindingName } from "../../runs/scenario.ts";
import { listOwedRows, type OwedRow } from "../../runs/results/named-rows.ts";
import type { ScenarioFile } from "../../scenarios/definition/complete-scenario.ts";
import type { Design } from "../../topologies/definition/design.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { planProblemText } from "../../loading/plan-problem.ts";
import { problemText } from "../../explain/describe-problem.ts";
import { describeBriefly, describeFailure, headOf, type FailureOptions } from "./failure.ts";
import { testCases, type CaseResult } from "./cases.ts";
import { DEFAULT_VARIANTS } from "../../runs/plans/variants.ts";
import { KnownPlans, originOf, type PlanOrigin } from "./known-plans.ts";
import { runQuickly } from "../../hunt/plan-runner.ts";
import { checkOperations, checkPlans } from "../../loading/check-fit.ts";
import { isScenarioModule } from "../../loading/scenario-word.ts";
import { ownDesignNamed, designNamed, registered, scenarioAtOnce, scenarioOf } from "../../loading/subjects.ts";
import { profileDesign } from "../../scenarios/profile/design-profile.ts";
import { fitScenario } from "../../scenarios/fitted.ts";
import { UsageError, wordsOf } from "../../terminal/usage-error.ts";
import { huntOnThisThread } from "./hunt.ts";
import { fitToDesign } from "../../runs/fit-to-design.ts";
import { openLedger } from "../../loading/open-ledger.ts";
import { SeedTest } from "./seed-test.ts";
import { scenarios, topologyNamed } from "../../scenarios/catalogue.ts";

export type { DataResult, HarmResult } from "../../explain/data-result.ts";
export type { FaultActivation } from "../../runs/faults/fault-report.ts";
export type { UpgradeCount } from "../../runs/faults/upgrade-count.ts";
export { NEEDS, type Need } from "../../runs/faults/needs.ts";
export { DATA_STATES, HARMS, UNTESTED_REASONS } from "../../runs/judge/data-outcome.ts";
export type { DataState, Harm, UntestedReason } from "../../runs/judge/data-outcome.ts";
export type { RecordedOperation } from "../../runs/clients/operation-log.ts";
export type { Verdict } from "../../runs/judge/verdict.ts";
export type { FailureOptions } from "./failure.ts";
export type { HuntResult } from "../../hunt/hunt-result.ts";
export type { ChecklistCounts, ChecklistResult } from "../../report/hunt/checklist-result.ts";
export type { ProcedureCoverage } from "../../report/hunt/broken-steps.ts";
export type { UncalledFunction, UnreachedCode } from "../../report/hunt/unreached.ts";
export type { UnmetAssertion } from "../../report/hunt/unmet-assertions.ts";
export { ASSERTION_TYPES, type Assertion } from "../../topologies/definition/assertion.ts";
export type { CaseResult, Design, FindingKind, FindingName, Plan, ScenarioFile };

/** A scenario of Faultline by its name, or your own as an object or by the path of its file. */
export type ScenarioGiven = string | ScenarioFile;
/** A design of Faultline by its name, or your own as an object or by the path of its file. */
export type DesignGiven = string | Design;

/** The options of {@link assertHolds}. */
export interface AssertOptions extends FailureOptions {
  /** The design to test. Default: every design that the scenario expects to hold. */
  readonly topology?: DesignGiven;
  /** Another name for `topology`. */
  readonly design?: DesignGiven;
  /** The number of seeds. Default: 100. */
  readonly seeds?: number;
  /** The first seed to run. Default: 1. */
  readonly firstSeed?: number;
}

/** A design has broken a promise, the runs have tested nothing, or a scenario or design is invalid. */
export class FaultlineError extends Error {
  override readonly name = "FaultlineError";
}

/** The options of {@link hunt}. */
export interface HuntOptions extends FailureOptions {
  /** The number of runs. Default: 100. */
  readonly runs?: number;
  /** The seed of the first run. Default: 1. */
  readonly seed?: number;
  /** Goes on after a finding, and reports each different one once. Default: true with `known`, otherwise false. */
  readonly keepGoing?: boolean;
  /** Saved cases, or folders of them, whose findings do not fail the test. */
  readonly known?: string | readonly string[];
  /** The path at which to write the page of the hunt. Default: no page. */
  readonly page?: string;
}

/**
 * Searches for bugs in a design as `faultline hunt` does, and resolves if it finds none except the known ones.
 *
 * @throws FaultlineError with the story of the shrunk run; also if a run is undecided, or if the runs tested nothing
 */
export function hunt(design: DesignGiven, options: HuntOptions = {}): Promise<HuntResult> {
  return requireAwait("hunt", huntOrThrow(design, options).catch(withHints));
}

async function huntOrThrow(design: DesignGiven, options: HuntOptions): Promise<HuntResult> {
  if (isDesign(options) || "design" in options || "topology" in options)
    throw new TypeError("hunt takes the design as its first argument, and no scenario");
  const synonyms = { seeds: "runs", numRuns: "runs", time: "runs", firstSeed: "seed" } as const;
  checkKeys("hunt", options, { runs: 0, seed: 0, tries: 0, cases: 0, keepGoing: 0, known: 0, page: 0 }, { synonyms });
  const { runs = 100, seed = 1, tries = 0 } = options;
  checkCount("runs", runs, 1);
  checkCount("seed", seed, 0);
  checkCount("tries", tries, 0);
  if (options.page !== undefined && (typeof (options.page as unknown) !== "string" || options.page === ""))
    throw new TypeError(`hunt: 'page' takes the path of a file, such as "out/hunt.html"`);
  const result = await huntOnThisThread(registered(design), { ...options, runs, seed, known: knownPaths(options) });
  if (typeof result === "string") throw new FaultlineError(result);
  return result;
}

/** Returns undefined if the hunt is to end at its first finding. */
function knownPaths({ known, keepGoing = known !== undefined }: HuntOptions): readonly string[] | undefined {
  const paths: unknown[] = known === undefined ? [] : [known].flat();
  if (!paths.every((path) => typeof path === "string"))
    throw new TypeError("hunt: 'known' takes the path of a saved case or of a folder, or a list of such paths");
  if (typeof (keepGoing as unknown) !== "boolean") throw new TypeError("hunt: 'keepGoing' takes true or false");
  if (known !== undefined && !keepGoing) throw new TypeError("hunt: 'known' always keeps going; leave out 'keepGoing'");
  return keepGoing ? paths : undefined;
}

/**
 * Runs seeds of a scenario, and resolves if the design has kept all its promises. Harm that the design's promises allow
 * does not fail the test.
 *
 * @throws FaultlineError at the first seed that breaks a promise, with the story of its shrunk plan; also if the runs
 *   tested nothing
 */
export function assertHolds(given: ScenarioGiven, options: AssertOptions = {}): Promise<void> {
  return requireAwait("assertHolds", assertSeeds(given, options).catch(withHints));
}

/** The options of {@link assertCases}. */
export interface CaseOptions extends PlanOptions {
  /**
   * The number of timing variants to try of each case. If the faults of a case no longer fit the design,
   * twice as many new plans are searched. With 0, only the case's own plan runs. Default: 40.
   */
  readonly variants?: number;
}

/**
 * Tests saved cases as `faultline run` does, and resolves with how much was tried if their bugs are gone.
 *
 * @param path the file of a case, or a folder of cases
 * @throws FaultlineError with the story and the replay of the first run that fails; also if nothing was tested
 */
export function assertCases(path: string, options: CaseOptions = {}): Promise<CaseResult[]> {
  return requireAwait("assertCases", testCasesOrThrow(path, options).catch(withHints));
}

async function testCasesOrThrow(path: string, options: CaseOptions): Promise<CaseResult[]> {
  if (typeof (path as unknown) !== "string") throw new TypeError("assertCases takes the path of a case or of a folder");
  const design = designIn("assertCases", options, { topology: 0, design: 0, variants: 0 });
  const { variants = DEFAULT_VARIANTS } = options;
  checkCount("variants", variants, 0);
  const results = await testCases(path, design === undefined ? undefined : registered(design), variants);
  if (typeof results === "string") throw new FaultlineError(results);
  return results;
}

/** A test runner prints only the message of an error, so that must contain the remedies. */
function withHints(error: unknown): never {
  if (!(error instanceof UsageError)) throw error;
  throw new FaultlineError([error.message, ...error.hints.map((hint) => wordsOf(hint, "en"))].join("\n"));
}

async function assertSeeds(given: ScenarioGiven, options: AssertOptions): Promise<void> {
  const topology = designIn("assertHolds", options, {
    topology: 0,
    design: 0,
    seeds: 0,
    firstSeed: 0,
    tries: 0,
    cases: 0,
  });
  const { seeds = 100, firstSeed = 1 } = options;
  checkCount("seeds", seeds, 1);
  checkCount("firstSeed", firstSeed, 0);
  const own = topology === undefined ? undefined : registered(topology);
  const scenario = await scenarioOf(given);
  const scenarioWord = typeof given === "string" ? given : undefined;
  const holding = [...scenario.expectations].flatMap(([id, { kind }]) => (kind === "holds" ? id : []));
  const ids = own === undefined ? holding : [own];
  if (ids.length === 0)
    throw new FaultlineError(`${scenario.name} expects no design to hold; name one as \`topology\``);
  const designs = new Map<string, Topology>();
  for (const id of ids) designs.set(id, await designNamed(id));
  if (typeof given !== "string" || isScenarioModule(given)) checkPlans(scenario.name, scenario, [...designs.values()]);
  for (const [id, design] of designs) {
    checkOperations(scenario.name, scenario, design);
    const fitted = await fitScenario(scenario, design, (depth) =>
      profileDesign(design, { drain: new NodeDrain() }, depth),
    );
    const areDefaults = own === undefined && scenario.hasDefaultDesigns === true;
    const test = new SeedTest(fitted, id, design, openLedger(scenario, design, [...designs.values()], areDefaults));
    let firstUndecided: string | undefined;
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const { plan, report } = await test.run(seed);
      if (report.verdict === "violated" || report.verdict === "failed")
        throw new FaultlineError((await describeFailure({ design, scenarioWord, plan, report }, options))());
      const [reason] = report.undecided;
      firstUndecided ??= reason && `seed ${seed}: ${render(reason)}`;
    }
    const { problems } = test;
    const builds = test.tested?.builds;
    // A pass has no result in which it could say how much of the upgrade it has tested.
    if (builds !== undefined) console.info(`${scenario.name}: ${describeUpgrades(builds, "en")}`);
    if (problems.length === 0) continue;
    const reasons = [...problems.map((problem) => problemText(problem)), firstUndecided ?? []].flat().join("; ");
    throw new FaultlineError(`${scenario.name} on ${id} is undecided: ${reasons}`);
  }
}

/** Validates the options and returns their design. An ignored typo would silently test a different design. */
function designIn<Options extends PlanOptions>(
  where: string,
  options: Options,
  known: KnownKeys<NoInfer<Options>>,
): DesignGiven | undefined {
  if (typeof (options as unknown) === "string" || isDesign(options))
    throw new TypeError(`${where} takes the design as an option: write { design }`);
  // A design may stand under any key, as in the shorthand `{ chain }`.
  const isMisplaced = ([name, value]: [string, unknown]): boolean =>
    isDesign(value) && similarNames(name, ["topology"]).length === 0;
  const [given = "design"] = Object.entries(options).find(isMisplaced) ?? [];
  checkKeys(where, options, known, {
    synonyms: { [given]: "design", mode: "topology", runs: "seeds", numRuns: "seeds", seed: "firstSeed" },
  });
  const [key, second] = (["topology", "design"] as const).filter((each) => each in options);
  if (key === undefined) return undefined;
  if (second !== undefined) throw new TypeError(`${where} takes either '${key}' or '${second}', which mean the same`);
  if (options[key] === undefined)
    throw new TypeError(`${where}: '${key}' is undefined; check its import, or leave the option out`);
  return options[key];
}

/** Whether a value looks like a design, or like a module with a default export. */
function isDesign(value: unknown): boolean {
  return (
    typeof value === "object" && value !== null && ["serve", "startNode", "default"].some((field) => field in value)
  );
}

function checkCount(name: string, value: number, min: number): void {
  if (!Number.isSafeInteger(value) || value < min)
    throw new RangeError(`${name} must be a whole number of at least ${min}, got ${String(value)}`);
}

/** The options of {@link runPlan}. */
export interface PlanOptions {
  /** A design to run instead of the one that the plan names. */
  readonly topology?: DesignGiven;
  /** Another name for `topology`. */
  readonly design?: DesignGiven;
}

/** The result of {@link runPlan}. */
export interface PlanResult {
  /** What happened to the data. A run that holds may still have lost writes, if its design allows that. */
  readonly data: DataResult;
  /** "unknown" also if the run tested nothing. "failed": the run could not be judged. */
  readonly verdict: Verdict;
  readonly findings: readonly { readonly kind: FindingKind; readonly text: string }[];
  /** Why the run proves less than it was meant to, for example because none of its faults was injected. */
  readonly remarks: readonly string[];
  /** How many faults of each class were planned, and how many were injected. */
  readonly faults: readonly FaultActivation[];
  /** What clients did and saw, in order of invocation. */
  readonly operations: readonly RecordedOperation[];
  /** The names of the dangerous situations that the run has reached. */
  readonly marks: readonly string[];
  readonly fingerprint: string;
}

/** Runs exactly one plan and judges it. To test that the bug of a saved case is gone, use {@link assertCases}. */
export function runPlan(plan: Plan, options: PlanOptions = {}): Promise<PlanResult> {
  const result = requireAwait("runPlan", judgePlan(plan, options));
  // Without `await`, a check such as `verdict !== "violated"` would be true of every design.
  for (const field of ["verdict", "findings", "data"]) {
    void Object.defineProperty(result, field, {
      get() {
        throw new TypeError(`runPlan returns a promise; await it before you read '${field}'`);
      },
    });
  }
  return result;
}

async function judgePlan(plan: Plan, options: PlanOptions): Promise<PlanResult> {
  const topology = designIn("runPlan", options, { topology: 0, design: 0 });
  const id = topology === undefined ? plan.topology : registered(topology);
  const design = await designNamed(id).catch(withHints);
  const origin = originOf(plan);
  const checked = { ...(origin === undefined ? checkedPlan(plan) : plan), topology: id };
  const ledger = origin ? undefined : openLedgerOfPlan(checked, design);
  const report = await nameIfStopped(headOf(checked), () => runQuickly(design, checked, { ledger }));
  if (origin !== undefined && (report.verdict === "violated" || report.verdict === "failed")) {
    // A story costs several runs, so build it only for plans that fast-check is likely to report: the minimal plan, and
    // the first failing plan, in case shrinking is off.
    const { kind, search } = origin;
    const describe =
      kind === "minimal" || !search.hasFailed
        ? await describeFailure({ design, plan: checked, report }, { ...search.options, tries: 0 })
        : describeBriefly({ design, plan: checked, report }, search.options);
    search.hasFailed = true;
    Object.defineProperty(plan, fc.toStringMethod, { value: () => `\n${describe()}\n`, configurable: true });
  }
  const { gaps } = conclusionOf(report);
  const problems = origin && report.verdict === "holds" ? await findProblemsOfSearch(origin, gaps, id, design) : gaps;
  const reasons = new Set([...gaps, ...problems].map((problem) => problemText(problem)));
  const remarks = [...report.undecided.map((message) => render(message)), ...reasons];
  return {
    data: dataResult(concludeData(report, problems), "en"),
    verdict: problems.length > 0 ? "unknown" : report.verdict,
    findings: report.findings.map(({ kind, message }) => ({ kind, text: render(message) })),
    remarks: report.failure === undefined ? remarks : [report.failure.message],
    faults: activationsOf(report.faults),
    operations: report.operations,
    marks: report.marks,
    fingerprint: report.fingerprint,
  };
}

/** @throws PlanShapeError that suggests the right name for a misspelt one */
function checkedPlan(plan: Plan): Plan {
  try {
    return parsePlan(plan);
  } catch (error) {
    if (error instanceof PlanShapeError && error.mismatch?.expected === "never")
      error.message = wordsOf(planProblemText(error), "en");
    throw error;
  }
}

/** Returns the rows that a plan owes if it is a whole test. Faultline's own tests try the controls of its scenarios. */
function openLedgerOfPlan({ scenario, faults, clients, cluster }: Plan, design: Topology): OwedRow[] | undefined {
  if (scenarios.has(scenario)) return undefined;
  const stated = { faults, clients, settings: Object.keys(cluster.settings ?? {}) };
  return openLedger({ listOwed: () => listOwedRows([stated]) }, design);
}

/** Returns why a plan of fast-check is to count as undecided. */
async function findProblemsOfSearch(
  { kind, search }: PlanOrigin,
  gaps: readonly Gap[],
  id: string,
  design: Topology,
): Promise<readonly ExpectationProblem[]> {
  // Shrunk plans are exempt: if an empty plan failed the property, every failure would shrink to the empty plan.
  if (kind !== "drawn") return [];
  // In one plan, all faults or reads may miss by chance, so those gaps count only if the whole scenario has them.
  const own = gaps.filter((gap) => gap.kind !== "fault-never-fired" && gap.kind !== "data-untested");
  return own.length > 0 ? own : search.findBlindness(id, design);
}

/**
 * Creates an arbitrary of fast-check for a scenario's plans. It shrinks by leaving out operations and faults. If
 * {@link runPlan} has found a violation in the counterexample, fast-check prints its story, with the command that
 * replays it.
 *
 * @param given a name or an object
 */
export function planArbitrary(
  given: ScenarioGiven,
  topology: DesignGiven,
  options: Pick<FailureOptions, "cases"> = {},
): fc.Arbitrary<Plan> {
  checkKeys("planArbitrary", options, { cases: 0 });
  try {
    const scenario = scenarioAtOnce(given);
    if (typeof given !== "string") checkPlans(scenario.name, scenario, []);
    const id = registered(topology);
    const design = ownDesignNamed(id) ?? topologyNamed(id);
    return new KnownPlans(design === undefined ? scenario : fitToDesign(scenario, design), id, options);
  } catch (error) {
    return withHints(error);
  }
}
