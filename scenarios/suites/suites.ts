import { ENGINE_MARKS } from "../../engine/marks.ts";
import { isVariant } from "../../topologies/definition/variant-name.ts";
import { WAL_STREAM_MARKS } from "../../topologies/wal-stream/marks.ts";
import { careful } from "./careful-suite.ts";
import { scenarios } from "../catalogue.ts";
import { withClaims } from "../claims/entries-for.ts";
import { comparison } from "./comparison-suite.ts";
import { raftClaims } from "../claims/raft.ts";
import { sharedDiskClaims } from "../claims/shared-disk.ts";
import { shardedClaims } from "../claims/sharded.ts";
import { walStreamClaims } from "../claims/wal-stream.ts";
import { HAZARD_HUNTS } from "../hazards/all.ts";
import { suiteCases } from "./kept-cases.ts";
import { RESENT_SCENARIOS } from "../failures/resent.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { CAREFUL_MODES, sweepSuite } from "./sweep-suite.ts";
import { shardBalance } from "../sharded/shard-balance.ts";
import { shardLoads } from "../sharded/shard-load.ts";
import { ablation, ablationTable } from "../shared-disk/ablation.ts";
import { sharedDiskScenarios } from "../shared-disk/all.ts";
import type { Suite, SuiteEntry } from "../../runs/suite.ts";
import { walStreamScenarios } from "../wal-stream/all.ts";
import { raftScenarios } from "../raft/all.ts";
import { CAREFUL as CAREFUL_RAFT } from "../raft/expectations.ts";
import { raftTables } from "../raft/tables.ts";
import { writeScaling } from "../raft/write-scaling.ts";
import { faultFreeChanges } from "../sharded/fault-free-moves.ts";
import { CAREFUL as CAREFUL_SHARDED } from "../sharded/expectations.ts";
import { shardedTables } from "../sharded/tables.ts";
import { upgradeToShards } from "../sharded/upgrade-to-shards.ts";
import { CAREFUL } from "../wal-stream/expectations.ts";
import { REPLICA_COUNTS, readScalingOf } from "../wal-stream/read-scaling.ts";
import { COST_PROFILES, replicationCostOn } from "../wal-stream/replication-cost.ts";
import { walStreamTables } from "../wal-stream/tables.ts";
import { familyOf } from "../../topologies/families.ts";
import { sampledModes } from "./sampled-modes.ts";

const cases = suiteCases();

