import type { Sources } from "../../report/changed-source.ts";
import type { Claim } from "../../scenarios/claims/claim.ts";
import { metricsFor } from "../../scenarios/claims/entries-for.ts";
import type { MarkNeeds } from "../../runs/marks.ts";
import type { EntrySubject } from "../../report/entry-record.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import type { TableDefinition } from "../../runs/results/comparison-table.ts";
import type { OwedRow } from "../../runs/results/named-rows.ts";
import type { LedgerRow } from "../../runs/results/ledger.ts";
import { belongsTo, type Shard, type SuiteCase, type SuiteMode } from "../../runs/suite.ts";
import type { KnownCase } from "../../hunt/known-cases.ts";

/** A request to run a suite or a single scenario. */
export interface SuiteRequest {
  /** The suite's name; undefined for a single scenario. */
  readonly suite: string | undefined;
  readonly modes: readonly RequestedMode[];
  readonly cases: readonly SuiteCase[];
  /** The cases of the named folder that belong to other designs. Default none. */
  readonly skippedCases?: NonNullable<SuiteReport["skippedCases"]>;
  /** The rows for the named cases and their folder. Default none. */
  readonly ledger?: readonly LedgerRow[];
  /** The cases of `--known`, whose plans name designs of this request. Default none. */
  readonly known?: readonly KnownCase[];
  /** The number of variants to try of each case that is expected to hold, and does. Default none. */
  readonly variants?: number;
  /** Claims and comparisons to judge from the results. */
  readonly claims: readonly Claim[];
  readonly tables: readonly TableDefinition[];
  /** The marks that the runs must reach. Default none. */
  readonly marks?: MarkNeeds | undefined;
  /** Whether the engine is explored too, unless topologies are chosen. Default false. */
  readonly exploresEngine?: boolean;
  /** The seeds of Raft's bare core, which run if a mode of Raft does. Default none. */
  readonly raftCoreSeeds?: number | undefined;
  readonly options: SuiteReport["options"];
  /**
   * The files of the scenarios by their names, in a suite that a user has put together; undefined in any other request.
   */
  readonly scenarioFiles?: Readonly<Record<string, string>>;
  /** The user's files. Default none. */
  readonly sources?: Sources;
  readonly shard: Shard | undefined;
  readonly workers: number;
  /** Whether the report lists every run. */
  readonly listed?: boolean;
  /** Whether nobody will read the report's metrics. Default false. */
  readonly unmeasured?: boolean;
}

export interface RequestedMode extends SuiteMode {
  /** The name by which worker threads load the scenario. */
  readonly reference: string;
  /** The seeds that a suite file asks for, which may be fewer than the mode needs. */
  readonly asked?: number | undefined;
  /** The rows with which its test begins. Default: it keeps no ledger, and tries no positive control. */
  readonly ledger?: readonly OwedRow[] | undefined;
}

/** Returns how many seeds this machine will run; Infinity if only a time limit ends the run. */
export function seedsToRun({ modes, cases, options, shard }: SuiteRequest): number {
  const counts = modes.map((mode) => plannedSeeds(mode, options) ?? Infinity);
  if (counts.includes(Infinity)) return Infinity;
  if (shard === undefined) return counts.reduce((sum, count) => sum + count, cases.length);
  const own = cases.filter((_, place) => belongsTo(shard, place)).length;
  // With n shards, each runs every n-th seed of a mode. The offset depends on the shard's and the mode's index.
  return counts.reduce((sum, count, mode) => {
    const first = (((shard.index - 1 - mode) % shard.of) + shard.of) % shard.of;
    return sum + Math.max(0, Math.ceil((count - first) / shard.of));
  }, own);
}

/** Returns the number of seeds of a mode over all shards; undefined if only a time limit ends the run. */
export function plannedSeeds({ seeds, fixed = false }: SuiteMode, options: SuiteReport["options"]): number | undefined {
  if (options.seeds !== null) return fixed ? seeds : options.seeds;
  return options.time === null ? seeds : undefined;
}

/** Returns what the entries of the report cover: first the cases, then the modes. */
export function subjectsOf({ cases, modes, options, claims, listed = false }: SuiteRequest): EntrySubject[] {
  return [
    ...cases.map(({ source, plan: { scenario, topology, seed }, expectation }) => {
      return { scenario, topology, case: source, expectation, firstSeed: seed, planned: 1 };
    }),
    ...modes.map((mode) => {
      const { scenario, topology, expectation } = mode;
      return {
        scenario: scenario.name,
        topology,
        case: null,
        expectation,
        firstSeed: options.firstSeed,
        planned: plannedSeeds(mode, options) ?? null,
        listed,
        sampled: metricsFor(claims, { scenario: scenario.name, topology }),
      };
    }),
  ];
}
