/** The designs, the hazards and the property of hazards.test.ts. */
import { expect } from "vitest";
import { runPlan } from "../../../library/test/index.ts";
import type { RandomStream } from "../../../host/random.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { drawFaults } from "../../../runs/faults/draw-faults.ts";
import type { Plan } from "../../../runs/plan.ts";
import type { FaultDraft, PlanDraft, ScenarioFile } from "../../../scenarios/complete-scenario.ts";
import { reader, registerClients } from "../../../scenarios/workloads/register.ts";
import type { DrawnKind } from "../../../topologies/fault-model.ts";

/** The four designs, each with its careful modes. */
export const DESIGNS = [
  { name: "a shared disk", modes: ["shared-disk:careful"] },
  { name: "WAL streaming", modes: ["wal-stream:semi", "wal-stream:async", "wal-stream:full"] },
  { name: "Raft", modes: ["raft:read-index", "raft:lease"] },
  { name: "a sharded cluster", modes: ["sharded:read-index", "sharded:lease"] },
] as const;

/** The property. A run that has judged nothing does not pass either. */
export async function keepsItsPromises(plan: Plan): Promise<void> {
  const { verdict, findings, remarks } = await runPlan(plan);
  expect(verdict, [...findings.map(({ text }) => text), ...remarks].join("\n")).toBe("holds");
}

type Random = (purpose: string) => RandomStream;

/** About how long the clients work. */
const SPAN = 400 * MILLISECOND;

/** Clients write and read everywhere. Every few writes fill a memtable, and logs are so short that a node soon needs a full copy. */
function busyCluster(random: Random, faults: readonly FaultDraft[], steps = 20): PlanDraft {
  const limits = random("limits");
  const common = { keys: limits.between(3, 8), steps, pause: [0, 30 * MILLISECOND], bytes: [60, 250] } as const;
  return {
    cluster: {
      engine: {
        writeBufferBytes: limits.pick([256, 512]),
        tableBytes: limits.pick([1024, 8192]),
        level0CompactionTrigger: 2,
        blockCacheBytes: 0,
        maxOpenTables: limits.pick([1, 64]),
        manifestBytes: limits.pick([512, 65_536]),
      },
      settings: { keptBytes: 512, mostKeptBytes: 1024, segmentBytes: 256, chunkBytes: 256, shards: 2 },
    },
    clients: [
      ...registerClients(random("writers"), {
        ...common,
        name: "writer",
        clients: 2,
        weights: { read: 2, write: 5, delete: 1 },
        readFrom: "primary",
      }),
      ...registerClients(random("readers"), {
        ...common,
        name: "reader",
        clients: 2,
        weights: { read: 6, write: 1, delete: 0 },
        readFrom: { role: "replica", fresh: "session" },
      }),
    ],
    faults,
    healing: { after: 15 * SECOND, core: limits.below(60) },
  };
}

/** Draws some faults of these kinds, and at least one of the first kind on the primary. */
function faultsOf(random: RandomStream, classes: readonly [DrawnKind, ...DrawnKind[]]): FaultDraft[] {
  const roles = ["primary", "replica", "node", "disk", "client"] as const;
  return [
    {
      fault: classes[0],
      on: "primary",
      at: random.below(SPAN / 4),
      lasts: random.between(SPAN / 4, 4 * SPAN),
      duringWrite: true,
    },
    ...drawFaults(random, { classes, roles, span: SPAN, longest: 2 * SPAN }),
  ];
}

/** Nodes read from tables that a compaction is replacing. Slow disks and pauses make each read last longer. */
export const COMPACTION_RACES = {
  name: "compaction-races",
  summary: "compaction races",
  plan(random) {
    const plan = busyCluster(random, faultsOf(random("faults"), ["disk-slow", "pause", "slow-link"]));
    const eager = reader("eager-reader", random("eager-reader"), { keys: 3, steps: 80, pause: [0, 5 * MILLISECOND] });
    return { ...plan, disks: { local: "network" }, clients: [...(plan.clients ?? []), eager] };
  },
} satisfies ScenarioFile;

/**
 * A node uses a manifest that its writer has replaced. On a shared disk, the node's mount caches the old one. In the other designs,
 * a replica that was down gets a copy of all files, and the primary's manifest changes while the copy is on its way.
 */
export const STALE_MANIFESTS = {
  name: "stale-manifests",
  summary: "stale manifests",
  plan(random) {
    const draws = random("faults");
    const on = { role: "replica", choice: draws.below(60) } as const;
    const [at, lasts] = [draws.below(SPAN / 20), draws.between(SPAN / 2, (3 * SPAN) / 4)];
    const cached = draws.pick([100 * MILLISECOND, SECOND]);
    return {
      // Clients must still write when the replica is back.
      ...busyCluster(
        random,
        [
          { fault: draws.pick(["kill", "power-loss"]), on, at, lasts },
          ...drawFaults(draws, {
            classes: ["clog", "slow-link", "pause"],
            roles: ["replica"],
            span: SPAN,
            longest: SPAN,
          }),
        ],
        32,
      ),
      mount: { attributeCacheMin: cached, attributeCacheMax: cached },
    };
  },
} satisfies ScenarioFile;

export const PARTITIONS = {
  name: "partitions",
  summary: "partitions",
  plan: (random) =>
    busyCluster(
      random,
      faultsOf(random("faults"), ["partition", "partition", "swizzle-clog", "packet-loss", "connection-reset"]),
    ),
} satisfies ScenarioFile;

export const CRASHES = {
  name: "crashes",
  summary: "crashes",
  plan: (random) =>
    busyCluster(random, faultsOf(random("faults"), ["power-loss", "kill", "wipe", "disk-server-crash"])),
} satisfies ScenarioFile;

export const HAZARDS = [COMPACTION_RACES, STALE_MANIFESTS, PARTITIONS, CRASHES];
