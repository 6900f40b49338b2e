import type { DiskCall, DiskFault } from "../../sim/fs/disk-fault.ts";
import type { SharedDisk } from "../../sim/fs/shared/shared-disk.ts";
import type { AnyDisk, Conditions } from "./conditions.ts";
import { countedEffect, type Effect } from "./effect.ts";

/** A disk and the host that it belongs to. */
export interface FaultyDisk {
  readonly host: string;
  readonly disk: AnyDisk;
}

/**
 * Makes some of a disk's calls fail until the fault ends.
 *
 * @param perMillion of a million calls that the fault can hit, the number that it does hit
 * @param limits the only calls to hit, and the most times to do so
 */
export function failCalls(
  { host, disk }: FaultyDisk,
  fault: DiskFault,
  perMillion: number,
  limits: { readonly calls?: readonly DiskCall[] | undefined; readonly times?: number | undefined } = {},
): Effect {
  const { calls, times = Infinity } = limits;
  const rule = disk.faults.add({ fault, perMillion, times, ...(calls === undefined ? {} : { calls }) });
  return { hosts: [host], fired: () => rule.fired > 0, end: () => disk.faults.remove(rule) };
}

/** Leaves no free space on a disk until the fault ends. */
export function fill({ host, disk }: FaultyDisk, { capacity }: Conditions): Effect {
  const { volume } = disk;
  return countedEffect(
    host,
    () => volume.refusals,
    () => capacity.hold(disk, volume.capacity - volume.freeBytes),
  );
}

/** Makes a disk several times slower until the fault ends. */
export function slow({ host, disk }: FaultyDisk, factor: number, { slowness }: Conditions): Effect {
  return countedEffect(
    host,
    () => disk.queue.operations,
    () => slowness.hold(disk, factor),
  );
}

/** Stops a disk from answering until the fault ends. */
export function stall({ host, disk }: FaultyDisk, { stalled }: Conditions): Effect {
  return countedEffect(
    host,
    () => disk.gate.held,
    () => stalled.hold(disk, true),
  );
}

/** Flips bits on a disk. They stay flipped. */
export function rot({ host, disk }: FaultyDisk, bits: number): Effect {
  let flipped = 0;
  for (let bit = 0; bit < bits; bit++) if (disk.media.rot() !== undefined) flipped++;
  return { hosts: [host], fired: () => flipped > 0, end: () => undefined };
}

/** Cuts the power of a shared disk's server, and starts it again when the fault ends. */
export function crashServer(disk: SharedDisk): Effect {
  const { server } = disk;
  const wasUp = server.running;
  if (wasUp) disk.crashServer();
  return {
    hosts: [server.host],
    fired: () => wasUp,
    end() {
      if (wasUp && !disk.server.running) disk.restartServer();
    },
  };
}

/** Cuts the power of a shared disk's server, and starts it with an empty disk when the fault ends. */
export function wipeServer(disk: SharedDisk): Effect {
  const effect = crashServer(disk);
  if (effect.fired()) disk.erase();
  return effect;
}

/** Cuts the power of a shared disk's server, and starts it with older files when the fault ends. */
export function restoreServer(disk: SharedDisk, restoreDisk: (host: string) => void): Effect {
  const effect = crashServer(disk);
  if (effect.fired()) restoreDisk(disk.server.host);
  return effect;
}

/** Makes the server of a shared disk forget who holds which lock. */
export function loseLocks(disk: SharedDisk): Effect {
  const lost = disk.loseLocks();
  return { hosts: [disk.server.host], fired: () => lost > 0, end: () => undefined };
}
