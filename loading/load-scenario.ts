import { readFile, stat } from "node:fs/promises";
import { basename, isAbsolute, resolve } from "node:path";
import { getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";
import { shellWord } from "../explain/replay-command.ts";
import { scenarios } from "../scenarios/catalogue.ts";
import { drawPlan } from "../runs/plans/draw-plan.ts";
import { planProblems, type PlanShapeError } from "../runs/plans/plan-schema.ts";
import type { Scenario } from "../runs/scenario.ts";
import { completeScenario, type PlanDraft, type ScenarioFile } from "../scenarios/definition/complete-scenario.ts";
import { replayOf, type TraceScenario, type TraceScenarioOptions } from "../scenarios/traces/trace-scenario.ts";
import { OperationTraceError, readOperationTrace } from "../scenarios/traces/operation-trace.ts";
import type { OperationTrace } from "../scenarios/traces/trace-table.ts";
import { oneOf } from "../terminal/arguments.ts";
import { contentHash } from "../files/content-hash.ts";
import { fileError, readTextFile } from "../files/read-text-file.ts";
import { importSettings } from "./import-module.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { planProblemText } from "./plan-problem.ts";
import { problemsOf } from "./scenario-schema.ts";
import { loadProblem } from "./load-problem.ts";
import { isDataFile, isScenarioFile, looksLikePlan } from "./scenario-word.ts";
import { thrownAt } from "./thrown-at.ts";
import { parseTraceOptions, splitTraceOptions } from "./trace-options.ts";
import { MessageError, text, UsageError, type Sentence, type Text } from "../terminal/usage-error.ts";
import { pathBeside, readablePath } from "../files/user-file.ts";

/**
 * Returns the name by which worker threads load the scenario. Paths become absolute, because a thread may have another
 * working directory, and a pipe is replaced by its copy, because it can be read only once.
 */
export function scenarioReference(word: string): string {
  if (!isScenarioFile(word)) return word;
  const { path, options } = splitTraceOptions(word);
  return [readablePath(path), ...options].join(" ");
}

/** Hashes a user's scenario file, which the build hash does not cover. Returns undefined for a built-in scenario. */
export async function scenarioHash(word: string): Promise<string | undefined> {
  if (!isScenarioFile(word)) return undefined;
  return contentHash(await readFile(readablePath(splitTraceOptions(word).path)));
}

/**
 * Loads a built-in scenario by its name, or the default export of a module by its path.
 *
 * @throws UsageError if the name is unknown, the file cannot be read, or its export is not a scenario
 */
export async function loadScenario(nameOrPath: string): Promise<Scenario> {
  if (!isScenarioFile(nameOrPath)) return oneOf("scenario", nameOrPath, scenarios);
  if (isDataFile(nameOrPath)) return loadTrace(nameOrPath);
  const exported = await importDefault(nameOrPath);
  const name = basename(nameOrPath)
    .replace(/\.[cm]?[jt]sx?$/i, "")
    .replaceAll(/[^\w.-]/g, "-");
  const scenario = completeScenario(checkedScenario(nameOrPath, exported), name);
  const expectations = [...scenario.expectations].map(
    ([word, expected]) => [isOwnDesign(word) ? pathBeside(nameOrPath, word) : word, expected] as const,
  );
  return { ...scenario, expectations: new Map(expectations) };
}

/**
 * @param nameOrPath the scenario's name in error messages
 * @throws UsageError if the value is not a scenario
 */
export function checkedScenario(nameOrPath: string, exported: unknown): ScenarioFile {
  if (typeof exported !== "object" || exported === null) throw notAScenario(nameOrPath, [text("scenario-export")]);
  // Every field has a default, so an array, a promise or a design would otherwise run as a scenario without faults.
  if (Array.isArray(exported)) throw notAScenario(nameOrPath, [text("scenario-export")]);
  if (exported instanceof Promise)
    throw notAScenario(nameOrPath, [text("scenario-promise", { place: "export default" })]);
  if ("startNode" in exported || "serve" in exported)
    throw scenarioError(nameOrPath, text("scenario-is-design", { path: shellWord(nameOrPath) }));
  const file = exported as ScenarioFile;
  // Also check the plan if something else is wrong, so that users can correct everything at once.
  const { plan } = file;
  const planAlone: ScenarioFile = {
    plan: (random) => awaitedAlready(typeof plan === "function" ? plan.call(file, random) : (plan ?? {})),
  };
  const wrong = [...problemsOf(exported, nameOrPath), ...problemsOfPlan(completeScenario(planAlone))];
  if (wrong.length > 0) throw notAScenario(nameOrPath, wrong);
  return file;
}

/** @throws MessageError for a promise, which would pass for a plan with nothing but defaults */
function awaitedAlready(plan: PlanDraft): PlanDraft {
  if (!(plan instanceof Promise)) return plan;
  plan.catch(() => undefined);
  throw new MessageError(text("scenario-promise", { place: "plan" }));
}

/** Builds a scenario whose clients repeat a recorded trace. @throws UsageError that names the invalid line */
function loadTrace(given: string): TraceScenario {
  const { path: word, options } = splitTraceOptions(given);
  const settings = parseTraceOptions(options);
  // Worker threads inherit the parsed trace from the main thread, because parsing it again costs time and memory.
  const reference = scenarioReference(given);
  const inherited = isMainThread ? undefined : (getEnvironmentData(reference) as OperationTrace | undefined);
  const trace = inherited ?? readTrace(word, settings);
  if (isMainThread) setEnvironmentData(reference, trace);
  const name = basename(readablePath(word)).replace(/(\.[^.]*)(\.gz)?$/i, "");
  return { ...replayOf(name, trace, settings), listOwed: () => [] };
}

function readTrace(word: string, settings: TraceScenarioOptions): OperationTrace {
  const content = readTextFile("trace", word);
  if (looksLikePlan(content)) throw fileError("trace", word, text("trace-is-plan"));
  try {
    return readOperationTrace(content, settings);
  } catch (error) {
    if (!(error instanceof OperationTraceError)) throw error;
    throw fileError("trace", word, error.said, text("trace-example"));
  }
}

async function importDefault(word: string): Promise<unknown> {
  const path = isAbsolute(word) ? word : resolve(word);
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) {
    throw scenarioError(word, text("file-missing"), text("scenario-looked-for", { path }));
  }
  if (!found.isFile()) throw scenarioError(word, text("scenario-not-file"));
  let module: Record<string, unknown>;
  try {
    module = await importSettings(path);
  } catch (error) {
    const hints = error instanceof UsageError ? [] : [text("scenario-module")];
    throw scenarioError(word, loadProblem(path, error), ...hints);
  }
  if (module["default"] === undefined) {
    const names = Object.keys(module).join(", ") || "none";
    throw notAScenario(word, [text("scenario-no-default", { names })]);
  }
  return module["default"];
}

