import { Errno } from "../../sim/fs/errno.ts";
import type { AnyInode, DirectoryInode } from "../../sim/fs/inode.ts";
import { checkName } from "../../sim/fs/path.ts";

/** A path with more symbolic links than this is taken for a loop, as in Linux. */
const MAX_LINKS = 40;

/** Where a path leads. */
export interface ResolvedPath {
  /** The path without symbolic links, "." and "..". */
  readonly path: string;
  readonly directory: DirectoryInode;
  /** The last name that was looked up, which can be "." or "..". */
  readonly name: string;
  /** The file or directory with this path, if there is one. */
  readonly inode: AnyInode | undefined;
  /** Whether the path ends in a slash, so that it must lead to a directory. */
  readonly wantsFolder: boolean;
  /** Set if `name` is not the end of the path, and is no directory. The cache of a shared disk may still know the rest. */
  readonly error?: "ENOENT" | "ENOTDIR";
}

/** The names of one volume, or of several that are mounted in each other. */
export interface NameTree {
  readonly root: DirectoryInode;
  /**
   * @param path that of the name
   * @param rest the names that will be looked up below it
   */
  find(directory: DirectoryInode, name: string, path: string, rest: readonly string[]): AnyInode | undefined;
}

/**
 * Resolves an absolute path as Linux does (path_resolution(7)), for programs of all kinds. It makes no call to a disk.
 *
 * @param follow whether to follow a symbolic link at its end too
 * @throws Errno
 */
export function resolvePath(
  tree: NameTree,
  given: string,
  follow: boolean,
  mayEnter: (directory: DirectoryInode) => boolean = () => true,
): ResolvedPath {
  const rest = namesOf(given);
  const top = { path: "", directory: tree.root };
  // The root of a mounted volume does not know the directory above it.
  const entered: (typeof top)[] = [];
  let wantsFolder = given.endsWith("/");
  for (let links = 0; ;) {
    const name = rest.shift() ?? ".";
    if (!mayEnter((entered.at(-1) ?? top).directory)) throw new Errno("EACCES");
    if (name === "..") entered.pop();
    const { directory, path: above } = entered.at(-1) ?? top;
    const path = isDots(name) ? above || "/" : `${above}/${name}`;
    const inode = isDots(name) ? directory : tree.find(directory, name, path, rest);
    const target = targetOf(inode);
    if (target !== undefined && (follow || rest.length > 0)) {
      if (++links > MAX_LINKS) throw new Errno("ELOOP");
      if (target.startsWith("/")) entered.length = 0;
      wantsFolder ||= rest.length === 0 && target.endsWith("/");
      rest.unshift(...namesOf(target));
      continue;
    }
    if (rest.length === 0) return { path, directory, name, inode, wantsFolder };
    checkName(name);
    if (inode?.type !== "directory") {
      const error = inode === undefined ? "ENOENT" : "ENOTDIR";
      if (rest.includes("..") || rest.at(-1) === ".") throw new Errno(error);
      const whole = [path, ...rest.filter((each) => each !== ".")].join("/");
      return { path: whole, directory, name, inode: undefined, wantsFolder, error };
    }
    if (!isDots(name)) entered.push({ path, directory: inode });
  }
}

/** @throws Errno if the path does not exist, or if it ends in a slash but names a file */
export function inodeAt({ inode, name, wantsFolder, error }: ResolvedPath): AnyInode {
  checkName(name);
  if (inode === undefined) throw new Errno(error ?? "ENOENT");
  if (wantsFolder && inode.type !== "directory") throw new Errno("ENOTDIR");
  return inode;
}

/** Returns the path that a symbolic link leads to; undefined for anything else. */
export function targetOf(inode: AnyInode | undefined): string | undefined {
  return inode?.type === "file" ? inode.target : undefined;
}

export function isDots(name: string): boolean {
  return name === "." || name === "..";
}

/** Whether a path is a folder, or lies below it. */
export function isWithin(path: string, folder: string): boolean {
  return path.startsWith(folder) && (folder === "/" || path.length === folder.length || path[folder.length] === "/");
}

function namesOf(path: string): string[] {
  return path.split("/").filter((name) => name !== "");
}
