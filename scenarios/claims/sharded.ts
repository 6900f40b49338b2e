import { faultFreeChangeOf } from "../sharded/fault-free-moves.ts";
import { BALANCED_SHARDS, shardBalanceOf } from "../sharded/shard-balance.ts";
import type { Popularity } from "../sharded/shard-load.ts";
import { aside, condition, ever, found, never, NEVER_RUNS, total, type Claim, type Observation } from "./claim.ts";
import { compared } from "./compared.ts";
import { SHARED_RUNS } from "./shared-runs.ts";

const CAREFUL = "sharded:read-index";
const AS_WRITTEN = "sharded:as-written";
const RAFT = "raft:read-index";
const SEEDS = 20;
const BALANCE_SEEDS = 12;
/** Without faults, few reads fall into the moment in which a replica lags. */
const FAULT_FREE_READ_SEEDS = 100;

/** Throughput counts as scaling if it grows by three quarters of the factor by which the machines do. */
const SCALING = 0.75;

const NONLINEARIZABLE = found("nonlinearizable");
const HASHED = [faultFreeChangeOf("move-shard"), `${CAREFUL}+hash-over-ranges`] as const;

/** Tests that no shard gets more than one and a half times its fair share of the writes. */
function balanced(popularity: Popularity): Observation {
  return {
    condition: condition(`shards-${popularity}`, { shards: BALANCED_SHARDS }),
    scenario: shardBalanceOf(popularity),
    topology: CAREFUL,
    seeds: BALANCE_SEEDS,
    measure: { of: "ratio", ratio: "busiest-node-share" },
    threshold: { is: "at-most", than: { value: 1.5 / BALANCED_SHARDS } },
  };
}

/** Measures the share of writes answered after a node is lost for good. */
function answered(name: string, scenario: string, topology: string, share: number): Observation {
  return {
    condition: condition(name),
    scenario,
    topology,
    seeds: SEEDS,
    measure: { of: "ratio", ratio: "write-availability-in-faults" },
    threshold: { is: "at-least", than: { value: share } },
  };
}

/** The evaluated document's claims about the sharded cluster (its plan C), in the document's order. */
export const shardedClaims: readonly Claim[] = [
  {
    id: "SH-1",
    words: "无限水平扩展",
    literature: "qualified",
    observations: [
      // No finite cluster can confirm unlimited scaling, so this result does not count. A single bottleneck refutes the
      // claim.
      aside(
        compared("twelve-machines", {
          design: CAREFUL,
          figure: "throughput",
          threshold: { is: "at-least", than: { times: SCALING * 4 } },
          against: CAREFUL,
          againstOn: "three-zones",
        }),
      ),
      // The busiest node limits what more machines can add.
      balanced("zipfian"),
    ],
  },
  {
    id: "SH-2",
    words: "支持海量数据",
    // Runs hold megabytes. They show that data is divided, and not how much a cluster can hold.
    kind: "judgement",
    observations: [
      {
        aside: true,
        condition: condition("stored-against-raft"),
        scenario: "nine-nodes",
        topology: CAREFUL,
        seeds: 4,
        measure: { of: "metric", metric: "stored-bytes", take: "mean" },
        baseline: { topology: RAFT },
        threshold: { is: "at-most", than: { times: 0.5 } },
      },
    ],
  },
  {
    id: "SH-3",
    words: "高可用（每个分片独立）",
    literature: "confirmed",
    // One shard of eight is lost.
    observations: [answered("one-shard-lost", "shard-lost", CAREFUL, 0.8)],
  },
  {
    id: "SH-4",
    words: "负载均衡",
    literature: "qualified",
    observations: [balanced("uniform"), balanced("zipfian")],
  },
  { id: "SH-5", words: "复杂度最高", kind: "judgement", observations: [] },
  {
    id: "SH-6",
    words: "跨分片查询困难",
    literature: "confirmed",
    observations: [
      ever("read-key-by-key", ["bank", `${CAREFUL}+naive-reads`], found("wrong-total")),
      aside(ever("read-with-locks", SHARED_RUNS.shardChaos, found("wrong-total"), NEVER_RUNS)),
    ],
  },
  {
    id: "SH-7",
    words: "需要元数据管理",
    literature: "confirmed",
    observations: [ever("without-routes", HASHED, NONLINEARIZABLE)],
  },
  { id: "SH-8", words: "运维成本高", kind: "judgement", observations: [] },
  {
    id: "SH-9",
    words: "let shard_id = hash % self.shards.len();",
    literature: "refuted",
    observations: [
      never("hash-over-ranges", HASHED, NONLINEARIZABLE, SEEDS),
      aside(never("sharded-careful", SHARED_RUNS.shardChaos, NONLINEARIZABLE)),
    ],
  },
  {
    id: "SH-10",
    words: "shard.read_from_any(key)",
    literature: "refuted",
    observations: [
      never("read-from-any", ["local-reads", `${CAREFUL}+any-replica`], NONLINEARIZABLE, FAULT_FREE_READ_SEEDS),
    ],
  },
  {
    id: "SH-11",
    words: "一致性 ✅ 强",
    literature: "refuted",
    observations: [
      never("sharded-as-written", ["local-reads", AS_WRITTEN], NONLINEARIZABLE, FAULT_FREE_READ_SEEDS),
      aside(never("sharded-careful", SHARED_RUNS.shardChaos, NONLINEARIZABLE)),
    ],
  },
  {
    id: "SH-12",
    words: "shard.primary.put(key, value)",
    // The document does not say that the primary never changes: each shard is a Raft group, whose primary is its
    // leader.
    observations: [
      answered("elected-primary", "leader-lost", CAREFUL, 0.95),
      aside(answered("fixed-primary", "leader-lost", `${CAREFUL}+fixed-primary`, 0.95)),
    ],
  },
  {
    id: "SH-13",
    words: "Coordinator",
    // The source is a diagram. It shows a design choice, not a statement that could be false.
    kind: "judgement",
    observations: [
      answered("coordinator-lost-writes", "coordinator-lost", `${CAREFUL}+one-coordinator`, 0.9),
      never(
        "coordinator-lost-moves",
        ["coordinator-lost", `${CAREFUL}+one-coordinator`],
        total("operator-refusals"),
        SEEDS,
      ),
    ].map(aside),
  },
];
