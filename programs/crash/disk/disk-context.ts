import { EVEN_SCHEDULER } from "../../../runs/crash/states/no-write-back-disk.ts";
import { SlabPool } from "../../../sim/fs/slab.ts";
import { Volume, type CrashModel } from "../../../sim/fs/volume.ts";
import { Kernel } from "../../../sim/kernel.ts";

/** What all copies of a disk share. */
export interface DiskContext {
  readonly kernel: Kernel;
  readonly slabs: SlabPool;
  /** Limits at how many places a long write is cut; see `pageCuts` in descriptors.ts. */
  readonly cutBudget: number;
  /** Whether `cutBudget` was too small to try a crash at every point of some long write. */
  hasSampledCuts: boolean;
}

const GIBIBYTE = 2 ** 30;

export function createDiskContext(cutBudget: number): DiskContext {
  const kernel = new Kernel({ seed: "crash-test", scheduler: EVEN_SCHEDULER });
  return { kernel, slabs: new SlabPool(), cutBudget, hasSampledCuts: false };
}

export function emptyVolume({ kernel, slabs }: DiskContext, crashModel: CrashModel): Volume {
  const sizes = { sectorBytes: 512, capacity: 16 * GIBIBYTE, cacheBytes: GIBIBYTE, maxFileBytes: GIBIBYTE } as const;
  return new Volume(kernel, { crashModel, ...sizes }, slabs);
}
