import { availableParallelism } from "node:os";
import type { SuiteReport } from "../../report/suite-report.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { coveredBy } from "../../scenarios/claims/entries-for.ts";
import { ledger } from "../../scenarios/claims/ledger.ts";
import { modesOf, type Shard, type Suite } from "../../runs/suite.ts";
import { suites } from "../../scenarios/suites/suites.ts";
import { loadSuite, type OwnEntry } from "../inputs/load-suite.ts";
import { isOwnOrVariant } from "../../topologies/definition/family.ts";
import { isScenarioFile } from "../../loading/scenario-word.ts";
import { numberOfWorkers, oneOf, someScenarios, suggest, wholeNumber } from "../../terminal/arguments.ts";
import type { RunArguments } from "../commands/run.ts";
import { isSavedCase, readCases, readKnown } from "./case-folder.ts";
import { chooseAll, MAX_SEED, type Choice } from "../inputs/choose.ts";
import { parseSeconds } from "../shell/duration.ts";
import { scenarioHash } from "../../loading/load-scenario.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { loadTopology } from "../../loading/load-topology.ts";
import { generalEntries, requestGeneralSuite, requestMode, requestOwnSuite } from "./own-suite.ts";
import { parseShard } from "./shard.ts";
import { sweepModes } from "./sweep-modes.ts";
import { sourcesOf } from "../../loading/sources.ts";
import { plannedSeeds, seedsToRun, type SuiteRequest } from "./suite-request.ts";
import { TRACE_OPTIONS } from "../../loading/trace-options.ts";
import { text, UsageError, type Sentence } from "../../terminal/usage-error.ts";
import { oweKnownCases } from "../../hunt/known-cases.ts";
import { DEFAULT_VARIANTS } from "../../runs/plans/variants.ts";
import { expandDesignName } from "../../scenarios/definition/short-names.ts";

/** The maximum number of seeds per mode in one run. */
export const MAX_SEEDS = 1_000_000_000;
/** The number of seeds per mode up to which a comparison lists every run, so that its figures have a spread. */
const MAX_LISTED = 1_000;
/** Joins the chosen topologies in a report. */
const TOPOLOGY_SEPARATOR = ",";

/** The checked arguments of `faultline run`. */
export interface RunOptions {
  readonly request: SuiteRequest;
  /** The most runs for shrinking each failing plan that is saved. */
  readonly tries: number;
  /** Whether the story of the first failure is told from a smaller plan. */
  readonly shrinksFirst: boolean;
  /** Warnings about what runs differently than the user may expect, such as skipped scenarios. */
  readonly notes: readonly Sentence[];
}

/** Checks the arguments of `faultline run`. @throws UsageError */
export async function parseRunOptions(parsed: RunArguments): Promise<RunOptions> {
  const { bail, ...values } = parsed.values;
  const { suite, shard, cases } = values;
  const chosen = parsed.lists.topology.map(expandDesignName);
  const files = parsed.words.filter(isSavedCase);
  const words = parsed.words.filter((word) => !files.includes(word));
  const [scenario] = words;
  const hasOnlyCases = suite === undefined && scenario === undefined;
  refuseContradictions(parsed, scenario, files);
  const tries = wholeNumber("tries", values.tries ?? "0", 0, MAX_SEEDS);
  if (tries > 0 && cases === undefined) throw new UsageError(text("error-tries-without-cases"));
  const shrinksFirst = values.tries === undefined || tries > 0;
  const variants = wholeNumber("variants", values.variants ?? String(DEFAULT_VARIANTS), 0, MAX_SEEDS);
  const repeated = chosen.find((topology, at) => chosen.indexOf(topology) !== at);
  if (repeated !== undefined) throw new UsageError(text("error-same-topology", { topology: repeated }));
  const options = { ...seedOptions(values), bail: bail === true, topology: chosen.join(TOPOLOGY_SEPARATOR) || null };
  const part = shard === undefined ? undefined : parseShard(shard, process.env);
  const listed = words.map((word) => ({ scenario: word, topologies: chosen }));
  const notes: Sentence[] = [];
  const note = (said: Sentence): void => void notes.push(said);
  const request =
    suite !== undefined
      ? await requestNamed(suite, options, part, chosen, note)
      : listed.length !== 1
        ? await requestOwnSuite(parsed.words.join(" ") || (cases ?? ""), listed, options, part)
        : await requestScenario(await chooseAll("run", scenario, chosen, values), options, part);
  const lanes = numberOfWorkers(values.workers);
  // No scenario has checked the names of the designs, and a misspelt one would skip its cases.
  for (const topology of hasOnlyCases ? chosen : []) {
    await loadTopology(topology);
    findTopology(topology);
  }
  const { cases: kept, skippedCases, ledger: ofCases } = await readCases({ files, folder: cases }, chosen, request);
  const designs = kept.map(({ plan }) => plan.topology);
  const ofModes = request.sources ?? [];
  const added = sourcesOf([], designs).filter(({ path }) => ofModes.every((source) => source.path !== path));
  const running = [...designs, ...request.modes.map(({ topology }) => topology)];
  const known = readKnown(parsed.lists.known, running, note);
  const all = { ...request, cases: [...kept, ...request.cases], known, sources: [...ofModes, ...added] };
  const workers = Math.max(1, Math.min(lanes, seedsToRun(all) + kept.length * variants));
  return {
    request: {
      ...all,
      workers,
      variants,
      skippedCases,
      ledger: [...ofCases, ...oweKnownCases(parsed.lists.known, known)],
    },
    tries,
    shrinksFirst,
    notes: [...notes, ...describeExtraSeeds(request)],
  };
}

