import { markOf } from "../../host/mark.ts";
import type { ShardedEvent } from "./events.ts";

/** Situations of the sharded cluster that tests must reach. */
export const SHARDED_MARKS = {
  split: markOf<ShardedEvent>("range-splits", { kind: "shard-change-began", what: "split" }),
  merge: markOf<ShardedEvent>("ranges-merge", { kind: "shard-change-began", what: "merge" }),
  move: markOf<ShardedEvent>("range-moves", { kind: "shard-change-began", what: "move" }),
  calledOff: markOf<ShardedEvent>("move-called-off", { kind: "shard-map-changed", what: "move", phase: "called-off" }),
  abandonedLock: markOf<ShardedEvent>("abandoned-lock-cleaned", { kind: "change-cleaned", what: "lock" }),
  abandonedDecision: markOf<ShardedEvent>("abandoned-decision-cleaned", { kind: "change-cleaned", what: "decision" }),
  hotKey: markOf<ShardedEvent>("hot-key-reported", { kind: "hot-key" }),
} as const;
