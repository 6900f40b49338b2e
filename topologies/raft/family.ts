import type { DesignFamily } from "../definition/family.ts";
import { raftAsWritten, raftLeader, raftLease, raftLocalReads, raftReadIndex, raftStaleReads } from "./raft.ts";

export const raftFamily = {
  name: "raft",
  modes: [raftReadIndex, raftLease, raftLeader, raftStaleReads, raftLocalReads, raftAsWritten],
  defaultMode: raftReadIndex,
  playground: [raftReadIndex, raftLease, raftLeader, raftAsWritten],
  flawed: [raftLocalReads, raftAsWritten],
} as const satisfies DesignFamily;
