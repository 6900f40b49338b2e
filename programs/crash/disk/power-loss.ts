/** Applies a power loss to a simulated disk, or makes its unsynced changes durable, as the kernel's write-back would. */
import { applyCrash, settleEverything } from "../../../sim/fs/power-loss/crash.ts";
import { crashChoices } from "../../../sim/fs/power-loss/crash-choice.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import { resolvePath } from "../../files/resolve-path.ts";
import { attributesOf, modesAfterPowerLoss, setAttributes, settleModes } from "./attributes.ts";
import { TEMPORARY } from "./root.ts";
import type { SimulatedDisk } from "./simulated-disk.ts";

/** Creates folders and their parents, and makes the whole disk durable. */
export function withFolders(disk: SimulatedDisk, paths: readonly string[]): SimulatedDisk {
  for (const path of paths) {
    let folder = "";
    for (const name of path.split("/").slice(1))
      if (disk.find((folder += `/${name}`)) === undefined) disk.mkdir(folder);
  }
  settled(disk.volume);
  return disk;
}

/**
 * Applies a power loss to a volume, in place.
 *
 * @param state the option for each of the volume's `crashChoices`. If an option is missing, the change is lost.
 */
export function afterPowerLoss(volume: Volume, state: readonly number[]): Volume {
  for (const [inode, mode] of modesAfterPowerLoss(volume, state)) inode.mode = mode;
  settleModes(volume.inodes.values());
  applyCrash(volume, crashChoices(volume), state);
  const { inode: temporary } = resolvePath(volume, TEMPORARY, true);
  if (temporary?.type === "directory") {
    temporary.entries.clear();
    temporary.durable.clear();
  }
  return volume;
}

/** Makes all changes durable, as the kernel's background write-back does within a minute. */
export function settled(volume: Volume): Volume {
  settleEverything(volume);
  settleModes(volume.inodes.values());
  return volume;
}

/** Makes the changes durable that `earlier`, an older copy of the volume, contains. Later changes stay unsynced. */
export function settledUpTo(volume: Volume, earlier: Volume): Volume {
  for (const file of [...volume.dirtyFiles]) {
    const then = earlier.inodes.get(file.number);
    if (then?.type === "file") volume.settleFile(file, then.unsynced.end);
  }
  for (const directory of [...volume.dirtyDirectories]) volume.settleDirectory(directory, earlier.order);
  for (const then of earlier.inodes.values()) {
    const inode = volume.inodes.get(then.number);
    const { unsyncedModes: old } = attributesOf(then);
    if (inode === undefined || old.length === 0) continue;
    setAttributes(inode, { unsyncedModes: attributesOf(inode).unsyncedModes.filter((each) => !old.includes(each)) });
  }
  return volume;
}

/** Whether a power loss would change nothing. */
export function isSettled({ dirtyFiles, dirtyDirectories, inodes }: Volume): boolean {
  if (dirtyFiles.size > 0 || dirtyDirectories.size > 0) return false;
  return [...inodes.values()].every((inode) => attributesOf(inode).unsyncedModes.length === 0);
}
