import { availableParallelism } from "node:os";
import { familyOf } from "../../topologies/families.ts";
import type { MessageId } from "../../messages/english.ts";
import type { Scenario } from "../../runs/scenario.ts";
import type { Shard, Suite } from "../../runs/suite.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { whyUntried, type UntriedReason } from "../../hunt/schedule.ts";
import { fitWatched, profileWatched } from "../workers/watched-profile.ts";
import { chooseAll, type Choice } from "../inputs/choose.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { scenarioReference } from "../../loading/load-scenario.ts";
import type { OwnEntry } from "../inputs/load-suite.ts";
import { loadTopology } from "../../loading/load-topology.ts";
import { isScenarioFile } from "../../loading/scenario-word.ts";
import { text, UsageError, type Sentence } from "../../terminal/usage-error.ts";
import { sourcesOf } from "../../loading/sources.ts";
import type { RequestedMode, SuiteRequest } from "./suite-request.ts";
import { findCacheEntry } from "../../files/result-cache.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import { sampledModes } from "../../scenarios/suites/sampled-modes.ts";

/** The seeds of a scenario on a topology, unless the user or a suite says otherwise. */
const DEFAULT_SEEDS = 100;

export function requestMode({ scenario, word, topology, expectation, ledger }: Choice, asked?: number): RequestedMode {
  const wanted = asked ?? scenario.pass ?? DEFAULT_SEEDS;
  // A violation that is expected within N seeds can be judged only if at least N seeds run.
  const seeds = Math.max(wanted, expectation.kind === "violates" ? expectation.withinSeeds : 0);
  return { scenario, topology, expectation, seeds, asked, ledger, reference: scenarioReference(word) };
}

/** Like {@link requestMode}. By default, a scenario that counts through a list gets one pass, whose length takes a profile. */
export async function requestWholePass(choice: Choice, asked?: number): Promise<RequestedMode> {
  if (asked !== undefined || choice.scenario.pass === undefined) return requestMode(choice, asked);
  return requestMode({ ...choice, scenario: await fitWatched(choice.scenario, choice.topology) });
}

/**
 * Builds the request for scenarios that a user has listed, on the command line or in a file.
 *
 * @throws UsageError if one cannot be loaded or run, or if two would be the same entry of the report
 */
export async function requestOwnSuite(
  name: string,
  entries: readonly OwnEntry[],
  options: Omit<SuiteRequest["options"], "scenario" | "scenarioHash">,
  shard: Shard | undefined,
): Promise<SuiteRequest> {
  const modes: RequestedMode[] = [];
  const words = new Map<string, string>();
  for (const entry of entries) {
    for (const choice of await chooseAll("run", entry.scenario, entry.topologies)) {
      const { scenario, word, topology } = choice;
      const other = words.get(scenario.name) ?? word;
      if (other !== word)
        throw new UsageError(text("error-same-name", { name: scenario.name, one: other, other: word }));
      if (modes.some((mode) => mode.scenario.name === scenario.name && mode.topology === topology))
        throw new UsageError(text("error-same-entry", { scenario: word, topology }));
      words.set(scenario.name, word);
      modes.push(await requestWholePass(choice, entry.seeds));
    }
  }
  const files = [...words].filter(([, word]) => isScenarioFile(word));
  return {
    suite: name,
    modes,
    cases: [],
    claims: [],
    tables: [],
    options: { scenario: null, scenarioHash: null, ...options },
    scenarioFiles: Object.fromEntries(files),
    sources: sourcesOf(
      [...words.values()],
      modes.map(({ topology }) => topology),
    ),
    shard,
    workers: availableParallelism(),
  };
}

/**
 * Builds the request for a built-in suite on users' designs. Its scenarios share the work, and not each of them can see
 * every violation, so none of them owes a control.
 */
export async function requestGeneralSuite(...given: Parameters<typeof requestOwnSuite>): Promise<SuiteRequest> {
  const request = await requestOwnSuite(...given);
  return { ...request, modes: request.modes.map((mode) => ({ ...mode, ledger: undefined })) };
}

/** A scenario that suites run on at least this many designs counts as general: it suits any design. */
const GENERAL = 3;

const LEFT_OUT: Readonly<Record<UntriedReason, MessageId>> = {
  "not-possible": "run-not-possible",
  "beyond-model": "run-beyond-model",
  "no-engine": "run-no-engine",
};

/**
 * Returns the entries of a built-in suite for a user's design: the general scenarios whose operations the design
 * supports and whose faults it tolerates. Other scenarios would be undecided even for a correct design. Scenarios about
 * Faultline's storage engine are included only if the design opens that engine.
 *
 * @param note is told which scenarios are left out, and why
 * @throws UsageError if no scenario is left
 */
export async function generalEntries(
  suite: Suite,
  topology: string,
  note: (said: Sentence) => void,
): Promise<OwnEntry[]> {
  await loadTopology(topology);
  const seeds = new Map<Scenario, number>();
  for (const entry of suite.entries) {
    const scenario = scenarios.get(entry.scenario);
    if (scenario !== undefined && (entry.ownSeeds !== undefined || isGeneral(scenario)))
      seeds.set(scenario, Math.max(entry.ownSeeds ?? entry.seeds, seeds.get(scenario) ?? 0));
  }
  const opensEngine = await findWhetherOpensEngine(topology);
  const all = [...seeds].map(([scenario, count]) => ({
    entry: { scenario: scenario.name, topologies: [topology], seeds: count },
    reason: whyUntried(scenario, findTopology(topology), opensEngine),
  }));
  for (const [reason, id] of Object.entries(LEFT_OUT)) {
    const names = all.flatMap((each) => (each.reason === reason ? each.entry.scenario : []));
    if (names.length > 0) note(text(id, { topology, names: names.join(", ") }));
  }
  const entries = all.flatMap(({ entry, reason }) => (reason === undefined ? entry : []));
  if (entries.length > 0) return entries;
  throw new UsageError(text("error-no-general", { suite: suite.name, topology }), text("error-try-suite-ci"));
}

/** The profile that shows it takes seconds, so the answer for a model is kept. A real program's profile has its own cache. */
async function findWhetherOpensEngine(topology: string): Promise<boolean> {
  const isModel = realProgramOf(findTopology(topology)) === undefined;
  const cached = isModel ? findCacheEntry<boolean>("opens-engine", [topology, sourcesOf([], [topology])]) : undefined;
  const known = cached?.read();
  if (known !== undefined) return known;
  const profile = await profileWatched(topology);
  if ("unfinished" in profile) return true;
  cached?.write(profile.opensEngine);
  return profile.opensEngine;
}

function isGeneral({ name }: Scenario): boolean {
  return new Set(sampledModes(name).map(familyOf)).size >= GENERAL;
}