/** @throws UsageError if nothing is to be run, or if two options exclude each other */
function refuseContradictions(parsed: RunArguments, scenario: string | undefined, files: readonly string[]): void {
  const { values } = parsed;
  const { suite, seed, cases } = values;
  const hasOnlyCases = suite === undefined && scenario === undefined;
  if (suite !== undefined && scenario !== undefined) {
    throw new UsageError(text("error-exclusive", { one: scenario, other: "--suite" }));
  }
  if (hasOnlyCases && files.length === 0 && cases === undefined) {
    throw new UsageError(
      text("error-which-scenario", { command: "run" }),
      text("error-valid-scenarios", { names: someScenarios(scenarios.keys()) }),
      text("error-valid-suites", { names: [...suites.keys()].map((name) => `--suite ${name}`).join(", ") }),
    );
  }
  for (const option of ["seeds", "seed-base", "time"] as const) {
    if (seed !== undefined && values[option] !== undefined) {
      throw new UsageError(text("error-exclusive", { one: "--seed", other: `--${option}` }));
    }
  }
  const traceOption = Object.keys(TRACE_OPTIONS).find((name) => name in values);
  if ((suite !== undefined || parsed.words.length > 1) && traceOption !== undefined) {
    const one = suite === undefined ? parsed.words.join(" ") : "--suite";
    throw new UsageError(text("error-exclusive", { one, other: `--${traceOption}` }));
  }
  const drawOption = ["seed", "seeds", "seed-base"].find((name) => name in values) ?? traceOption;
  if (hasOnlyCases && drawOption !== undefined) throw new UsageError(text("error-case-option", { option: drawOption }));
}

/** Says which modes run more seeds than the user asked for. */
function describeExtraSeeds({ modes, options }: SuiteRequest): Sentence[] {
  const longer = modes.filter((mode) => (plannedSeeds(mode, options) ?? 0) > (options.seeds ?? mode.asked ?? Infinity));
  if (options.seeds !== null)
    return longer.length === 0
      ? []
      : [text("run-seeds-of-measurements", { count: longer.length, asked: options.seeds })];
  return longer.map(({ scenario, topology, seeds, asked = 0 }) =>
    text("run-more-seeds", { scenario: scenario.name, topology, seeds, asked }),
  );
}

type SharedOptions = Omit<SuiteReport["options"], "scenario" | "scenarioHash">;

function seedOptions(values: RunArguments["values"]): Pick<SharedOptions, "seeds" | "firstSeed" | "time"> {
  const { seed, seeds, time } = values;
  const base = values["seed-base"];
  if (seed !== undefined) return { seeds: 1, firstSeed: wholeNumber("seed", seed, 0, MAX_SEED), time: null };
  return {
    seeds: seeds === undefined ? null : wholeNumber("seeds", seeds, 1, MAX_SEEDS),
    firstSeed: base === undefined ? 1 : wholeNumber("seed-base", base, 0, MAX_SEED - MAX_SEEDS),
    time: time === undefined ? null : parseSeconds("time", time),
  };
}