/** Runs for every change, and is fast enough to wait for. */
const ci: Suite = {
  name: "ci",
  summary: "for every change: what concerns all designs, and what tells most about each",
  entries: withEnoughSeeds([
    { scenario: "compaction-race", seeds: 4 },
    { scenario: "stale-manifest", seeds: 4 },
    // The scenarios with random faults draw these five workloads too.
    { scenario: "register", seeds: 3 },
    { scenario: "counter", seeds: 2 },
    { scenario: "set", seeds: 2 },
    { scenario: "bank", seeds: 2 },
    { scenario: "list-append", seeds: 2 },
    { scenario: "ycsb", seeds: 20 },
    { scenario: "hot-key", topologies: ["single"], seeds: 100 },
    { scenario: "hot-key", topologies: besidesSingle("hot-key"), seeds: 4 },
    { scenario: "steady-load", seeds: 1 },
    { scenario: "broken-disk", topologies: ["single"], seeds: 100 },
    { scenario: "broken-disk", topologies: besidesSingle("broken-disk"), seeds: 10 },
    { scenario: "failover", seeds: 6 },
    {
      scenario: "ranked-failover",
      topologies: ["shared-disk:careful", "wal-stream:async", "wal-stream:semi"],
      seeds: 20,
    },
    { scenario: "hard-failover", seeds: 3, ownSeeds: 20 },
    { scenario: "repeated-failovers", seeds: 2, ownSeeds: 100 },
    { scenario: "interrupted-reactions", seeds: 2, ownSeeds: 20 },
    { scenario: "overlapping-faults", seeds: 2, ownSeeds: 40 },
    { scenario: "storage-faults", seeds: 2, ownSeeds: 20 },
    { scenario: "tolerated-faults", seeds: 3, ownSeeds: 10 },
    { scenario: "busy-clients", seeds: 1, ownSeeds: 5 },
    { scenario: "contention", seeds: 1, ownSeeds: 5 },
    { scenario: "stalled-disk", seeds: 1, ownSeeds: 5 },
    { scenario: "paused-reads", seeds: 1, ownSeeds: 5 },
    { scenario: "dense-faults", seeds: 4, ownSeeds: 100 },
    { scenario: "competing-operations", seeds: 2, ownSeeds: 20 },
    { scenario: "operator-actions", seeds: 2, ownSeeds: 20 },
    { scenario: "long-outages", seeds: 4 },
    { scenario: "stopped-clock", seeds: 2 },
    { scenario: "blackouts", seeds: 3 },
    { scenario: "calm-requests", seeds: 2 },
    { scenario: "calm-steps", seeds: 2 },
    { scenario: "stale-promotion", seeds: 10 },
    { scenario: "early-reads", seeds: 10 },
    { scenario: "full-replica-reads", seeds: 10 },
    { scenario: "double-failover", seeds: 10 },
    { scenario: "returning-primary", seeds: 3 },
    { scenario: "restarted-primary", seeds: 8 },
    { scenario: "late-renewals", topologies: ["wal-stream:semi:supervised"], seeds: 8 },
    { scenario: "late-renewals", topologies: ["wal-stream:async:supervised"], seeds: 4 },
    { scenario: "alternating-outages", seeds: 8 },
    { scenario: "renewed-replicas", topologies: ["wal-stream:async"], seeds: 3 },
    { scenario: "raft-chaos", seeds: 10 },
    ...["power-losses", "left-behind", "bridged-leader", "removed-leader"].map((scenario) => ({
      scenario,
      topologies: ["raft:read-index"],
      seeds: 5,
    })),
    { scenario: "membership", seeds: 4 },
    { scenario: "early-answers", topologies: ["raft:read-index", "raft:as-written"], seeds: 10 },
    { scenario: "deposed-leader", seeds: 3 },
    { scenario: "cut-handover", topologies: ["raft:read-index", "raft:lease"], seeds: 5 },
    { scenario: "rotten-log", topologies: ["raft:read-index"], seeds: 5 },
    { scenario: "returning-leader", topologies: ["raft:read-index", "raft:lease"], seeds: 5 },
    { scenario: "expired-sessions", topologies: ["raft:read-index", "sharded:read-index"], seeds: 3 },
    { scenario: "shard-chaos", seeds: 8 },
    ...["moving-accounts", "slow-replicas", "wide-reads", "long-fork", "failing-coordinator", "divided-members"].map(
      (scenario) => ({ scenario, topologies: ["sharded:read-index"], seeds: 5 }),
    ),
    { scenario: "skewed-load", topologies: ["sharded:lease"], seeds: 3 },
    { scenario: "lost-answers", topologies: ["sharded:read-index"], seeds: 3 },
    { scenario: "cut-transfers", topologies: ["sharded:read-index"], seeds: 2 },
    { scenario: "upgrade-chaos", seeds: 3 },
    { scenario: "upgrade-to-raft", seeds: 1 },
    { scenario: "add-replicas", seeds: 2 },
    { scenario: "upgrade-to-shards-struck", seeds: 1 },
    { scenario: "restored-backup", seeds: 10 },
    { scenario: "absent-writer", seeds: 10 },
    ...HAZARD_HUNTS.map(({ name }) => ({ scenario: name, seeds: 1 })),
    ...RESENT_SCENARIOS.map((scenario) => ({ scenario, seeds: 2 })),
  ]),
  cases,
  exploresEngine: true,
  raftCoreSeeds: 250,
};

/** Every mode of the nightly suite gets at least so many seeds. By then, every mark must have been reached. */
const NIGHTLY_SEEDS = 500;

