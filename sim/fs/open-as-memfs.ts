import { createFsFromVolume, Volume as Memfs, type IFs } from "memfs";
import { copyVolume } from "./copy-volume.ts";
import { applyCrash } from "./power-loss/crash.ts";
import { crashChoices } from "./power-loss/crash-choice.ts";
import type { AnyInode } from "./inode.ts";
import type { Volume } from "./volume.ts";

/**
 * Returns a copy of a disk's current files, as the running system reads them, with the interface of `node:fs`. Use it
 * only after the run or outside of it: memfs reads the host's clock, which simulated code must not do.
 */
export function openAsMemfs(volume: Volume): IFs {
  const { guard } = volume.kernel;
  const { active } = guard;
  guard.active = false;
  try {
    const copy = new Memfs();
    const paths = new Map<AnyInode, string>();
    copyInto(copy, volume, volume.root, "", paths);
    // Set the times last, because adding a name changes the time of its directory.
    for (const [{ modified }, path] of paths) copy.lutimesSync(path, modified / 1e6, modified / 1e6);
    return createFsFromVolume(copy);
  } finally {
    guard.active = active;
  }
}

/** Like {@link openAsMemfs}, but with only those changes that are certain to survive a power loss now. */
export function openDurableAsMemfs(volume: Volume): IFs {
  const copy = copyVolume(volume, volume.kernel);
  const choices = crashChoices(copy);
  // Option 0 of each choice means that nothing more has reached the disk.
  applyCrash(
    copy,
    choices,
    choices.map(() => 0),
  );
  return openAsMemfs(copy);
}

function copyInto(target: Memfs, volume: Volume, inode: AnyInode, path: string, paths: Map<AnyInode, string>): void {
  const known = paths.get(inode);
  if (known !== undefined) {
    target.linkSync(known, path);
    return;
  }
  paths.set(inode, path === "" ? "/" : path);
  if (inode.type === "file") {
    const content = new Uint8Array(inode.size);
    volume.read(inode, content, 0, inode.size, 0);
    target.writeFileSync(path, content);
    return;
  }
  if (path !== "") target.mkdirSync(path);
  for (const [name, entry] of inode.entries) copyInto(target, volume, entry.inode, `${path}/${name}`, paths);
}
