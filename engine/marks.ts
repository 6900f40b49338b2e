import { mark, markOf } from "../host/mark.ts";
import type { EngineEvent } from "./base/events.ts";

/** Situations of the engine that tests must reach. */
export const ENGINE_MARKS = {
  twoSnapshots: mark("two-snapshots-open"),
  compactionUnderSnapshot: mark("compaction-under-snapshot"),
  flushDuringCompaction: mark("flush-during-compaction"),
  tornLog: mark("torn-log-recovered"),
  tornManifest: mark("torn-manifest-recovered"),
  flushInRecovery: mark("flush-in-recovery"),
  writeStall: markOf<EngineEvent>("writes-stalled", { kind: "write-stall" }),
  incompleteManifest: markOf<EngineEvent>("incomplete-manifest-read", { kind: "manifest-incomplete" }),
} as const;
