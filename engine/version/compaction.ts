import type { TableFile } from "../table/table-file.ts";
import { totalSize } from "../table/table-file.ts";
import type { Version } from "./version.ts";
import type { InternalKey } from "../base/internal-key.ts";

/** Why a compaction runs. */
export type CompactionReason = "level0" | "size" | "manual" | "garbage";

/**
 * A compaction that was picked. New tables on the next level replace tables of one level and those of the next that
 * overlap them. A rewrite replaces one table on its own level, and a split replaces it by two.
 */
export interface Compaction {
  readonly reason: CompactionReason;
  readonly level: number;
  readonly outputLevel: number;
  /** The version from which it was picked. */
  readonly version: Version;
  /** The tables of `level`. */
  readonly upper: readonly TableFile[];
  /** If `outputLevel` is not the next level: the tables of each level between the two. */
  readonly between?: readonly (readonly TableFile[])[];
  /** The tables of `outputLevel`. */
  readonly lower: readonly TableFile[];
  /**
   * Tables of the level below `outputLevel` that overlap the result. An output must not overlap too many of them, or
   * its own compaction becomes expensive.
   */
  readonly grandparents: readonly TableFile[];
  /** The size at which an output ends, if that is not the option `tableBytes`. */
  readonly outputBytes?: number;
  /** Only in a split: the key at which a new output must begin. */
  readonly splitKey?: Uint8Array;
  /** Where the next compaction of `level` continues. */
  readonly pointer: InternalKey;
}

/** All tables that a compaction reads. */
export function compactionInputs(compaction: Compaction): readonly TableFile[] {
  return [...compaction.upper, ...(compaction.between ?? []).flat(), ...compaction.lower];
}

/**
 * Whether a single table can move down a level without being rewritten. One with range deletes is rewritten, since that
 * may make them unnecessary.
 */
export function isTrivialMove(compaction: Compaction, grandparentLimit: number): boolean {
  return (
    compaction.outputLevel === compaction.level + 1 &&
    compaction.upper.length === 1 &&
    compaction.lower.length === 0 &&
    compaction.upper[0]?.rangeDeletions === 0 &&
    totalSize(compaction.grandparents) <= grandparentLimit
  );
}
