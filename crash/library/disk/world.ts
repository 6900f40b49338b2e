import { EVEN_SCHEDULER } from "../../states/no-write-back-disk.ts";
import { SlabPool } from "../../../sim/fs/slab.ts";
import { Volume, type CrashModel } from "../../../sim/fs/volume.ts";
import { Kernel } from "../../../sim/kernel.ts";

/** What all copies of a disk share. */
export interface World {
  readonly kernel: Kernel;
  readonly slabs: SlabPool;
  /** Numbers of the files that stand for symbolic links: each holds the path that its link leads to. */
  readonly links: Set<number>;
}

const GIBIBYTE = 2 ** 30;

export function createWorld(): World {
  const kernel = new Kernel({ seed: "crash-test", scheduler: EVEN_SCHEDULER });
  return { kernel, slabs: new SlabPool(), links: new Set() };
}

export function emptyVolume({ kernel, slabs }: World, crashModel: CrashModel): Volume {
  const sizes = { sectorBytes: 512, capacity: 16 * GIBIBYTE, cacheBytes: GIBIBYTE, maxFileBytes: GIBIBYTE } as const;
  return new Volume(kernel, { crashModel, ...sizes }, slabs);
}
