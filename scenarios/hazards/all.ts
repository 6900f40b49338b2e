import type { Scenario } from "../../runs/scenario.ts";
import { deposedLeader } from "../raft/deposed-leader.ts";
import { pausedReplica } from "../shared-disk/paused-replica.ts";
import type { Column } from "./column.ts";
import { compactionHazard } from "./compaction.ts";
import { lagHazard } from "./lag.ts";
import { crashHazard, diskLostHazard, partitionHazard } from "./lost-primary.ts";
import { manifestHazard } from "./manifest.ts";
import { primaryCrash, primaryDiskLost, primaryPartition } from "./primary-reads.ts";

export type HazardId = (typeof LISTED)[number]["id"];
/** The hazards in which the primary is lost. */
export type PrimaryHazardId = Extract<(typeof LISTED)[number], { reads: "primary" }>["id"];

export type FileChange = "compaction" | "manifest";

/** A kind of trouble that every design must face, as scenarios with the same plans for all of them. */
export interface Hazard {
  readonly id: HazardId;
  /** The letter of its column in the address of a cell. It stays the same wherever the column is drawn. */
  readonly letter: string;
  /** The nodes whose reads the hazard's column in the table judges. */
  readonly reads: "replica" | "primary";
  /** The change of files without which the hazard does not occur, and for which its stories look. */
  readonly fileChange: FileChange | undefined;
  /** The scenario whose runs fill the hazard's column in the table. */
  readonly column: Column;
  /**
   * The scenario that is used to find bugs. It has random faults, and may be the same as `column`. Lag has none, because
   * the replicas of the hazard "compaction" lag as much.
   */
  readonly hunt?: Scenario;
  /** By mode, the scenario that a cell without harm opens, if the column's plans never need what protects that mode. */
  readonly illustrations?: Readonly<Record<string, Scenario>>;
}

const LISTED = [
  {
    id: "compaction",
    letter: "A",
    reads: "replica",
    fileChange: "compaction",
    column: compactionHazard,
    hunt: compactionHazard,
    illustrations: { "shared-disk:careful": pausedReplica },
  },
  {
    id: "manifest",
    letter: "B",
    reads: "replica",
    fileChange: "manifest",
    column: manifestHazard,
    hunt: manifestHazard,
  },
  { id: "lag", letter: "F", reads: "replica", fileChange: undefined, column: lagHazard },
  {
    id: "partition",
    letter: "C",
    reads: "primary",
    fileChange: undefined,
    column: primaryPartition,
    hunt: partitionHazard,
    illustrations: { "raft:read-index": deposedLeader },
  },
  { id: "crash", letter: "D", reads: "primary", fileChange: undefined, column: primaryCrash, hunt: crashHazard },
  {
    id: "disk-lost",
    letter: "E",
    reads: "primary",
    fileChange: undefined,
    column: primaryDiskLost,
    hunt: diskLostHazard,
  },
] as const;

/** The columns of the table, from left to right. */
export const HAZARDS: readonly Hazard[] = LISTED;

/** The scenarios of the hazards that are used to find bugs. */
export const HAZARD_HUNTS: readonly Scenario[] = HAZARDS.flatMap(({ hunt }) => hunt ?? []);

/** The number of hazards as sentences write it, by language. */
export const HAZARD_COUNT = {
  en: "zero one two three four five six seven eight nine ten".split(" ")[HAZARDS.length] ?? `${HAZARDS.length}`,
  "zh-CN": "零一两三四五六七八九十"[HAZARDS.length] ?? `${HAZARDS.length}`,
} as const;

export const HAZARD_SCENARIOS: readonly Scenario[] = [
  ...new Set(HAZARDS.flatMap(({ column, hunt }) => [hunt ?? column, column])),
];
