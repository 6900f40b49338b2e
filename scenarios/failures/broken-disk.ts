import { aimAtMount } from "../../runs/faults/draw-faults.ts";
import {
  defineScenario,
  DISK_FAULTS,
  drawChaos,
  drawCluster,
  MILLISECOND,
  scanClients,
  holdEverywhere,
} from "../kit.ts";
import { registerClients } from "../workloads/register.ts";

/** With these limits, a level soon has several tables, and reads go to the disk. */
const ON_DISK = {
  writeBufferBytes: 256,
  tableBytes: 256,
  blockBytes: 128,
  level0CompactionTrigger: 2,
  blockCacheBytes: 0,
};

/**
 * Disks flip bits, report syncs that did not happen, and lose or misdirect writes. After such damage, a design
 * may lose writes, but must never return a value that nobody wrote. If calls only fail, it must lose nothing either.
 */
export const brokenDisk = defineScenario({
  name: "broken-disk",
  summary: "disks flip bits, lie about fsync and lose writes; no node may serve wrong data",
  expectations: holdEverywhere(),

  plan(random) {
    const limits = random("limits");
    const steps = limits.between(10, 30);
    const pause = limits.pick([0, 1, 10, 50]) * MILLISECOND;
    // Disk corruption excuses lost writes, so a third of the plans inject only I/O errors. Those plans need data on
    // disk, because errors show little while the data stays in memory.
    const onlyErrors = random("errors").chance(1, 3);
    const classes = onlyErrors ? (["disk-error"] as const) : ([...DISK_FAULTS, "kill", "power-loss"] as const);
    const drawn = drawCluster(limits);
    const keys = limits.between(1, onlyErrors ? 60 : 6);
    const common = { keys, steps, pause: [0, pause], readFrom: "primary" } as const;
    const chaos = drawChaos(random("faults"), { steps, pause, classes });
    return {
      ...drawn,
      cluster: { ...drawn.cluster, engine: { ...drawn.cluster.engine, ...(onlyErrors ? ON_DISK : {}) } },
      clients: [
        ...registerClients(random("register"), {
          ...common,
          clients: limits.between(2, 4),
          bytes: [8, limits.pick([20, 200, 2000])],
          weights: { read: 4, write: 4, delete: limits.pick([0, 1]) },
        }),
        ...scanClients(random("scan"), { ...common, clients: onlyErrors ? 1 : 0, limit: [1, 10] }),
      ],
      ...chaos,
      faults: random("mount").chance(1, 2) ? aimAtMount(chaos.faults, "shared") : chaos.faults,
      // Some modes need an operator to replace a primary whose disk is gone.
      onCall: { reaction: 200 * MILLISECOND },
      unbounded: true,
    };
  },
});
