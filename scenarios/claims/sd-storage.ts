import type { Measure } from "../../runs/metrics/measure.ts";
import { condition, type Claim, type Observation } from "./claim.ts";
import { CONTENDING_REPLICAS, contentionName } from "../shared-disk/contention.ts";
import { STORAGE_MEDIA } from "../shared-disk/storage-media.ts";
import { AS_WRITTEN } from "./sd-modes.ts";

/** Latency and throughput, relative to a single node, from which the storage counts as a bottleneck. */
const TWICE = 2;
const HALF = 0.5;
/** The cost, relative to a single node, that counts as high. */
const EXPENSIVE = 2;
/** The slowdown that counts as competition for I/O. */
const SLOWED_DOWN = 1.25;
/** The throughput of two groups relative to one that counts as scaling. Groups that share nothing would reach 2. */
const LARGER = 1.8;

const LATENCIES: readonly { readonly name: string; readonly metric: string }[] = [
  { name: "writes-one-by-one", metric: "write-latency" },
  { name: "cold-reads-of-primary", metric: "primary-read-latency" },
  { name: "cold-reads-of-replica", metric: "replica-read-latency" },
];

const COSTS: readonly { readonly name: string; readonly measure: Measure }[] = [
  { name: "machines", measure: { of: "metric", metric: "machines", take: "mean" } },
  { name: "network", measure: { of: "ratio", ratio: "network-bytes-per-write" } },
  { name: "disk-bytes", measure: { of: "ratio", ratio: "disk-bytes-per-write" } },
  { name: "disk-operations", measure: { of: "ratio", ratio: "disk-operations-per-operation" } },
  { name: "stored-bytes", measure: { of: "metric", metric: "stored-bytes", take: "mean" } },
];

/** Problem 5 of the document: the limits of network storage, also when several groups share it. */
export const storageClaims: readonly Claim[] = [
  {
    id: "SD-13",
    words: "共享存储成为性能瓶颈",
    literature: "confirmed",
    observations: STORAGE_MEDIA.flatMap(({ name }): Observation[] => [
      ...LATENCIES.map((latency): Observation => ({
        condition: condition(`${latency.name}-on-${name}`),
        scenario: `network-storage-${name}`,
        topology: AS_WRITTEN,
        seeds: 40,
        measure: { of: "metric", metric: latency.metric, take: "p50" },
        baseline: { topology: "single" },
        threshold: { is: "at-least", than: { times: TWICE } },
      })),
      {
        condition: condition(`saturated-on-${name}`),
        scenario: `saturated-storage-${name}`,
        topology: AS_WRITTEN,
        seeds: 20,
        measure: { of: "ratio", ratio: "throughput" },
        baseline: { topology: "single" },
        threshold: { is: "at-most", than: { times: HALF } },
      },
    ]),
  },
  {
    id: "SD-14",
    words: "主从节点竞争I/O资源",
    literature: "confirmed",
    // The disk serves 32 requests at once. Two replicas, each of which loads its manifest for one read after another, leave room
    // for the primary; sixteen fill the queue.
    expected: "qualified",
    observations: CONTENDING_REPLICAS.flatMap((replicas) =>
      [
        { mode: AS_WRITTEN, name: "replicas-read-what-they-remember" },
        { mode: `${AS_WRITTEN}+direct-io`, name: "replicas-read-past-memory" },
      ].flatMap(({ mode, name }) =>
        // Compare means, because waiting delays typical requests, while the slowest ones are due to the disk itself. The loader
        // makes a quarter of the writes before any reads begin, so the measured slowdown of writes is lower than the real one.
        (["primary-read-latency", "write-latency"] as const).map((metric): Observation => ({
          condition: condition(`${metric === "write-latency" ? "writes" : "reads"}-while-${name}`, { replicas }),
          scenario: contentionName(replicas, true),
          topology: mode,
          // Where the disk is crowded, means vary so much between seeds that a dozen decide nothing.
          seeds: replicas > 2 && mode !== AS_WRITTEN ? 60 : 12,
          measure: { of: "metric", metric, take: "mean" },
          baseline: { topology: mode, scenario: contentionName(replicas, false) },
          threshold: { is: "at-least", than: { times: SLOWED_DOWN } },
        })),
      ),
    ),
  },
  {
    id: "SD-15",
    words: "成本高昂",
    observations: [
      ...COSTS.map(({ name, measure }) => cost(`cost-in-${name}`, measure, "single", EXPENSIVE)),
      ...COSTS.map(({ name, measure }) => cost(`cost-in-${name}-of-copies`, measure, "wal-stream:semi", 1)),
    ],
  },
  {
    id: "SD-29",
    words: "多个主从组组成大集群",
    literature: "qualified",
    observations: ["small", "large"].map((load): Observation => ({
      condition: condition(`two-groups-${load}`),
      scenario: `two-groups-load-${load}`,
      topology: `${AS_WRITTEN}+two-groups`,
      seeds: 48,
      measure: { of: "ratio", ratio: "throughput" },
      baseline: { topology: AS_WRITTEN, scenario: `one-groups-load-${load}` },
      threshold: { is: "at-least", than: { times: LARGER } },
    })),
  },
];

/** Compares the cost of ordinary traffic with that of another design. */
function cost(name: string, measure: Measure, baseline: string, times: number): Observation {
  return {
    condition: condition(name),
    scenario: "storage-cost",
    topology: AS_WRITTEN,
    seeds: 60,
    measure,
    baseline: { topology: baseline },
    threshold: { is: times === 1 ? "above" : "at-least", than: { times } },
  };
}
