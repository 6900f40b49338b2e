/**
 * A run with the engine's real sizes needs a hundred thousand operations before it has seen a compaction. So
 * measurements use a scale model: fewer keys, and buffers, levels and caches that are smaller in the same proportion.
 */

import { DEFAULT_OPTIONS, type EngineOptions } from "../engine/base/options.ts";
import { ENTRY_OVERHEAD } from "../runs/load/load.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { shardsOf } from "./deployment.ts";
import type { System } from "./system.ts";

/** "full" has the engine's default sizes. */
export const SIZES = ["quick", "full"] as const;

export type Size = (typeof SIZES)[number];

const LIMITS: Readonly<Record<Size, { bufferEntries: number; dataBytes: number; operations: number }>> = {
  quick: { bufferEntries: 256, dataBytes: 16 << 20, operations: 6_400 },
  full: { bufferEntries: Infinity, dataBytes: 128 << 20, operations: 400_000 },
};

/** A compaction begins after four flushes. */
const FLUSHES = DEFAULT_OPTIONS.level0CompactionTrigger + 1;
/** The size of the data, in write buffers. With the default sizes, that fills the first two levels. */
const DATA_BUFFERS = 32;

export interface Scale {
  readonly keys: number;
  /** Measured operations: enough for several flushes and a compaction. */
  readonly operations: number;
  /** Bytes of all write buffers and of all caches, for one copy of the data. */
  readonly bufferBytes: number;
  readonly cacheBytes: number;
}

/** Returns the scale at which all designs are measured on a system. */
export function scaleOf({ load }: System, size: Size): Scale {
  const limits = LIMITS[size];
  const entry = load.bytes + ENTRY_OVERHEAD;
  const entries = Math.min(limits.bufferEntries, Math.floor(DEFAULT_OPTIONS.writeBufferBytes / entry));
  const keys = Math.min(load.keys, DATA_BUFFERS * entries, Math.floor(limits.dataBytes / entry));
  const operations = Math.min(limits.operations, Math.ceil((FLUSHES * entries) / (1 - load.reads)));
  // If there are too few writes to fill the buffer often enough, it shrinks.
  const filled = Math.min(entries, (operations * (1 - load.reads)) / FLUSHES);
  return {
    keys,
    operations,
    bufferBytes: Math.round(filled * entry),
    cacheBytes: Math.round(load.cached * keys * entry),
  };
}

/** Returns the engine's options. Shards divide the memory, as they divide the data. */
export function engineOf(topology: Topology, system: System, scale: Scale): Partial<EngineOptions> {
  const parts = shardsOf(topology, system);
  const writeBufferBytes = Math.max(DEFAULT_OPTIONS.blockBytes, Math.round(scale.bufferBytes / parts));
  return {
    writeBufferBytes,
    level1Bytes: Math.round((DEFAULT_OPTIONS.level1Bytes * writeBufferBytes) / DEFAULT_OPTIONS.writeBufferBytes),
    // Tables keep their size. Each costs a sync, so tiny ones would slow down designs on slow disks more than real ones
    // do.
    blockCacheBytes: Math.round(scale.cacheBytes / parts),
    // The page cache would hold all data of a scale model, and no design would ever read from its disk.
    tableReads: "direct",
  };
}
