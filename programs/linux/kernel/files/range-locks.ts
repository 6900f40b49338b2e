import { fail, stopAtGap } from "../../abi/errors.ts";
import { FLOCK } from "../../abi/flags.ts";
import type { TreeFile } from "../../descriptors/tree-file.ts";
import type { LinuxKernel } from "../kernel.ts";
import type { Process } from "../process.ts";
import { NEVER, type Task } from "../task.ts";

export const LOCK_TYPE = { READ: 0, WRITE: 1, NONE: 2 } as const;

export interface RangeLock {
  /** A process, or for a lock of an open file description that description. */
  readonly owner: Process | TreeFile;
  /** The description through which it was taken. */
  readonly file: TreeFile;
  readonly inode: number;
  readonly type: number;
  readonly start: number;
  /** Infinity for a lock that grows with the file. */
  readonly end: number;
}

/**
 * The locks of fcntl(2) among the processes of one machine. The shared disk locks only whole files, so it is asked for
 * the strongest lock that any process of this machine has.
 */
export class RangeLocks {
  private readonly kernel: LinuxKernel;
  private held: readonly RangeLock[] = [];
  private readonly wanted = new Set<RangeLock>();

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  /** Returns a lock that stands in the way, or "elsewhere" if another machine has one. */
  *test(lock: RangeLock): Task<RangeLock | "elsewhere" | undefined> {
    const conflict = this.findConflict(lock);
    if (conflict !== undefined || !this.isSeenElsewhere(lock)) return conflict;
    // The disk can be asked only by taking the lock.
    if (!(lock.type === LOCK_TYPE.WRITE ? lock.file.canWrite : lock.file.canRead))
      stopAtGap(`tested a lock that its descriptor for ${lock.file.path} could not take on the shared disk`);
    const isFree = yield* this.tellDisk(lock, [...this.held, lock], false);
    if (isFree) yield* this.restoreOnDisk(lock);
    return isFree ? undefined : "elsewhere";
  }

  *change(lock: RangeLock, waits: boolean): Task {
    if (this.findConflict(lock) !== undefined) yield* waits ? this.awaitRelease(lock) : fail("EAGAIN");
    const isTold = this.isSeenElsewhere(lock);
    if (isTold && !(yield* this.tellDisk(lock, replace(this.held, lock), waits))) fail("EAGAIN");
    // Another process of this machine may have been quicker while the disk was asked.
    if (this.findConflict(lock) !== undefined) return yield* this.change(lock, waits);
    this.held = replace(this.held, lock);
  }

  /** Releases an owner's locks on a file that is being closed. */
  *release(owner: RangeLock["owner"], file: TreeFile): Task {
    // Looking for a lock first saves almost every close a call to the disk, which on NFS would refresh the cache.
    if (!this.held.some((lock) => lock.owner === owner && lock.file.entry.inode === file.entry.inode)) return;
    const inode = yield* file.findInode();
    yield* this.change({ owner, file, inode, type: LOCK_TYPE.NONE, start: 0, end: Infinity }, false);
  }

  private findConflict({ owner, inode, type, start, end }: RangeLock): RangeLock | undefined {
    if (type === LOCK_TYPE.NONE) return undefined;
    const overlapping = this.held.filter((each) => each.inode === inode && each.start < end && start < each.end);
    return overlapping.find(
      (each) => each.owner !== owner && (each.type === LOCK_TYPE.WRITE || type === LOCK_TYPE.WRITE),
    );
  }

  private *awaitRelease(lock: RangeLock): Task {
    const waiting = [...this.wanted];
    let blocker = this.findConflict(lock);
    for (let steps = 0; blocker !== undefined && steps < waiting.length; steps++) {
      const { owner } = blocker;
      const next = waiting.find((each) => each.owner === owner);
      blocker = next && this.findConflict(next);
      if (blocker?.owner === lock.owner && "threads" in lock.owner) fail("EDEADLK");
    }
    this.wanted.add(lock);
    try {
      yield* this.kernel.sleep(() => this.findConflict(lock) === undefined, NEVER, "ERESTART");
    } finally {
      this.wanted.delete(lock);
    }
  }

  private isSeenElsewhere({ file: { path }, start, end }: RangeLock): boolean {
    if (!this.kernel.files.isOnSharedDisk(path)) return false;
    if (start !== 0 || end !== Infinity)
      stopAtGap(`locked a part of ${path} on the shared disk`, "configure it to lock whole files");
    return true;
  }

  /** Returns false if another machine has a lock that stands in the way. */
  private tellDisk(lock: RangeLock, locks: readonly RangeLock[], waits: boolean): Task<boolean> {
    const mode = findStrongestMode(locks, lock.inode);
    return lock.file.lock(waits ? mode : mode | FLOCK.NB, true, () => this.restoreOnDisk(lock));
  }

  /** The disk drops a lock in order to convert it, as flock(2) does. With fcntl(2), a refused conversion keeps the lock. */
  private *restoreOnDisk(lock: RangeLock): Task {
    const { file } = this.held.find(({ inode }) => inode === lock.inode) ?? lock;
    if (!(yield* file.lock(findStrongestMode(this.held, lock.inode) | FLOCK.NB, true)))
      stopAtGap(`converted its lock on ${file.path} while another node asked for one`);
  }
}

function findStrongestMode(locks: readonly RangeLock[], inode: number): number {
  const types = locks.filter((lock) => lock.inode === inode).map(({ type }) => type);
  return types.includes(LOCK_TYPE.WRITE) ? FLOCK.EX : types.length > 0 ? FLOCK.SH : FLOCK.UN;
}

/** Cuts the range out of its owner's locks, and joins the new lock with those of its type that it touches. */
function replace(locks: readonly RangeLock[], lock: RangeLock): RangeLock[] {
  const kept: RangeLock[] = [];
  let { start, end } = lock;
  for (const each of locks) {
    if (each.owner !== lock.owner || each.inode !== lock.inode || each.end < lock.start || each.start > lock.end)
      kept.push(each);
    else if (each.type === lock.type) [start, end] = [Math.min(start, each.start), Math.max(end, each.end)];
    else
      kept.push(
        ...[
          { ...each, end: lock.start },
          { ...each, start: lock.end },
        ].filter((part) => part.start < part.end),
      );
  }
  return lock.type === LOCK_TYPE.NONE ? kept : [...kept, { ...lock, start, end }];
}
