/** Builds the `Stats` and `Dirent` objects that `fs.stat` and `fs.readdir` return for simulated files. */
import fs, { constants, type Dirent, type Stats } from "node:fs";
import type { AnyInode } from "../../../sim/fs/inode.ts";
import { PAGE_BYTES, pagesOf } from "../../../sim/fs/page.ts";
import { targetOf } from "../../files/resolve-path.ts";
import { attributesOf } from "./attributes.ts";

/** Take the prototypes from real results: Node does not export BigIntStats, and has deprecated `new Stats()`. */
const PLAIN = Object.getPrototypeOf(fs.statSync("/")) as object;
const BIG = Object.getPrototypeOf(fs.statSync("/", { bigint: true })) as object;

const SECTORS_A_PAGE = 8;

/** Returns what `fs.stat` does. @param inode undefined for the zeros that `fs.watchFile` reports for a missing file */
export function statsOf(inode: AnyInode | undefined, device: number, bigint = false): Stats {
  const { uid = 0, gid = 0, changed = 0, born = 0 } = inode ? attributesOf(inode) : {};
  const size = inode?.type === "directory" ? PAGE_BYTES : (inode?.size ?? 0);
  const numbers = {
    dev: device,
    mode: inode === undefined ? 0 : inode.mode | typeOf(inode),
    nlink: inode === undefined ? 0 : linksOf(inode),
    uid,
    gid,
    rdev: 0,
    blksize: inode === undefined ? 0 : PAGE_BYTES,
    ino: inode?.number ?? 0,
    size,
    blocks: pagesOf(size) * SECTORS_A_PAGE,
  };
  const stats = Object.create(bigint ? BIG : PLAIN) as Record<string, unknown>;
  for (const [name, value] of Object.entries(numbers)) stats[name] = bigint ? BigInt(value) : value;
  const accessed = inode?.accessed === undefined ? born : inode.accessed / 1_000;
  const times = { atime: accessed, mtime: (inode?.modified ?? 0) / 1_000, ctime: changed, birthtime: born };
  for (const [name, time] of Object.entries(times)) {
    stats[`${name}Ms`] = bigint ? BigInt(Math.floor(time)) : time;
    if (bigint) stats[`${name}Ns`] = BigInt(Math.round(time * 1_000)) * 1_000n;
    // Newer versions of Node derive the dates when they are read.
    if (!(name in stats)) stats[name] = new Date(Math.round(time));
  }
  return stats as unknown as Stats;
}

function typeOf(inode: AnyInode): number {
  if (inode.type === "directory") return constants.S_IFDIR;
  return inode.target === undefined ? constants.S_IFREG : constants.S_IFLNK;
}

/** Returns the link count. A folder's count includes its own "." and the ".." of each subfolder. */
function linksOf(inode: AnyInode): number {
  if (inode.type === "file" || inode.links === 0) return inode.links;
  return 2 + [...inode.entries.values()].filter((entry) => entry.inode.type === "directory").length;
}

/** libuv's numbers for the types of entries. */
const ENTRY_TYPES = { file: 1, directory: 2, link: 3 } as const;

/** Returns what `fs.readdir` does for one name with the option `withFileTypes`. */
export function direntOf(name: string | Buffer, inode: AnyInode, parent: string): Dirent {
  const type = ENTRY_TYPES[targetOf(inode) === undefined ? inode.type : "link"];
  return Reflect.construct(fs.Dirent, [name, type, parent]) as Dirent;
}
