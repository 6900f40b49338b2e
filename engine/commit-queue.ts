import { isFileSystemError } from "../host/file-system-error.ts";
import type { BackgroundWork } from "./background-work.ts";
import type { EngineContext } from "./base/context.ts";
import type { StallReason } from "./base/counters.ts";
import { MAX_BUFFER_BYTES } from "./base/options.ts";
import { Memtable } from "./memtable.ts";
import { DatabaseClosedError, DatabaseFailedError } from "./base/errors.ts";
import type { EngineState } from "./engine-state.ts";
import { recordBatch } from "./record-batch.ts";
import type { ReservedRoom } from "./reserved-room.ts";
import type { SpaceReclaimer } from "./space-reclaimer.ts";
import { BATCH_HEADER_BYTES, WriteBatch } from "./write-batch.ts";

/** A queued write, or a queued section that runs between two writes. */
interface PendingCommit {
  /** Undefined for a section. */
  readonly batch: WriteBatch | undefined;
  readonly section: (() => Promise<void>) | undefined;
  readonly sync: boolean;
  readonly resolve: (sequence: number) => void;
  readonly reject: (error: unknown) => void;
}

/** The first write of a group, if it is small, does not wait for more than this many bytes of others. */
const SMALL_GROUP_BYTES = 1 << 17;
/** The bytes that compactions must merge for each written byte: at the slowdown trigger, and at the stop trigger. */
const [MIN_PACE, MAX_PACE] = [20, 128];

/**
 * Group commit: while one group of writes goes to the log, later ones queue up and are logged together as the next
 * group, with one sync for all that want one (LevelDB, DBImpl::Write).
 *
 * The order is log, sync, memtable. So no reader sees a write that is not in the log, or one that a failed sync may
 * have lost.
 */
export class CommitQueue {
  /** The sequence number of the last write that a sync of this queue has made durable; 0 before the first. */
  synced = 0;
  private readonly context: EngineContext;
  private readonly state: EngineState;
  private readonly room: ReservedRoom;
  private readonly background: BackgroundWork;
  private readonly reclaimer: SpaceReclaimer;
  private queue: PendingCommit[] = [];
  private head = 0;
  private leading = false;
  private readonly whenIdle: (() => void)[] = [];
  private readonly merged = new WriteBatch();

  constructor(
    context: EngineContext,
    state: EngineState,
    room: ReservedRoom,
    background: BackgroundWork,
    reclaimer: SpaceReclaimer,
  ) {
    this.context = context;
    this.state = state;
    this.room = room;
    this.background = background;
    this.reclaimer = reclaimer;
  }

  /**
   * Writes a batch. Resolves when it is logged, durable if `sync`, and visible. The batch must not change meanwhile.
   *
   * @returns the sequence number of its last change
   */
  commit(batch: WriteBatch, sync: boolean): Promise<number> {
    return this.enqueue(batch, undefined, sync);
  }

  /** Runs `section` between two writes: earlier ones are complete, later ones wait. */
  async between<T>(section: () => Promise<T>): Promise<T> {
    let result: { readonly value: T } | undefined;
    await this.enqueue(undefined, async () => void (result = { value: await section() }), false);
    return (result as unknown as { readonly value: T }).value;
  }

  /** Makes the current memtable immutable after the writes queued before, if it has entries. */
  rotate(): Promise<void> {
    return this.between(() => this.makeRoom(true));
  }

  /** Resolves when no write is under way. */
  idle(): Promise<void> {
    if (!this.leading) return Promise.resolve();
    return new Promise((resolve) => {
      this.whenIdle.push(resolve);
    });
  }

  private enqueue(
    batch: WriteBatch | undefined,
    section: (() => Promise<void>) | undefined,
    sync: boolean,
  ): Promise<number> {
    return new Promise((resolve, reject) => {
      this.queue.push({ batch, section, sync, resolve, reject });
      if (!this.leading) {
        this.leading = true;
        void this.lead();
      }
    });
  }

  private async lead(): Promise<void> {
    while (this.head < this.queue.length) {
      const first = this.queue[this.head] as PendingCommit;
      try {
        // The writers that the last group has answered need a turn to write again, or they would wait for two syncs.
        if (first.sync && this.context.standalone) await this.context.host.clock.sleep(0);
        this.context.health.assertHealthy();
        if (first.section !== undefined) await first.section();
        else if (!this.hasRoom()) await this.makeRoom(false, first.batch?.hasValues === false);
        if (first.batch?.hasValues === true && !this.room.covers(first.batch)) await this.context.reserve?.fill();
      } catch (error) {
        this.advance(1);
        first.reject(error);
        continue;
      }
      const group = first.batch === undefined ? [first] : this.takeGroup(first);
      this.advance(group.length);
      const before = this.state.versions.lastSequence;
      try {
        if (first.batch !== undefined) await this.write(group, first.batch, first.sync);
      } catch (error) {
        this.context.health.fail(error);
        const failure = error instanceof DatabaseFailedError ? error : this.context.health.failedError();
        for (const commit of group) commit.reject(failure);
        continue;
      }
      let sequence = before;
      for (const commit of group) {
        sequence += commit.batch?.count ?? 0;
        commit.resolve(sequence);
      }
    }
    this.leading = false;
    for (const resolve of this.whenIdle.splice(0)) resolve();
  }

