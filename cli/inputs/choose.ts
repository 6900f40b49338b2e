import { existsSync } from "node:fs";
import { PROFILE_SCENARIO } from "../../scenarios/profile/profile-plan.ts";
import { profileScenarioOf } from "../../scenarios/profile/profile-scenario.ts";
import { scenarios, scenariosOfDesigns } from "../../scenarios/catalogue.ts";
import { CHECKLIST_KINDS } from "../../scenarios/checklist/checklist.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Expectation, Scenario } from "../../runs/scenario.ts";
import { someScenarios } from "../../terminal/arguments.ts";
import { seedReplay } from "../../explain/replay-command.ts";
import { build } from "../../files/build.ts";
import { checkDeterminism } from "../run/check-determinism.ts";
import { fitWatched } from "../workers/watched-profile.ts";
import { checkOperations, checkPlans } from "../../loading/check-fit.ts";
import { findTopology, isSameTopology } from "../../loading/find-topology.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { loadTopology } from "../../loading/load-topology.ts";
import { loadScenario } from "../../loading/load-scenario.ts";
import { openLedger } from "../../loading/open-ledger.ts";
import type { OwedRow } from "../../runs/results/named-rows.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { isDataFile, isScenarioModule } from "../../loading/scenario-word.ts";
import { TRACE_OPTIONS, withTraceOptions } from "../../loading/trace-options.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { expandDesignName } from "../../scenarios/definition/short-names.ts";
import { refuseMistakenWord } from "./mistaken-word.ts";
import { withoutChanges } from "../../topologies/definition/variant-name.ts";

/** The largest seed: short enough to read out, and exactly representable as a number. */
export const MAX_SEED = 999_999_999_999;

export interface Choice {
  readonly scenario: Scenario;
  /** The scenario as the user typed it: a name or the path of a file. */
  readonly word: string;
  readonly topology: string;
  readonly expectation: Expectation;
  /** The rows with which the test begins; undefined if it keeps no ledger. */
  readonly ledger?: readonly OwedRow[] | undefined;
}

type Values = Readonly<Record<string, string | boolean | undefined>>;

/**
 * Finds the scenario and the topology that a command names. The topology defaults to the one that the scenario tests.
 *
 * @throws UsageError and NondeterminismError like {@link chooseAll}
 */
export async function chooseAny(
  command: string,
  nameOrPath: string | undefined,
  topology: string | undefined,
  traceOptions: Values = {},
): Promise<Choice> {
  const [first] = await chooseAll(
    command,
    nameOrPath,
    topology === undefined ? [] : [expandDesignName(topology)],
    traceOptions,
  );
  return { ...first, scenario: await fitWatched(first.scenario, first.topology) };
}

/**
 * Finds the scenario and the topologies that a command names. The topologies default to those that the scenario lists.
 * The scenario may be a user's own file.
 *
 * @param traceOptions the command's options, of which those in {@link TRACE_OPTIONS} count
 * @throws UsageError that lists the known names, or says what is wrong with the file
 * @throws NondeterminismError for a module whose plans depend on more than the seed
 */
export async function chooseAll(
  command: string,
  nameOrPath: string | undefined,
  given: readonly string[],
  traceOptions: Values = {},
): Promise<[Choice, ...Choice[]]> {
  const plain = named(command, nameOrPath);
  const word = withTraceOptions(plain, traceOptions);
  if (word !== plain && !isDataFile(plain)) {
    const option = Object.keys(TRACE_OPTIONS).find((name) => traceOptions[name] !== undefined) ?? "";
    throw new UsageError(text("error-trace-option", { option, word: plain }));
  }
  for (const topology of given) await loadTopology(topology);
  if (word === PROFILE_SCENARIO && command === "replay" && given[0] !== undefined)
    return [chooseTopology(profileScenarioOf(findTopology(given[0])), word, given[0])];
  await refuseMistakenWord(command, plain);
  const scenario = await loadScenario(word);
  if (isScenarioModule(word)) await checkDeterminism(word, scenario);
  requireServer(command, word, scenario, given);
  const [first = "", ...others] = given.length === 0 ? scenario.expectations.keys() : given;
  const chosen = [first, ...others];
  const designs: Topology[] = [];
  if (isScenarioModule(word)) {
    // A design that is not asked for need not be on this machine.
    const listed = [...scenario.expectations.keys()].filter(
      (each) => !isOwnDesign(each) || existsSync(withoutChanges(each)),
    );
    const ids = [...new Set([...chosen, ...listed])];
    for (const topology of ids) await loadTopology(topology);
    designs.push(...ids.map(findTopology));
    checkPlans(word, scenario, designs, chosen.map(findTopology));
  }
  const areDefaults = given.length === 0 && scenario.hasDefaultDesigns === true;
  const choose = (topology: string): Choice => chooseTopology(scenario, word, topology, designs, areDefaults);
  return [choose(first), ...others.map(choose)];
}

/** @throws UsageError if a built-in scenario for real servers has no design, or one of the checklist has a model */
function requireServer(command: string, word: string, scenario: Scenario, given: readonly string[]): void {
  if (scenarios.get(word) !== scenario || scenariosOfDesigns.includes(scenario)) return;
  const isModel = (topology: string): boolean => realProgramOf(findTopology(topology)) === undefined;
  if (given.length === 0 || (CHECKLIST_KINDS.some((kind) => kind === word) && given.some(isModel)))
    throw new UsageError(text("error-needs-server", { command, scenario: word }));
}

function named(command: string, name: string | undefined): string {
  if (name !== undefined) return name;
  throw new UsageError(
    text("error-which-scenario", { command }),
    text("error-valid-scenarios", { names: someScenarios(scenarios.keys()) }),
  );
}

function chooseTopology(
  scenario: Scenario,
  word: string,
  topology: string,
  designs?: readonly Topology[],
  areDefaults?: boolean,
): Choice {
  const design = findTopology(topology);
  checkOperations(word, scenario, design);
  // Without an expectation of the scenario, a design is expected to keep its promises.
  const expectation = [...scenario.expectations].find(([each]) => isSameTopology(each, topology))?.[1] ?? {
    kind: "holds",
  };
  return { scenario, word, topology, expectation, ledger: openLedger(scenario, design, designs, areDefaults) };
}

/** Returns the command that replays a seed. @param word the scenario's name, or the path of its file */
export function replayCommand(word: string, topology: string, seed: number): string {
  return seedReplay(word, topology, seed, build);
}