/** Returns the options of a command that lets the user choose only the number of seeds. */
export function optionsWithSeeds(seeds: string | undefined): SharedOptions {
  return { ...seedOptions({ seeds }), bail: false, topology: null };
}

/** Builds the request for a scenario on one or more topologies with the given options. */
export async function requestScenario(
  choices: readonly [Choice, ...Choice[]],
  options: SharedOptions,
  shard: Shard | undefined,
): Promise<SuiteRequest> {
  const [{ word }] = choices;
  const modes = choices.map((choice) => requestMode(choice));
  return {
    suite: undefined,
    modes,
    cases: [],
    claims: [],
    tables: [],
    options: { scenario: word, scenarioHash: (await scenarioHash(word)) ?? null, ...options },
    sources: sourcesOf(
      [word],
      modes.map(({ topology }) => topology),
    ),
    shard,
    workers: availableParallelism(),
    // The same seeds are listed with and without a time limit, so that a saved run can be continued without it.
    listed: modes.length > 1 && (options.seeds ?? (options.time === null ? 0 : Infinity)) <= MAX_LISTED,
  };
}

/** Builds the request for a user's suite, or for one of ours, on our designs or on the user's. */
async function requestNamed(
  word: string,
  options: SharedOptions,
  shard: Shard | undefined,
  chosen: readonly string[],
  note: (said: Sentence) => void,
): Promise<SuiteRequest> {
  if (isScenarioFile(word)) {
    const entries = (await loadSuite(word)).map((entry) =>
      chosen.length === 0 ? entry : { ...entry, topologies: chosen },
    );
    return requestOwnSuite(word, entries, options, shard);
  }
  if (!suites.has(word) && scenarios.has(word))
    throw new UsageError(
      text("error-unknown-name", { what: "suite", name: word }),
      ...suggest([`faultline run ${word}`]),
    );
  const suite = oneOf("suite", word, suites);
  if (suite.entries.length === 0) {
    const modes = await sweepModes(suite, chosen);
    return { ...requestSuite(suite, options, shard), modes, scenarioFiles: {}, sources: sourcesOf([], chosen) };
  }
  // Of our suites, only the general scenarios suit a user's design, or a variant that the suite does not list.
  const listed = new Set(modesOf(suite, scenarios).map(({ topology }) => topology));
  const isOwn = chosen.some((topology) => isOwnOrVariant(topology) && !listed.has(topology));
  const general: OwnEntry[] = [];
  if (isOwn) for (const topology of chosen) general.push(...(await generalEntries(suite, topology, note)));
  const request = isOwn
    ? await requestGeneralSuite(suite.name, general, options, shard)
    : requestSuite(suite, options, shard, chosen);
  return { ...request, modes: [...request.modes, ...(await sweepModes(suite, chosen))] };
}

/**
 * Builds the request for a suite with the given options.
 *
 * @param chosen the topologies to run on; none for all
 * @throws UsageError if the suite does not use a chosen topology
 */
export function requestSuite(
  suite: Suite,
  options: SharedOptions,
  shard: Shard | undefined,
  chosen: readonly string[] = [],
): SuiteRequest {
  const all = modesOf(suite, scenarios).map((mode) => ({ ...mode, reference: mode.scenario.name }));
  for (const topology of chosen) {
    if (all.some((mode) => mode.topology === topology)) continue;
    oneOf("topology", topology, topologies);
    const valid = [...new Set(all.map((mode) => mode.topology))].join(", ");
    throw new UsageError(
      text("error-suite-topology", { suite: suite.name, topology }),
      text("error-suite-topologies", { names: valid }),
    );
  }
  const isChosen = (topology: string): boolean => chosen.length === 0 || chosen.includes(topology);
  const modes = all.filter(({ topology }) => isChosen(topology));
  const cases = suite.cases.filter(({ plan }) => isChosen(plan.topology));
  return {
    suite: suite.name,
    modes,
    cases,
    claims: coveredBy(
      suite.judgesClaims === false ? [] : [...ledger.values()],
      modes.map(({ scenario, topology: id, seeds }) => ({ scenario: scenario.name, topology: id, seeds })),
    ),
    tables: suite.tables ?? [],
    marks: suite.marks,
    exploresEngine: suite.exploresEngine === true,
    raftCoreSeeds: suite.raftCoreSeeds,
    options: { scenario: null, scenarioHash: null, ...options },
    shard,
    workers: availableParallelism(),
  };
}
