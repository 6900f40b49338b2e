/** The commands of fcntl(2) for locks, which take a struct flock. */

import { fail, refuse } from "../abi/errors.ts";
import { SEEK } from "../abi/flags.ts";
import { getWord, packInts, packWords } from "../abi/words.ts";
import type { Description } from "../descriptors/description.ts";
import { HostFile } from "../descriptors/host-file.ts";
import { TreeFile } from "../descriptors/tree-file.ts";
import { LOCK_TYPE, type RangeLock } from "../kernel/files/range-locks.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { Task } from "../kernel/task.ts";

const F = { GETLK: 5, SETLK: 6, SETLKW: 7, OFD_GETLK: 36, OFD_SETLK: 37, OFD_SETLKW: 38 } as const;
export const LOCK_COMMANDS: readonly number[] = Object.values(F);
const FLOCK_BYTES = 28;

export function* controlLock(kernel: LinuxKernel, file: Description, command: number, at: number): Task {
  if (file instanceof HostFile) return lockHostFile(kernel, command, at);
  if (!(file instanceof TreeFile)) return fail("EINVAL");
  const lock = yield* readLock(kernel, file, command >= F.OFD_GETLK ? file : kernel.process, at);
  if (command === F.GETLK || command === F.OFD_GETLK) {
    if (lock.type === LOCK_TYPE.NONE) fail("EINVAL");
    const conflict = yield* kernel.locks.test(lock);
    kernel.memory.write(at, conflict === undefined ? Buffer.of(LOCK_TYPE.NONE, 0) : encodeConflict(conflict));
    return;
  }
  if ((lock.type === LOCK_TYPE.READ && !file.canRead) || (lock.type === LOCK_TYPE.WRITE && !file.canWrite))
    fail("EBADF");
  yield* kernel.locks.change(lock, command === F.SETLKW || command === F.OFD_SETLKW);
}

/** Nobody can open such a file for writing, so a lock for reading, as SQLite takes one, meets no conflict. */
function lockHostFile({ memory }: LinuxKernel, command: number, at: number): void {
  const isForWriting = memory.read(at, FLOCK_BYTES).readUInt16LE(0) === LOCK_TYPE.WRITE;
  if (command === F.GETLK || command === F.OFD_GETLK) {
    if (isForWriting) refuse("ENOLCK", "the holder of a lock in a host folder");
    memory.write(at, Buffer.of(LOCK_TYPE.NONE, 0));
  } else if (isForWriting) fail("EBADF");
}

function* readLock({ memory }: LinuxKernel, file: TreeFile, owner: RangeLock["owner"], at: number): Task<RangeLock> {
  const bytes = memory.read(at, FLOCK_BYTES);
  const type = bytes.readUInt16LE(0);
  const whence = bytes.readUInt16LE(2);
  const offset = getWord(bytes, 8);
  const length = getWord(bytes, 16);
  const processId = bytes.readInt32LE(24);
  if (owner === file && processId !== 0) fail("EINVAL");
  if (type > LOCK_TYPE.NONE || whence > SEEK.END) fail("EINVAL");
  const base =
    whence === SEEK.SET ? 0 : whence === SEEK.CUR ? yield* file.seek(0, SEEK.CUR) : ((yield* file.stat()).size ?? 0);
  const start = base + offset + Math.min(length, 0);
  if (start < 0) fail("EINVAL");
  return {
    owner,
    file,
    type,
    start,
    end: length === 0 ? Infinity : start + Math.abs(length),
    inode: yield* file.findInode(),
  };
}

function encodeConflict(conflict: RangeLock | "elsewhere"): Buffer {
  const { type, start, end } = conflict === "elsewhere" ? { type: LOCK_TYPE.WRITE, start: 0, end: Infinity } : conflict;
  const id = conflict === "elsewhere" ? 0 : conflict.owner instanceof TreeFile ? -1 : conflict.owner.id;
  return Buffer.concat([packWords(type, start, end === Infinity ? 0 : end - start), packInts(id)]);
}
