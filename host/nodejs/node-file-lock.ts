import { spawn } from "node:child_process";
import { closeSync, fstatSync, openSync, statSync } from "node:fs";
import { FileSystemError } from "../file-system-error.ts";
import type { FileLock } from "../file-system.ts";
import { never, type Lifetime } from "./lifetime.ts";
import { translateError } from "./node-error.ts";

/**
 * Programs that lock the file they inherit as descriptor 3, then exit: with 0 if they locked it, with 1 if another
 * process holds the lock. The first is part of every Linux system, the second of macOS. In a node of `faultline/node`,
 * programs/node/patches/flock.ts simulates the first.
 */
const LOCK_COMMANDS: readonly (readonly [command: string, ...parameters: string[]])[] = [
  ["flock", "-n", "-x", "3"],
  ["perl", "-e", 'use Errno; open(F, "+<&=3") or exit 2; exit(flock(F, 6) ? 0 : $!{EWOULDBLOCK} ? 1 : 2)'],
];

/**
 * A lock of the kernel (`flock`) on a real file. Node has no function for it, so a child process takes the lock on a
 * descriptor that it inherits. The lock belongs to the open file: it lasts until this process closes the file or dies.
 */
export class NodeFileLock implements FileLock {
  private readonly fd: number;
  private readonly forget: () => void;
  private readonly lifetime: Lifetime;
  private taken = true;

  private constructor(fd: number, lifetime: Lifetime) {
    this.fd = fd;
    this.lifetime = lifetime;
    this.forget = lifetime.hold(() => this.unlock());
  }

  /**
   * @param realPath the file's path on this machine
   * @param path relative to the mount, for messages
   * @throws FileSystemError EAGAIN if the lock is held, ENOLCK if this machine cannot run a program for locking
   */
  static async take(realPath: string, path: string, lifetime: Lifetime): Promise<NodeFileLock> {
    for (;;) {
      const fd = openToLock(realPath, path);
      let failure: FileSystemError | undefined;
      try {
        failure = await lockDescriptor(fd, path);
      } catch (error) {
        // Without processes left, this error is EAGAIN, which would say that the lock is held.
        failure = new FileSystemError("ENOLCK", "flock", path);
        failure.cause = error;
      }
      if (failure !== undefined) {
        closeSync(fd);
        throw failure;
      }
      if (stillNamed(fd, realPath)) return new NodeFileLock(fd, lifetime);
      // Before the lock was taken, the file was removed or replaced. Other processes would lock the new file, so try
      // again.
      closeSync(fd);
    }
  }

  get held(): boolean {
    return this.taken;
  }

  async release(): Promise<void> {
    if (this.lifetime.ended) return never();
    this.forget();
    this.unlock();
  }

  private unlock(): void {
    if (!this.taken) return;
    this.taken = false;
    closeSync(this.fd);
  }
}

function openToLock(realPath: string, path: string): number {
  try {
    return openSync(realPath, "a+");
  } catch (error) {
    throw translateError(error, "open", path);
  }
}

function stillNamed(fd: number, realPath: string): boolean {
  const locked = fstatSync(fd, { bigint: true });
  const named = statSync(realPath, { bigint: true, throwIfNoEntry: false });
  return named !== undefined && named.ino === locked.ino && named.dev === locked.dev;
}

/** Locks an open file. @returns the error if that fails */
async function lockDescriptor(fd: number, path: string): Promise<FileSystemError | undefined> {
  for (const [command, ...parameters] of LOCK_COMMANDS) {
    const status = await runWithDescriptor(command, parameters, fd);
    if (status === "not installed") continue;
    if (status === 0) return undefined;
    return new FileSystemError(status === 1 ? "EAGAIN" : "ENOLCK", "flock", path);
  }
  const failure = new FileSystemError("ENOLCK", "flock", path);
  failure.cause = new Error("taking a lock needs the program 'flock' or 'perl'; install one (Debian: util-linux)");
  return failure;
}

function runWithDescriptor(
  command: string,
  parameters: readonly string[],
  fd: number,
): Promise<number | null | "not installed"> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, parameters, { stdio: ["ignore", "ignore", "ignore", fd] });
    child.once("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") resolve("not installed");
      else reject(error);
    });
    child.once("exit", (status) => resolve(status));
  });
}
