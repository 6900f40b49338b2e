import { CONTENDING_REPLICAS, contentionName } from "../shared-disk/contention.ts";
import { aside, condition, type Claim, type Observation, type Threshold } from "./claim.ts";
import { compared } from "./compared.ts";
import { AS_WRITTEN } from "./sd-modes.ts";

/** Latency and throughput, relative to a single node, from which the storage counts as a bottleneck. */
const TWICE: Threshold = { is: "at-least", than: { times: 2 } };
const HALF: Threshold = { is: "at-most", than: { times: 0.5 } };
/** The slowdown that counts as competition for I/O. */
const SLOWED_DOWN = 1.25;
/** The throughput of two groups relative to one that counts as scaling. Groups that share nothing would reach 2. */
const LARGER = 1.8;

/**
 * Problem 5 of the evaluated document (see docs/designs.md): the limits of network storage, also when several groups
 * share it.
 */
export const storageClaims: readonly Claim[] = [
  {
    id: "SD-13",
    words: "共享存储成为性能瓶颈",
    literature: "confirmed",
    // The standard systems have the document's network disk, and its local SSD.
    observations: [
      compared("one-rack", { design: AS_WRITTEN, figure: "write", threshold: TWICE, against: "single" }),
      compared("one-rack", { design: AS_WRITTEN, figure: "throughput", threshold: HALF, against: "single" }),
    ],
  },
  {
    id: "SD-14",
    words: "主从节点竞争I/O资源",
    literature: "confirmed",
    // The disk serves 32 requests at once. Two replicas, each of which loads its manifest for one read after another,
    // leave room for the primary; sixteen fill the queue.
    observations: CONTENDING_REPLICAS.flatMap((replicas) =>
      [
        { mode: AS_WRITTEN, name: "replicas-read-what-they-remember" },
        { mode: `${AS_WRITTEN}+direct-io`, name: "replicas-read-past-memory" },
      ].flatMap(({ mode, name }) =>
        // Compare means, because waiting delays typical requests, while the slowest ones are due to the disk itself.
        // The loader makes a quarter of the writes before any reads begin, so the measured slowdown of writes is lower
        // than the real one.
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
  { id: "SD-15", words: "成本高昂", kind: "assumptions", observations: [] },
  {
    id: "SD-29",
    words: "多个主从组组成大集群",
    literature: "qualified",
    // Values of half a megabyte are no default load. They show where groups that share a disk meet its bandwidth.
    observations: [twoGroups("small"), aside(twoGroups("large"))],
  },
];

/** Compares the throughput of two groups on one disk with that of one. */
function twoGroups(load: "small" | "large"): Observation {
  return {
    condition: condition(`two-groups-${load}`),
    scenario: `two-groups-load-${load}`,
    topology: `${AS_WRITTEN}+two-groups`,
    seeds: 48,
    measure: { of: "ratio", ratio: "throughput" },
    baseline: { topology: AS_WRITTEN, scenario: `one-groups-load-${load}` },
    threshold: { is: "at-least", than: { times: LARGER } },
  };
}
