import type { RandomStream } from "../../host/random.ts";
import { MILLISECOND } from "../../host/time.ts";
import type { MountPlan } from "../../runs/cluster.ts";
import type { Plan } from "../../runs/plans/plan.ts";

const UNCACHED: MountPlan = { attributeCacheMin: 0, attributeCacheMax: 0 };

/**
 * Half of these mounts are NFS 4, whose locks expire. The lease is far below Linux's 90 s, or no drawn fault would
 * outlast it.
 */
const MOUNTS: readonly MountPlan[] = [
  UNCACHED,
  { ...UNCACHED, leaseTime: 200 * MILLISECOND },
  { ...UNCACHED, leaseTime: 200 * MILLISECOND },
  { attributeCacheMin: 100 * MILLISECOND, attributeCacheMax: 100 * MILLISECOND },
];

/**
 * Draws a cluster. Most seeds have limits so small that flushes and compactions are frequent, and files are created and
 * deleted while others read them.
 */
export function drawCluster(limits: RandomStream): Pick<Plan, "cluster" | "disks" | "network" | "mount"> {
  const mount = limits.pick(MOUNTS);
  return {
    cluster: {
      replicas: 2,
      engine: {
        writeBufferBytes: limits.pick([256, 512, 2048, 65_536]),
        tableBytes: limits.pick([1024, 8192]),
        blockBytes: limits.pick([128, 4096]),
        bloomBitsPerKey: limits.pick([0, 10]),
        blockCacheBytes: limits.pick([0, 65_536]),
        maxOpenTables: limits.pick([1, 64]),
        level0CompactionTrigger: limits.pick([2, 4]),
        level1Bytes: limits.pick([2048, 65_536]),
        manifestBytes: limits.pick([512, 65_536]),
      },
    },
    disks: { local: limits.pick(["nvme", "ssd"]), shared: "network" },
    network: limits.pick(["rack", "rack", "region"]),
    mount,
  };
}