/** Runs overnight. */
const nightly: Suite = {
  name: "nightly",
  summary: "the same with thousands of seeds: for a night, or for several machines",
  entries: withCarefulModes([
    ...HAZARD_HUNTS.map(({ name }) => ({ scenario: name, seeds: NIGHTLY_SEEDS })),
    { scenario: "compaction-race", seeds: 2500 },
    { scenario: "stale-manifest", seeds: 2500 },
    { scenario: "torn-manifest", seeds: 500 },
    { scenario: "register", seeds: 10_000 },
    { scenario: "counter", seeds: 2500 },
    { scenario: "set", seeds: 2500 },
    { scenario: "bank", seeds: 2500 },
    { scenario: "list-append", seeds: 2500 },
    { scenario: "ycsb", seeds: 2500 },
    { scenario: "broken-disk", seeds: 5000 },
    { scenario: "failover", seeds: 750 },
    { scenario: "ranked-failover", seeds: 750 },
    { scenario: "long-outages", seeds: 1000 },
    { scenario: "blackouts", seeds: 1000 },
    { scenario: "calm-requests", seeds: 500 },
    { scenario: "calm-steps", seeds: 500 },
    { scenario: "interrupted-copies", seeds: 500 },
    { scenario: "double-failover", seeds: 2500 },
    { scenario: "returning-primary", seeds: 500 },
    { scenario: "restarted-primary", seeds: 500 },
    { scenario: "interrupted-rewind", seeds: 500 },
    { scenario: "late-renewals", seeds: 500 },
    { scenario: "renewed-replicas", seeds: 500 },
    { scenario: "rival-promotions", seeds: 500 },
    { scenario: "raft-chaos", seeds: 750 },
    { scenario: "ranked-raft-chaos", seeds: 750 },
    { scenario: "membership", seeds: 1000 },
    { scenario: "undone-change", seeds: 500 },
    { scenario: "expired-sessions", seeds: 500 },
    { scenario: "shard-chaos", seeds: 1250 },
    { scenario: "lost-answers", seeds: 500 },
    { scenario: "cut-transfers", seeds: 500 },
    { scenario: "skewed-load", seeds: 500 },
    { scenario: "wide-reads", seeds: 500 },
    { scenario: "moving-accounts", seeds: 500 },
    { scenario: "upgrade-chaos", seeds: 1250 },
  ]),
  sweep: { topologies: CAREFUL_MODES, seeds: 1000 },
  marks: {
    withinSeeds: NIGHTLY_SEEDS,
    exempt: {
      [ENGINE_MARKS.twoSnapshots.name]: "no-snapshots",
      [ENGINE_MARKS.compactionUnderSnapshot.name]: "no-snapshots",
      [WAL_STREAM_MARKS.fenced.name]: "epoch-checked-first",
    },
  },
  cases,
  exploresEngine: true,
  raftCoreSeeds: 10_000,
};

/**
 * Adds the other scenarios of suite careful, and its variants, so that a scenario with faults need only be listed there
 * to run every night.
 */
function withCarefulModes(entries: readonly SuiteEntry[]): SuiteEntry[] {
  const named = new Set(entries.map(({ scenario }) => scenario));
  const others = careful.entries.filter(
    ({ scenario, topologies = [] }) => !named.has(scenario) || topologies.some(isVariant),
  );
  return [...withEnoughSeeds(entries), ...others.map((entry) => ({ ...entry, seeds: NIGHTLY_SEEDS }))];
}

function besidesSingle(scenario: string): string[] {
  return sampledModes(scenario).filter((mode) => mode !== "single");
}

/** Runs scenarios on their sampled modes; see {@link withEnoughSeeds}. */
function everyMode(all: readonly Scenario[], seeds: number): SuiteEntry[] {
  return withEnoughSeeds(all.map(({ name }) => ({ scenario: name, seeds })));
}

/** Gives a mode more seeds than its entry says if an expected violation may need more to show. */
function withEnoughSeeds(entries: readonly SuiteEntry[]): SuiteEntry[] {
  return entries.flatMap((entry) => {
    const expectations = scenarios.get(entry.scenario)?.expectations;
    // A name without a scenario is reported when the suite's modes are listed.
    if (expectations === undefined) return [entry];
    return (entry.topologies ?? sampledModes(entry.scenario)).map((topology) => {
      const expectation = expectations.get(topology);
      const min = expectation?.kind === "violates" ? expectation.withinSeeds : 0;
      return { ...entry, topologies: [topology], seeds: Math.max(entry.seeds, min) };
    });
  });
}

/**
 * The proposal that the evaluated document rejects, as written: its problems, and everything that the claims about it
 * depend on.
 */
const sharedDisk: Suite = {
  name: "shared-disk",
  summary: "a shared disk as written, and every claim about it (SD-1 to SD-29)",
  entries: withClaims(
    [
      { scenario: "compaction-race", seeds: 100 },
      { scenario: "stale-manifest", seeds: 100 },
      { scenario: "failover", topologies: ["shared-disk:careful"], seeds: 60 },
      ...everyMode(sharedDiskScenarios, 10),
      ...everyMode([ablation], 40),
    ],
    sharedDiskClaims,
    scenarios,
  ),
  cases,
  tables: [ablationTable],
};

/** These scenarios take long, because they must keep the replicas busy. */
const readScaling: ReadonlySet<string> = new Set(REPLICA_COUNTS.map(readScalingOf));

