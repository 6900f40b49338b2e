import type { DesignFamily } from "../definition/family.ts";
import { singleToWalStream } from "./single-to-wal-stream.ts";
import { asyncToRaft, semiToRaft } from "./wal-stream-to-raft.ts";
import { raftToSharded } from "./raft-to-sharded.ts";

export const upgradeFamily = {
  name: "upgrade",
  modes: [singleToWalStream, asyncToRaft, semiToRaft, raftToSharded],
  isTransition: true,
} as const satisfies DesignFamily;
