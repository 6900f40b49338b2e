import { markOf } from "../../host/mark.ts";

/** Situations of the sharded cluster that tests must reach. */
export const SHARDED_MARKS = {
  split: markOf("range-splits", { kind: "shard-change-began", what: "split" }),
  merge: markOf("ranges-merge", { kind: "shard-change-began", what: "merge" }),
  move: markOf("range-moves", { kind: "shard-change-began", what: "move" }),
  calledOff: markOf("move-called-off", { kind: "shard-map-changed", what: "move", phase: "called-off" }),
  abandonedLock: markOf("abandoned-lock-cleaned", { kind: "change-cleaned", what: "lock" }),
  abandonedDecision: markOf("abandoned-decision-cleaned", { kind: "change-cleaned", what: "decision" }),
  hotKey: markOf("hot-key-reported", { kind: "hot-key" }),
} as const;
