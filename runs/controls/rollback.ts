/** The sabotage of the positive control for durability: the whole cluster forgets all that clients have written. */
import type { Cluster } from "../cluster.ts";
import type { World } from "../world.ts";

/**
 * Returns a function to call between any two events. It copies all storage when the first client begins, and restores
 * that copy at the true time `at`. Until then, the run goes exactly as it does without a rollback.
 */
export function scheduleRollback({ simulation, cluster, operations }: World, at: number): () => void {
  let rollBack: (() => void) | undefined;
  let isScheduled = false;
  return () => {
    if (rollBack === undefined && operations.at(-1)?.by === "client") rollBack = copyStorage(cluster);
    if (rollBack === undefined || isScheduled || simulation.kernel.now < at) return;
    isScheduled = true;
    simulation.at(1, rollBack);
  };
}

/** Copies the disks and the services' data, and returns a function that restarts the cluster from that copy. */
function copyStorage({ disks, services, sharedDisk, machines }: Cluster): () => void {
  const diskCopies = [...disks.values()].map((disk) => ({ disk, copy: disk.snapshot() }));
  // With its unsynced data, a copy is what a kill leaves behind, so any store that survives a kill can start from it.
  for (const { copy } of diskCopies) copy.settleAll();
  // An item that belongs to a session is a lock or a lease, which would never expire if it came back.
  const serviceCopies = [...services.values()].map((items) => ({
    items,
    copy: [...items].filter(([, { session }]) => session === undefined),
  }));
  return () => {
    const running = [...machines.values()].filter((machine) => machine.running);
    const server = sharedDisk?.server.running === true ? sharedDisk : undefined;
    for (const machine of running) machine.powerLoss();
    server?.crashServer();
    for (const { disk, copy } of diskCopies) disk.restore(copy);
    for (const { items, copy } of serviceCopies) {
      items.clear();
      for (const [key, item] of copy) items.set(key, item);
    }
    server?.restartServer();
    for (const machine of running) machine.restart();
  };
}
