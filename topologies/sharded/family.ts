import type { DesignFamily } from "../definition/family.ts";
import { shardedAsWritten, shardedLease, shardedReadIndex } from "./sharded.ts";
import { shardedWalStream } from "./wal-stream/sharded-wal-stream.ts";
import { SHARDED_MARKS } from "./marks.ts";

export const shardedFamily = {
  name: "sharded",
  colour: "purple",
  modes: [shardedReadIndex, shardedLease, shardedWalStream, shardedAsWritten],
  defaultMode: shardedReadIndex,
  playground: [shardedReadIndex, shardedAsWritten],
  flawed: [shardedAsWritten],
  compared: [{ group: "sharded", place: 6, modes: [shardedAsWritten, shardedReadIndex] }],
  coveragePoints: () => SHARDED_MARKS,
} as const satisfies DesignFamily;
