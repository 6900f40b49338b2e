import type { DesignFamily } from "../definition/family.ts";
import { raftAsWritten, raftLeader, raftLease, raftLocalReads, raftReadIndex, raftStaleReads } from "./raft.ts";
import { RAFT_MARKS } from "./core/marks.ts";

export const raftFamily = {
  name: "raft",
  colour: "blue",
  modes: [raftReadIndex, raftLease, raftLeader, raftStaleReads, raftLocalReads, raftAsWritten],
  defaultMode: raftReadIndex,
  playground: [raftReadIndex, raftLease, raftLeader, raftAsWritten],
  flawed: [raftLocalReads, raftAsWritten],
  compared: [{ group: "raft", place: 5, modes: [raftLocalReads, raftReadIndex, raftLease] }],
  coveragePoints: () => RAFT_MARKS,
} as const satisfies DesignFamily;
