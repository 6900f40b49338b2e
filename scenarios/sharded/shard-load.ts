import { SECOND } from "../../host/time.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { CROWD_KEYS, writingCrowd } from "../workloads/crowd.ts";
import { keyChooser } from "../workloads/key-chooser.ts";

/** The numbers of shards to compare, always on nine nodes. */
const SHARD_COUNTS = [1, 4, 16] as const;
const POPULARITIES = ["uniform", "zipfian"] as const;

export type Popularity = (typeof POPULARITIES)[number];

/** The name of the scenario for a number of shards. */
export function shardLoadOf(popularity: Popularity, shards: number): string {
  return `shard-load-${popularity}-${shards}`;
}

/** Measures how evenly nine nodes share the writes of clients that never pause. */
export const shardLoads: readonly Scenario[] = POPULARITIES.flatMap((popularity) =>
  SHARD_COUNTS.map((shards) => ({
    name: shardLoadOf(popularity, shards),
    summary: `writers that never pause on nine nodes, ${popularity} keys, number of shards: ${shards}`,
    claims: ["SH-1", "SH-4"],
    expectations: new Map(hold("sharded:read-index")),

    plan(random) {
      const keys = keyChooser(popularity === "uniform" ? "uniform" : "scrambled", CROWD_KEYS, random("popular keys"));
      return {
        cluster: { replicas: 8, engine: {}, settings: { shards } },
        ...machines("nvme"),
        clients: writingCrowd(random, 64, keys),
        limit: 100 * SECOND,
      };
    },
  })),
);
