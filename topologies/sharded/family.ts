import type { DesignFamily } from "../definition/family.ts";
import { shardedAsWritten, shardedLease, shardedReadIndex } from "./sharded.ts";
import { shardedWalStream } from "./wal-stream/sharded-wal-stream.ts";

export const shardedFamily = {
  name: "sharded",
  modes: [shardedReadIndex, shardedLease, shardedWalStream, shardedAsWritten],
  defaultMode: shardedReadIndex,
  playground: [shardedReadIndex, shardedAsWritten],
  flawed: [shardedAsWritten],
} as const satisfies DesignFamily;