  private async write(group: readonly PendingCommit[], first: WriteBatch, sync: boolean): Promise<void> {
    const { state, context } = this;
    const batch = group.length === 1 ? first : this.merge(group);
    const record = batch.encoded(state.versions.lastSequence + 1);
    this.room.beforeLogging(batch);
    await state.log.append(record);
    context.show?.({ kind: "batch", record, log: state.log.progress });
    if (sync) await this.makeDurable(state.versions.lastSequence + batch.count);
    // This comes after the append, so that a writer who takes over after the check finds the record.
    if (sync ? context.standalone : context.held.isCheckDue) {
      await context.held.check(sync ? undefined : "lock");
      context.health.assertHealthy();
    }
    const { session } = state.versions.recorded;
    if (sync && session !== undefined) await state.mark.write(session, this.synced, state.log.number);
    state.memtable.addBatch(record);
    context.counters.groups++;
    context.counters.changes += batch.count;
    context.counters.writtenBytes += record.length - BATCH_HEADER_BYTES;
    // This comes last, so that a reader sees all of the group or nothing.
    state.versions.lastSequence += batch.count;
    this.reclaimer.schedule();
    if (context.host.recorder !== undefined) recordBatch(context, record, { kind: "key-stored", synced: sync });
    const { write, byte } = context.options.cpuCosts;
    context.cpu.charge(write * batch.count + byte * record.length);
    if (context.cpu.due) await context.cpu.pay();
  }

  private async makeDurable(sequence: number): Promise<void> {
    // Without this sync, a write that was acknowledged as durable is lost after a power loss.
    await this.state.log.sync();
    this.synced = sequence;
    await this.context.hooks.beforeAcknowledge?.();
  }

  /** Takes the writes from the queue that are logged together with `first`. */
  private takeGroup(first: PendingCommit): PendingCommit[] {
    const group = [first];
    let bytes = (first.batch as WriteBatch).byteLength;
    const { groupCommitBytes } = this.context.options;
    const limit = bytes <= SMALL_GROUP_BYTES ? Math.min(groupCommitBytes, bytes + SMALL_GROUP_BYTES) : groupCommitBytes;
    for (let i = this.head + 1; i < this.queue.length; i++) {
      const next = this.queue[i] as PendingCommit;
      // The leader decides about the sync. An unsynced write may follow a synced leader, but not the other way round.
      if (next.batch === undefined || (next.sync && !first.sync)) break;
      bytes += next.batch.byteLength;
      if (bytes > limit) break;
      // A value that the reserve does not cover must lead a group, where it can be refused without the others.
      if (next.batch.hasValues && !this.room.covers(next.batch, bytes)) break;
      group.push(next);
    }
    return group;
  }

  private merge(group: readonly PendingCommit[]): WriteBatch {
    this.merged.clear();
    for (const { batch } of group) if (batch !== undefined) this.merged.add(batch);
    return this.merged;
  }

  private advance(count: number): void {
    this.head += count;
    if (this.head === this.queue.length) {
      this.queue = [];
      this.head = 0;
    } else if (this.head > 1_024 && this.head * 2 > this.queue.length) {
      this.queue = this.queue.slice(this.head);
      this.head = 0;
    }
  }

  private hasRoom(): boolean {
    const { state, context } = this;
    return (
      state.memtable.size < this.room.memtableBytes &&
      state.versions.current.level(0).length < context.options.level0SlowdownTrigger
    );
  }