/** The number of problems to print. More would hide the first ones. */
const MAX_PROBLEMS = 12;

function notAScenario(word: string, problems: readonly Sentence[]): UsageError {
  const [only = text("scenario-export")] = problems;
  if (problems.length <= 1) return scenarioError(word, only, text("scenario-example"));
  const listed = problems.slice(0, MAX_PROBLEMS).map((problem) => text("scenario-problem", {}, { problem }));
  const more = problems.length - listed.length;
  const count = { count: problems.length };
  const rest = more > 0 ? [text("event-more", { count: more })] : [];
  return scenarioError(word, text("scenario-problems", count), ...listed, ...rest, text("scenario-example"));
}

function scenarioError(path: string, reason: Text, ...hints: Sentence[]): UsageError {
  return new UsageError(text("scenario-file", { path }, { reason }), ...hints);
}

/** Draws one plan, so that an error in a scenario is reported once instead of for every seed. */
function problemsOfPlan(scenario: Scenario): Sentence[] {
  let plan;
  try {
    plan = drawPlan(scenario, "single", 1);
  } catch (error) {
    if (error instanceof MessageError) return [error.said];
    const reason = error instanceof Error ? error.message : String(error);
    const place = thrownAt(error);
    return [
      text(place === undefined ? "scenario-plan-failed" : "scenario-plan-failed-at", { reason, place: place ?? "" }),
    ];
  }
  const places = new Map<string, PlanShapeError>();
  for (const problem of planProblems(plan)) {
    // Of the same mistake in every step of a client, report the first one.
    const { place, expected, received } = problem.mismatch ?? { place: problem.message, expected: "", received: "" };
    const key = `${place.replaceAll(/\[\d+\]/g, "[]")} ${expected} ${received}`;
    if (!places.has(key)) places.set(key, problem);
  }
  return [...places.values()].map((problem) => text("scenario-plan-invalid", {}, { reason: planProblemText(problem) }));
}
