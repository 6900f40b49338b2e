import { mark, markOf } from "../../../host/mark.ts";
import type { CommonEvent } from "../../definition/events.ts";

/** Situations of Raft that tests must reach. */
export const RAFT_MARKS = {
  snapshotAtLongerLog: mark("snapshot-at-longer-log"),
  outdatedSnapshot: mark("outdated-snapshot"),
  suffixTruncated: mark("conflicting-suffix-truncated"),
  configurationRolledBack: mark("configuration-rolled-back"),
  lateMessage: mark("message-of-older-term"),
  voteAfterRestart: mark("vote-after-restart"),
  longerOldLog: mark("longer-log-of-older-term"),
  shorterNewLog: mark("shorter-log-of-newer-term"),
  deposedWithWrites: mark("leader-deposed-with-pending-writes"),
  readBeforeCommit: mark("read-waits-for-first-commit"),
  lateHeartbeatAnswer: mark("late-heartbeat-answer"),
  oldTermMajority: mark("majority-has-entry-of-older-term"),
  committedBeforeOwnDisk: mark("committed-before-own-disk"),
  quorumLost: markOf<CommonEvent>("leader-loses-majority", { kind: "role-changed", reason: "quorum-lost" }),
  leaderRemoved: markOf<CommonEvent>("leader-removes-itself", { kind: "role-changed", reason: "removed" }),
  transfer: markOf<CommonEvent>("leadership-transferred", { kind: "role-changed", reason: "transfer" }),
  removedMember: markOf<CommonEvent>("removed-member-speaks", { kind: "message-dropped", reason: "removed-member" }),
} as const;
