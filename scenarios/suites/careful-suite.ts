import type { Suite, SuiteEntry } from "../../runs/suite.ts";
import { modeOf } from "../../topologies/definition/family.ts";
import { isVariant } from "../../topologies/definition/variant-name.ts";
import { scenarios } from "../catalogue.ts";
import { RESENT_SCENARIOS } from "../failures/resent.ts";
import { CAREFUL_DESIGNS } from "../../topologies/families.ts";
import { sampledModes } from "./sampled-modes.ts";

/** The seeds of the whole suite. */
const SEEDS = 100_000;

/**
 * The relative number of seeds that each careful mode gets in a short scenario. A sharded run takes seven times as long
 * as a run of WAL streaming, so equal numbers would spend nearly all the time on sharding.
 */
const SHARES: ReadonlyMap<string, number> = new Map([
  ["single", 150],
  ["shared-disk:careful", 40],
  ["wal-stream:semi:supervised", 40],
  ["wal-stream:async:supervised", 40],
  ["raft:read-index", 40],
  ["raft:lease", 40],
  ["raft:leader", 40],
  ["raft:stale-reads", 40],
  ["sharded:read-index", 15],
  ["sharded:lease", 15],
  ["sharded:wal-stream", 20],
  ["upgrade:single", 20],
  ["upgrade:async", 30],
  ["upgrade:semi", 30],
  ["upgrade:raft", 15],
  ["wal-stream:semi+standbys=1", 20],
  ["wal-stream:semi:supervised+witnesses=1", 40],
  ["wal-stream:semi:supervised+standbys=1+leaders=node-2", 15],
  ["wal-stream:async:supervised+witnesses=1+leaders=node-2", 15],
  ["raft:read-index+standbys=1+leaders=node-2", 15],
  ["sharded:read-index+leaders=node-2", 5],
]);

/** The share of a careful mode that {@link SHARES} does not list. */
const DEFAULT_SHARE = 100;
const MODES: ReadonlySet<string> = new Set([...CAREFUL_DESIGNS.map(({ id }) => id), ...SHARES.keys()]);

/** Scenarios with random faults and short runs. */
const SHORT = [
  "register",
  "counter",
  "set",
  "bank",
  "list-append",
  "hot-key",
  "broken-disk",
  "failover",
  "ranked-failover",
  "hard-failover",
  "overlapping-faults",
  "tolerated-faults",
  "blackouts",
  "calm-steps",
  "torn-manifest",
  "paused-replica",
  "disk-partition",
  "disk-server-down",
  "stale-promotion",
  "early-reads",
  "double-failover",
  "returning-primary",
  "restarted-primary",
  "late-renewals",
  "chosen-sync-failover",
  "raft-chaos",
  "ranked-raft-chaos",
  "rotten-log",
  "power-losses",
  "returning-leader",
  "removed-leader",
  "bridged-leader",
  "early-answers",
  "upgrade-chaos",
  "slow-replicas",
  "failing-coordinator",
  "divided-members",
];

/** Scenarios whose runs take several times as long. Each gets a third as many seeds as a short scenario. */
const LONG = [
  "long-outages",
  "repeated-failovers",
  "dense-faults",
  "competing-operations",
  "interrupted-reactions",
  "broken-procedures",
  "operator-actions",
  "storage-faults",
  "busy-clients",
  "stalled-disk",
  "paused-reads",
  "ablation",
  "interrupted-copies",
  "renewed-replicas",
  "membership",
  "left-behind",
  "cut-handover",
  "expired-sessions",
  "shard-chaos",
  "lost-answers",
  "cut-transfers",
  "wide-reads",
  "interrupted-rewind",
  "undone-change",
  "rival-promotions",
  "alternating-outages",
  "restored-backup",
  "absent-writer",
  "long-fork",
  "moving-accounts",
  "add-replicas-struck",
  "upgrade-to-raft-struck",
  "upgrade-to-shards-struck",
  ...RESENT_SCENARIOS,
];

/**
 * Returns an entry for each careful mode that should keep its promises in a scenario. Its seeds are only a proportion.
 */
function sharesOf(scenario: string, factor: number): SuiteEntry[] {
  const expectations = scenarios.get(scenario)?.expectations;
  // A name without a scenario is reported when the suite's modes are listed.
  if (expectations === undefined) return [{ scenario, seeds: 0 }];
  const sampled = sampledModes(scenario);
  return [...MODES].flatMap((topology) => {
    const share = SHARES.get(topology) ?? DEFAULT_SHARE;
    const expectation = expectations.get(modeOf(topology));
    if (expectation?.kind !== "holds" || !sampled.includes(modeOf(topology))) return [];
    // A scenario names only modes, and a variant has the promises of its mode.
    return { scenario, topologies: [topology], seeds: share * factor, ...(isVariant(topology) && { expectation }) };
  });
}

/** Scales the seeds of entries so that there are exactly {@link SEEDS}, however many scenarios there are. */
function scaled(entries: readonly SuiteEntry[]): SuiteEntry[] {
  const all = entries.reduce((sum, { seeds }) => sum + seeds, 0);
  let before = 0;
  return entries.map((entry) => {
    const first = Math.round((before * SEEDS) / all);
    before += entry.seeds;
    return { ...entry, seeds: Math.round((before * SEEDS) / all) - first };
  });
}

const entries = scaled([...SHORT.flatMap((name) => sharesOf(name, 3)), ...LONG.flatMap((name) => sharesOf(name, 1))]);

/** Looks for false alarms and rare bugs. Every mode is expected to hold, so each violation is one or the other. */
export const careful: Suite = {
  name: "careful",
  summary: "100,000 seeds with faults over all careful modes, none of which may raise an alarm: for a few hours",
  entries,
  cases: [],
  // Claims are recorded with far fewer seeds. A maximum grows with the number of runs, so it would not match the
  // record.
  judgesClaims: false,
};
