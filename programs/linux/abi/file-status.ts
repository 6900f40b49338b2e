/** The layouts in which Linux describes a file. */

import { encodePath } from "./file-names.ts";
import { S_IF } from "./flags.ts";
import { packInts, packWords } from "./words.ts";

export interface FileStatus {
  readonly type: keyof typeof S_IF;
  readonly permissions: number;
  /** With the inode, it identifies the file. */
  readonly device?: number;
  readonly inode?: number;
  /** The major and the minor number of a file that is a device. */
  readonly numbers?: readonly [major: number, minor: number];
  readonly links?: number;
  readonly size?: number;
  /** Microseconds since the Unix epoch. It also stands for the other times, unless a program has set that of access. */
  readonly modified?: number;
  readonly accessed?: number | undefined;
}

type Owner = readonly [userId: number, groupId: number];

export const DEVICE = { tree: 1, system: 2, hostFolders: 3, memory: 4, unnamed: 5 } as const;

const BLOCK_BYTES = 4096;
const STATX = { bytes: 256, basicFields: 0x7ff } as const;

export function encodeStat(status: FileStatus, owner: Owner): Buffer {
  const { device = DEVICE.system, inode = 1, links = 1, size = 0 } = status;
  const time = splitTime(status.modified);
  const accessed = splitTime(status.accessed ?? status.modified);
  const [major, minor] = status.numbers ?? [0, 0];
  return Buffer.concat([
    packWords(device, inode, links),
    packInts(modeOf(status), ...owner, 0),
    packWords((major << 8) | minor, size, BLOCK_BYTES, countSectors(size), ...accessed, ...time, ...time, 0, 0, 0),
  ]);
}

export function encodeStatx(status: FileStatus, owner: Owner): Buffer {
  const { device = DEVICE.system, inode = 1, links = 1, size = 0 } = status;
  const time = splitTime(status.modified);
  const accessed = splitTime(status.accessed ?? status.modified);
  const fields = [
    packInts(STATX.basicFields, BLOCK_BYTES, 0, 0, links, ...owner, modeOf(status)),
    packWords(inode, size, countSectors(size), 0, ...accessed, 0, 0, ...time, ...time),
    packInts(...(status.numbers ?? [0, 0]), 0, device),
  ];
  return Buffer.concat(fields, STATX.bytes);
}

export interface DirectoryEntry extends Pick<FileStatus, "type"> {
  readonly name: string;
  readonly inode: number;
}

/** @param next the position of the entry that follows */
export function encodeDirectoryEntry({ name, type, inode }: DirectoryEntry, next: number): Buffer {
  const bytes = encodePath(name);
  const record = Buffer.concat([packWords(inode, next)], (19 + bytes.length + 8) & ~7);
  record.writeUInt16LE(record.length, 16);
  record.writeUInt8(S_IF[type] >> 12, 18);
  record.set(bytes, 19);
  return record;
}

function modeOf({ type, permissions }: FileStatus): number {
  return S_IF[type] | permissions;
}

function splitTime(time = 0): number[] {
  return [Math.floor(time / 1e6), (Math.floor(time) % 1e6) * 1000];
}

function countSectors(size: number): number {
  return Math.ceil(size / BLOCK_BYTES) * (BLOCK_BYTES / 512);
}
