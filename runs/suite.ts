import type { TableDefinition } from "./results/comparison-table.ts";
import type { MarkNeeds } from "./marks.ts";
import type { Case } from "./plans/case.ts";
import type { Plan } from "./plans/plan.ts";
import type { Expectation, Scenario } from "./scenario.ts";

/** One scenario of a suite, with the topologies and seeds to run it on. */
export interface SuiteEntry {
  /** The scenario's name in the catalogue. */
  readonly scenario: string;
  /** Ids of the topologies to run it on. Default all that the scenario has an expectation for. */
  readonly topologies?: readonly string[];
  /** Number of seeds for each topology. */
  readonly seeds: number;
  /**
   * The number of seeds on a user's design. Without it, the entry runs on a user's design only if its scenario covers
   * several built-in designs, and then with `seeds`.
   */
  readonly ownSeeds?: number;
  /**
   * Whether the number of seeds that a user asks for applies to this entry. If a suite has such entries, all others
   * keep their own number, which their claims and expectations are made for. Default: the user's number applies to
   * every entry of the suite.
   */
  readonly hunt?: boolean;
  /** Replaces the scenario's own expectation of these topologies. */
  readonly expectation?: Expectation;
}

/**
 * A saved plan that once failed. Seeds may draw other plans after a change of the code; a saved plan stays the same.
 */
export interface SuiteCase {
  /** The path of the case's file, as passed to `faultline replay`. */
  readonly source: string;
  readonly plan: Plan;
  /** The name or file of the scenario that drew the plan, if it is known. */
  readonly scenarioWord?: string | undefined;
  /** The places in the plan of the faults that did not hit even when it failed. */
  readonly idleFaults?: readonly number[] | undefined;
  /** The finding for which the case was saved, if it names one. */
  readonly shows?: Case["shows"] | undefined;
  readonly expectation: Expectation;
}

/** Scenarios and cases that are run and judged together. Plain data. */
export interface Suite {
  readonly name: string;
  /** One line for a list. */
  readonly summary: string;
  readonly entries: readonly SuiteEntry[];
  /** The topologies to sweep, each with so many seeds or else with one pass; see scenarios/procedures/sweep.ts. Default none. */
  readonly sweep?: { readonly topologies: readonly string[]; readonly seeds?: number };
  /** Run before any seed. */
  readonly cases: readonly SuiteCase[];
  /** Comparisons of the entries' results. Default none. */
  readonly tables?: readonly TableDefinition[];
  /** Whether the claims that its modes cover are judged. Default true. */
  readonly judgesClaims?: boolean;
  /** The marks that its runs must reach. Default none. */
  readonly marks?: MarkNeeds;
  /**
   * Whether a few seconds of the engine's random workloads follow the last seed, unless topologies are chosen. Default
   * false.
   */
  readonly exploresEngine?: boolean;
  /**
   * How many random clusters of Raft's bare core follow the last seed, unless only other designs are chosen. Default
   * none.
   */
  readonly raftCoreSeeds?: number;
}

/** A scenario on one topology. Results are counted for each mode, and compared with its expectation. */
export interface SuiteMode {
  readonly scenario: Scenario;
  readonly topology: string;
  readonly seeds: number;
  /** Whether this number of seeds applies even if the user asks for another. */
  readonly fixed?: boolean;
  readonly expectation: Expectation;
}

/** A suite refers to something that does not exist, or lists the same mode twice. */
export class SuiteError extends Error {
  override readonly name = "SuiteError";
}

/**
 * Returns the modes of a suite, in its order.
 *
 * @throws SuiteError for an unknown scenario, a topology that the scenario does not run on, or a mode named twice
 */
export function modesOf(suite: Suite, scenarios: ReadonlyMap<string, Scenario>): SuiteMode[] {
  const modes = new Map<string, SuiteMode>();
  const hunts = suite.entries.some(({ hunt }) => hunt === true);
  for (const entry of suite.entries) {
    const scenario = scenarios.get(entry.scenario);
    if (scenario === undefined) throw new SuiteError(`suite ${suite.name}: unknown scenario '${entry.scenario}'`);
    for (const topology of entry.topologies ?? scenario.expectations.keys()) {
      const expectation = entry.expectation ?? scenario.expectations.get(topology);
      if (expectation === undefined) {
        throw new SuiteError(`suite ${suite.name}: scenario ${scenario.name} does not run on ${topology}`);
      }
      const id = `${scenario.name} on ${topology}`;
      if (modes.has(id)) throw new SuiteError(`suite ${suite.name} has ${id} twice`);
      modes.set(id, { scenario, topology, seeds: entry.seeds, fixed: hunts && entry.hunt !== true, expectation });
    }
  }
  return [...modes.values()];
}

/** One of several equal parts of a suite, each for a machine of its own. */
export interface Shard {
  /** Counted from 1. */
  readonly index: number;
  readonly of: number;
}

/** A seed with the index of its mode in the suite. */
export interface DrawnSeed {
  readonly mode: number;
  readonly seed: number;
}

/**
 * Yields the seeds of a suite in rounds: the first seed of every mode, then the second of every mode, and so on, so
 * that an interrupted run has covered all modes. A shard gets every n-th seed of every mode, so that all shards have
 * the same amount of work.
 *
 * @param counts the number of seeds for each mode; Infinity if something else ends the run
 */
export function* drawSeeds(
  counts: readonly number[],
  firstSeed: number,
  shard: Shard | undefined,
): Iterable<DrawnSeed> {
  const rounds = Math.max(0, ...counts);
  for (let round = 0; round < rounds; round++) {
    for (const [mode, count] of counts.entries()) {
      if (round < count && belongsTo(shard, round + mode)) yield { mode, seed: firstSeed + round };
    }
  }
}

/** Whether a shard carries out the piece of work at this place in the order. */
export function belongsTo(shard: Shard | undefined, place: number): boolean {
  return shard === undefined || place % shard.of === shard.index - 1;
}
