import { mark, markOf } from "../../host/mark.ts";
import type { WalStreamEvent } from "./events.ts";

/** Situations of WAL streaming that tests must reach. */
export const WAL_STREAM_MARKS = {
  behindKeptLog: mark("replica-behind-kept-log"),
  oldEntries: mark("replica-gets-entries-from-disk"),
  unfinishedRewind: mark("replica-with-unfinished-rewind"),
  changesUndone: mark("applied-changes-undone"),
  resumesUnpublished: mark("primary-resumes-unpublished-entries"),
  restartedCutOff: mark("primary-restarts-cut-off"),
  endsWithWrites: mark("primary-deposed-with-pending-writes"),
  slotLost: markOf<WalStreamEvent>("slow-replica-loses-its-log", { kind: "slot-dropped" }),
  diverged: markOf<WalStreamEvent>("replica-log-diverged", { kind: "replica-diverged" }),
  fenced: markOf<WalStreamEvent>("old-primary-refused", { kind: "replica-refused", code: "fenced" }),
  timedOut: markOf<WalStreamEvent>("write-without-acknowledgement", {
    kind: "change-unknown",
    code: "replication-timeout",
  }),
  steppedDown: markOf<WalStreamEvent>("primary-finds-later-epoch", { kind: "stepped-down" }),
} as const;