  /**
   * Waits until the memtable can take a write. Begins a new memtable when it is full, or with `force` when it has
   * entries.
   *
   * @throws FileSystemError ENOSPC on a standalone host, instead of waiting for space on the disk
   */
  private async makeRoom(force: boolean, onlyDeletes = false): Promise<void> {
    const { state, context } = this;
    const { options } = context;
    let mayDelay = this.mayDelay(force, onlyDeletes);
    const fullBytes = onlyDeletes ? this.room.memtableBytes : options.writeBufferBytes;
    if (onlyDeletes && this.room.shouldFreeDeleted) await this.freeDeleted();
    let hasRetried = false;
    for (;;) {
      context.health.assertHealthy();
      // Closing waits for running writes, but not for space on the disk.
      if (context.health.isClosed && state.fullDisk !== undefined) throw new DatabaseClosedError("database");
      const level0 = state.versions.current.level(0).length;
      const mustWait = state.immutable !== undefined || level0 >= options.level0StopTrigger;
      const stuck = mustWait ? state.stuck.get(state.immutable === undefined ? "compaction" : "flush") : undefined;
      if (mayDelay && level0 >= options.level0SlowdownTrigger) {
        // A short delay for each write now prevents a long one for a single write later.
        mayDelay = false;
        await this.stall("level0-slowdown", () =>
          context.standalone ? this.keepPace(level0) : context.host.clock.sleep(options.slowdownDelay),
        );
      } else if (!force && state.memtable.size < fullBytes) {
        return;
      } else if (state.memtable.count === 0) {
        return;
      } else if (stuck !== undefined && (force || onlyDeletes) && state.immutable === undefined) {
        // Deletions must reach the tables to make room, however many level 0 has.
        await this.switchMemtable();
        force = false;
      } else if (stuck !== undefined) {
        if (onlyDeletes && state.memtable.size < MAX_BUFFER_BYTES) return;
        if (hasRetried) throw stuck.error;
        // Somebody may have freed space since the last attempt.
        hasRetried = true;
        stuck.wake();
      } else if (state.immutable !== undefined && force && state.fullDisk !== undefined && !context.standalone) {
        throw state.fullDisk;
      } else if (state.immutable !== undefined) {
        await this.stall("memtable", () => state.changed.wait());
      } else if (level0 >= options.level0StopTrigger) {
        await this.stall("level0-stop", () => state.changed.wait());
      } else {
        await this.switchMemtable();
        force = false;
      }
    }
  }

  /** Deletions are not slowed down for a compaction that waits for room, since that does not catch up meanwhile. */
  private mayDelay(force: boolean, onlyDeletes: boolean): boolean {
    return !force && !(onlyDeletes && this.state.stuck.has("compaction"));
  }

  /** Frees the space of the deleted keys, while the reserve still has room for the compactions that do it. */
  private async freeDeleted(): Promise<void> {
    try {
      for (const compacted of this.background.compactLevels([{}], "manual")) await compacted;
    } catch (error) {
      // The log may still have room for the deletion.
      if (!isFileSystemError(error, "ENOSPC")) throw error;
    }
  }

  /**
   * Delays the next group of writes until compactions have done their share of work for it. With a fixed delay, large
   * batches outrun the compactions, and one of them then waits at the stop trigger for all the work that is left.
   */
  private async keepPace(level0: number): Promise<void> {
    const { state } = this;
    const { counters, health, host, options } = this.context;
    // Below the compaction trigger, there may be no compaction to wait for.
    const trigger = Math.max(options.level0SlowdownTrigger, options.level0CompactionTrigger);
    const urgency = Math.min(1, (level0 - trigger) / Math.max(1, options.level0StopTrigger - trigger));
    const group = this.takeGroup(this.queue[this.head] as PendingCommit);
    const bytes = group.reduce((sum, { batch }) => sum + (batch?.byteLength ?? 0), 0);
    // A compaction advances by whole transfers. Small writes must not wait for one each.
    const share = bytes * (MIN_PACE + (MAX_PACE - MIN_PACE) * urgency * urgency * urgency) - options.transferBytes;
    const goal = counters.mergedBytes + (options.slowdownDelay > 0 ? share : 0);
    const isBehind = (): boolean => counters.mergedBytes < goal && state.versions.current.level(0).length >= trigger;
    do await host.clock.sleep(options.slowdownDelay);
    while (isBehind() && state.stuck.size === 0 && !health.failed);
  }

  private async stall(reason: StallReason, wait: () => Promise<void>): Promise<void> {
    const { context, state } = this;
    context.trace({ kind: "write-stall", reason, level0: state.versions.current.level(0).length });
    const since = context.host.clock.monotonic();
    await wait();
    const nanoseconds = context.host.clock.monotonic() - since;
    context.counters.stalls[reason]++;
    context.counters.stallTime[reason] += nanoseconds;
    context.trace({ kind: "write-resumed", reason, nanoseconds });
  }

  private async switchMemtable(): Promise<void> {
    const { state, context } = this;
    const rotated = state.log.rotate(state.versions.newFileNumber());
    // No write comes before the next log has begun, so the flush can use the time in which that waits for the disk.
    state.immutable = state.memtable;
    state.memtable = new Memtable(context.options.writeBufferBytes, context.host.memory, state.memtable);
    this.background.schedule();
    try {
      await rotated;
    } catch (error) {
      context.health.fail(error);
      throw context.health.failedError();
    }
  }
}
