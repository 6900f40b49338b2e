import type { FileLock } from "../../host/file-system.ts";
import { DatabaseClosedError, DatabaseFailedError, LockLostError } from "./errors.ts";

/**
 * Decides whether a database may still be written. A failure is final: after a write or sync of a log or manifest has
 * failed, or a background job has, only a recovery knows the state of the files. Further writes, or deleting files that
 * look obsolete in memory, could lose acknowledged writes.
 */
export class Health {
  private readonly directory: string;
  private failure_: { readonly error: unknown } | undefined;
  private closed = false;
  private reported_ = false;
  private lock: FileLock | undefined;
  private readonly listeners: ((error: unknown) => void)[] = [];

  constructor(directory: string) {
    this.directory = directory;
  }

  get failed(): boolean {
    return this.failure_ !== undefined;
  }

  /**
   * Whether nothing failed and the lock is held. Unlike {@link assertSound}, it does not record a lost lock as a
   * failure.
   */
  get healthy(): boolean {
    return !this.failed && (this.lock === undefined || this.lock.held);
  }

  /** The first failure, once there is one. */
  get failure(): unknown {
    return this.failure_?.error;
  }

  get isClosed(): boolean {
    return this.closed;
  }

  /** Calls `listener` when the database fails, so that nobody waits for progress that cannot come. */
  onFailure(listener: (error: unknown) => void): void {
    this.listeners.push(listener);
  }

  /** Ends all writing. Only the first failure is kept. */
  fail(error: unknown): void {
    if (this.failure_ !== undefined) return;
    this.failure_ = { error };
    for (const listener of this.listeners) listener(error);
  }

  /** Ends all use. Work in progress may finish. */
  close(): void {
    this.closed = true;
  }

  /** Whether the failure was reported to a caller. A failure in the background may still be unnoticed. */
  get reported(): boolean {
    return this.reported_;
  }

  /** Returns the error for a refused write. */
  failedError(): DatabaseFailedError {
    this.reported_ = true;
    return new DatabaseFailedError(this.directory, this.failure);
  }

  /** Makes every write check that this lock is still held. */
  guardedBy(lock: FileLock): void {
    this.lock = lock;
  }

  /** @throws DatabaseClosedError, DatabaseFailedError */
  assertWritable(): void {
    this.assertOpen();
    this.assertHealthy();
  }

  /** @throws DatabaseFailedError after a failure, or if the lock was lost, since another process may be writing then */
  assertHealthy(): void {
    const error = this.refusal();
    if (error !== undefined) throw error;
  }

  /** Like {@link assertSound}, for work whose errors reach no caller: the failure still has to be reported. */
  assertHealthyInBackground(): void {
    this.checkLock();
    if (this.failed) throw new DatabaseFailedError(this.directory, this.failure);
  }

  /** The error for writes after a failure or a lost lock; undefined while writes are possible. */
  refusal(): DatabaseFailedError | undefined {
    this.checkLock();
    return this.failed ? this.failedError() : undefined;
  }

  private checkLock(): void {
    if (this.lock !== undefined && !this.lock.held) this.fail(new LockLostError(this.directory));
  }

  /** @throws DatabaseClosedError */
  assertOpen(): void {
    if (this.closed) throw new DatabaseClosedError("database");
  }
}
