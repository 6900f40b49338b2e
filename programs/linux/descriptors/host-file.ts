/** The open files of host folders, among them the program and its libraries. Their calls need no turn of the simulator. */

import { OpenFlag } from "../../../host/file-system.ts";
import { Errno } from "../../../sim/fs/errno.ts";
import type { AnyInode } from "../../../sim/fs/inode.ts";
import type { RealFile } from "../../files/real-file.ts";
import type { TreeEntry } from "../../process/file-tree.ts";
import { fail } from "../abi/errors.ts";
import { O } from "../abi/flags.ts";
import { has } from "../abi/words.ts";
import type { Description } from "./description.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import { ReadOnlyFile, SystemDirectory, TextFile } from "./system-file.ts";

export class HostFile extends ReadOnlyFile {
  readonly content: RealFile;

  constructor(kernel: LinuxKernel, flags: number, entry: TreeEntry, content: RealFile) {
    super(kernel, flags, entry);
    this.content = content;
  }

  protected get size(): number {
    return this.content.size;
  }

  protected readAt(position: number, length: number): Uint8Array {
    return this.content.read(position, length);
  }
}

export function openHostFile(kernel: LinuxKernel, path: string, flags: number): Description {
  const inode = findHostInode(kernel, path, flags);
  const entry = { path, inode };
  if (inode.type === "directory") {
    const children = [...inode.entries].map(([name, child]) => [name, child.inode] as const);
    const entries = [[".", inode] as const, ["..", inode.parent] as const, ...children].map(([name, each]) => ({
      name,
      inode: each.number,
      type: kernel.files.describeHostFile(each).type,
    }));
    return new SystemDirectory(kernel, entry, entries);
  }
  if (has(flags, O.DIRECTORY)) fail("ENOTDIR");
  const content = kernel.files.tree.host.contentOf(inode);
  // O_PATH can open a symbolic link, which has no content.
  return content === undefined ? new TextFile(kernel, entry, "") : new HostFile(kernel, flags, entry, content);
}

/** @param flags those of open(2) */
export function findHostInode({ files }: LinuxKernel, path: string, flags = 0): AnyInode {
  const wanted =
    (has(flags, O.ACCMODE | O.TRUNC) ? OpenFlag.WRITE : 0) |
    (has(flags, O.CREAT) ? OpenFlag.CREATE : 0) |
    (has(flags, O.EXCL) ? OpenFlag.EXCLUSIVE : 0);
  try {
    return files.tree.host.findToOpen(path, wanted);
  } catch (error) {
    if (error instanceof Errno) fail(error.code);
    throw error;
  }
}
