import type { AnyInode, DirectoryInode, FileInode } from "../../../sim/fs/inode.ts";
import { checkName } from "../../../sim/fs/path.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import { Access, attributesOf, permits } from "./attributes.ts";
import { Refusal } from "./system-error.ts";

/** A path with more symbolic links than this is taken for a loop, as in Linux. */
const MAX_LINKS = 40;

/** Where a path leads. */
export interface ResolvedPath {
  /** The path without symbolic links, "." and "..". */
  readonly path: string;
  readonly directory: DirectoryInode;
  /** The last name, which can be "." or "..". */
  readonly name: string;
  /** The file or directory with this name, if there is one. */
  readonly inode: AnyInode | undefined;
  /** Whether the path ends in a slash, so that it must lead to a directory. */
  readonly wantsFolder: boolean;
}

/**
 * Resolves an absolute path as Linux does (path_resolution(7)).
 *
 * @param follow whether to follow a symbolic link at its end too
 * @throws Refusal or Errno
 */
export function findPlace(volume: Volume, path: string, follow: boolean): ResolvedPath {
  const rest = namesOf(path);
  let passed: string[] = [];
  let directory = volume.root;
  let wantsFolder = path.endsWith("/");
  for (let links = 0; ;) {
    const name = rest.shift() ?? ".";
    if (!permits(directory, Access.ENTER)) throw new Refusal("EACCES");
    const inode = name === "." ? directory : name === ".." ? directory.parent : volume.find(directory, name);
    if (inode?.type === "file" && attributesOf(inode).isLink && (follow || rest.length > 0)) {
      if (++links > MAX_LINKS) throw new Refusal("ELOOP");
      const target = targetOf(volume, inode);
      if (target.startsWith("/")) [directory, passed] = [volume.root, []];
      wantsFolder ||= rest.length === 0 && target.endsWith("/");
      rest.unshift(...namesOf(target));
      continue;
    }
    if (name === "..") passed.pop();
    else if (name !== ".") passed.push(name);
    if (rest.length === 0) return { path: `/${passed.join("/")}`, directory, name, inode, wantsFolder };
    checkName(name);
    if (inode?.type !== "directory") throw new Refusal(inode === undefined ? "ENOENT" : "ENOTDIR");
    directory = inode;
  }
}

/**
 * Returns the inode of a resolved path.
 *
 * @throws Refusal if the path does not exist, or if it ends in a slash but names a file
 */
export function inodeAt({ inode, name, wantsFolder }: ResolvedPath): AnyInode {
  checkName(name);
  if (inode === undefined) throw new Refusal("ENOENT");
  if (wantsFolder && inode.type !== "directory") throw new Refusal("ENOTDIR");
  return inode;
}

/** Returns the path that a symbolic link leads to. */
export function targetOf(volume: Volume, link: FileInode): string {
  const text = Buffer.alloc(link.size);
  volume.read(link, text, 0, link.size, 0);
  return text.toString();
}

function namesOf(path: string): string[] {
  return path.split("/").filter((name) => name !== "");
}
