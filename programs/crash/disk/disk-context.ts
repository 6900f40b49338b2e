import { EVEN_SCHEDULER } from "../../../runs/crash/states/no-write-back-disk.ts";
import { SlabPool } from "../../../sim/fs/slab.ts";
import { Kernel } from "../../../sim/kernel.ts";

/** The memory pool, kernel and limits that a simulated disk shares with all the copies that a crash test makes of it. */
export interface DiskContext {
  readonly kernel: Kernel;
  readonly slabs: SlabPool;
  /** Limits at how many places a long write is cut; see `pageCuts` in descriptors.ts. */
  readonly cutBudget: number;
  /** Whether `cutBudget` was too small to try a crash at every point of some long write. */
  hasSampledCuts: boolean;
}

export function createDiskContext(cutBudget: number): DiskContext {
  const kernel = new Kernel({ seed: "crash-test", scheduler: EVEN_SCHEDULER });
  return { kernel, slabs: new SlabPool(), cutBudget, hasSampledCuts: false };
}