/** WAL streaming, both careful and as written: everything that the claims about it depend on, and random faults. */
const walStream: Suite = {
  name: "wal-stream",
  summary: "WAL streaming, careful and as written, and every claim about it (WS-1 to WS-11)",
  entries: withClaims(
    [
      // Leave out the expectations for Raft, which belong to its own suite.
      ...walStreamScenarios.map(({ name, expectations }) => ({
        scenario: name,
        topologies: [...expectations.keys()].filter((topology) => familyOf(topology) !== "raft"),
        seeds: readScaling.has(name) ? 6 : 20,
      })),
      { scenario: "failover", topologies: CAREFUL, seeds: 30 },
      { scenario: "ranked-failover", topologies: CAREFUL, seeds: 30 },
      { scenario: "interrupted-copies", topologies: CAREFUL, seeds: 10 },
      { scenario: "upgrade-chaos", seeds: 60 },
    ],
    walStreamClaims,
    scenarios,
  ),
  cases: [],
  tables: walStreamTables,
};

/** These scenarios keep a whole cluster busy. */
const writeScalingNames: ReadonlySet<string> = new Set(writeScaling.map(({ name }) => name));

const RAFT = [...CAREFUL_RAFT, "raft:as-written"] as const;

/**
 * Raft in every mode: random faults for Raft, the scenarios for all designs, and everything that the claims about it
 * depend on.
 */
const raft: Suite = {
  name: "raft",
  summary: "Raft, careful and as written: random faults in every mode, and every claim about it (RA-1 to RA-10)",
  entries: withClaims(
    [
      { scenario: "raft-chaos", seeds: 30, hunt: true },
      { scenario: "ranked-raft-chaos", seeds: 30, hunt: true },
      { scenario: "membership", seeds: 60, hunt: true },
      { scenario: "failover", topologies: RAFT, seeds: 60 },
      { scenario: "register", topologies: RAFT, seeds: 60 },
      { scenario: "interrupted-copies", topologies: ["raft:read-index"], seeds: 10 },
      ...["compaction-race", "stale-manifest"].map((scenario) => ({
        scenario,
        topologies: ["raft:read-index", "raft:as-written"],
        seeds: 30,
      })),
      ...["counter", "set", "bank", "list-append"].map((scenario) => ({
        scenario,
        topologies: ["raft:read-index"],
        seeds: 30,
      })),
      ...everyMode(
        raftScenarios.filter(
          ({ name }) => name !== "raft-chaos" && name !== "membership" && !writeScalingNames.has(name),
        ),
        20,
        // Leave out the sharded cluster, which has its own suite.
      ).filter(({ topologies = [] }) => !topologies.some((topology) => familyOf(topology) === "sharded")),
      ...everyMode(writeScaling, 4),
      ...COST_PROFILES.map((profile) => ({
        scenario: replicationCostOn(profile),
        topologies: ["single", "wal-stream:async", "raft:read-index"],
        seeds: 12,
      })),
    ],
    raftClaims,
    scenarios,
  ),
  cases: [],
  tables: raftTables,
};

/**
 * The sharded cluster: random faults for it, the scenarios for all designs, and everything that the claims about it
 * depend on.
 */
const sharded: Suite = {
  name: "sharded",
  summary: "the sharded cluster: ranges that split, merge and move in chaos, and every claim about it (SH-1 to SH-13)",
  entries: withClaims(
    [
      { scenario: "shard-chaos", seeds: 60, hunt: true },
      { scenario: "lost-answers", seeds: 20 },
      { scenario: "cut-transfers", seeds: 10 },
      { scenario: "expired-sessions", topologies: CAREFUL_SHARDED, seeds: 20 },
      { scenario: "wide-reads", seeds: 10 },
      { scenario: "long-fork", seeds: 10 },
      { scenario: "slow-replicas", seeds: 20 },
      { scenario: "failing-coordinator", seeds: 20 },
      { scenario: "skewed-load", seeds: 5 },
      { scenario: "divided-members", seeds: 20 },
      { scenario: "moving-accounts", seeds: 5 },
      { scenario: "failover", topologies: [...CAREFUL_SHARDED, "sharded:as-written"], seeds: 20 },
      ...["failover", "register"].map((scenario) => ({ scenario, topologies: ["sharded:wal-stream"], seeds: 10 })),
      ...["register", "counter", "set", "bank", "list-append"].map((scenario) => ({
        scenario,
        topologies: ["sharded:read-index"],
        seeds: 20,
      })),
      { scenario: "local-reads", topologies: ["sharded:read-index"], seeds: 20 },
      ...everyMode(shardLoads, 3),
      ...everyMode(shardBalance, 3),
      ...everyMode(faultFreeChanges, 10),
      ...everyMode(upgradeToShards, 5),
    ],
    shardedClaims,
    scenarios,
  ),
  cases: [],
  tables: shardedTables,
};

/** Every suite, by name. */
export const suites: ReadonlyMap<string, Suite> = new Map(
  [comparison, ci, nightly, careful, sweepSuite, sharedDisk, walStream, raft, sharded].map((suite) => [
    suite.name,
    suite,
  ]),
);
