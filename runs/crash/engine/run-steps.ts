import {
  DatabaseClosedError,
  DatabaseLockedError,
  DEFAULT_OPTIONS,
  type Database,
  type EngineParts,
} from "../../../engine/index.ts";
import { isFileSystemError } from "../../../host/file-system-error.ts";
import type { Host } from "../../../host/host.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { describeError } from "../../../sim/failure.ts";
import type { DiskFault } from "../../../sim/fs/disk-fault.ts";
import type { Volume } from "../../../sim/fs/volume.ts";
import { commit } from "./commit.ts";
import { contentOf, disagreement, encodeKey } from "./database-content.ts";
import { HeldReaders } from "./held-readers.ts";
import { excessOf, expectDelay, leftoverOf, openFileOf, uncompactedOf } from "./housekeeping.ts";
import type { LedgerChange, Ledger } from "./ledger.ts";
import { ConcurrentReader } from "./concurrent-reader.ts";
import { problemOf, type EngineProblem } from "./problem.ts";
import type { RecordedCall } from "./recording-disk.ts";
import { acceptedByClosed, acceptedByFailed } from "./refusals.ts";
import { SecondInstance } from "./second-instance.ts";
import {
  valueOfPut,
  type ChangeStep,
  type CrashWorkload,
  type LongStep,
  type WorkloadStep,
  type WriteStep,
} from "./workload.ts";
import { DIRECTORY, isTypedError, keysOf, openOn, databaseSettingsOf } from "./workload-database.ts";

/** The disk on which a workload runs. */
export interface WorkloadDisk {
  readonly volume: Volume;
  /** The calls that have taken effect so far. */
  readonly calls: readonly RecordedCall[];
  /** The fault that hits a call of this number. */
  readonly injection: { readonly call: number; readonly fault: DiskFault } | undefined;
}

/**
 * Runs the steps of a workload. It records every write and acknowledgement in the ledger, and compares every read with
 * it.
 */
export class StepRunner {
  /** Wrong results of reads. */
  readonly problems: EngineProblem[] = [];
  /** Errors with which calls rejected. The first one ends the steps. */
  readonly errors: unknown[] = [];
  private readonly host: Host;
  /** The workload, with the options that the database currently uses. A "reopen" step can change them. */
  private workload: CrashWorkload;
  private readonly ledger: Ledger;
  private readonly parts: EngineParts;
  private readonly disk: WorkloadDisk;
  private readonly keys: readonly string[];
  private readonly second: SecondInstance;
  private database: Database | undefined;
  /** Says which step is under way; empty before the first and after the last. */
  private step: EngineProblem = [];
  private puts = 0;
  private checkpoints = 0;
  private readonly readers: HeldReaders;
  /** Whether an error has ended the steps. */
  private broken = false;
  /** The maximum number of tables that level 0 may have. */
  private maxInLevel0 = Infinity;
  /** The number of writes that are in tables for certain. */
  private flushed = 0;

  constructor(host: Host, workload: CrashWorkload, ledger: Ledger, parts: EngineParts, disk: WorkloadDisk) {
    this.host = host;
    this.workload = workload;
    this.ledger = ledger;
    this.parts = parts;
    this.disk = disk;
    this.keys = keysOf(workload);
    this.readers = new HeldReaders(this.keys, (problem) => this.complain(problem));
    this.second = new SecondInstance(databaseSettingsOf(host, workload, parts), ledger, this.keys);
  }

  /** Opens the database, runs all steps and closes it. An error ends the steps early, except for a temporary ENOSPC. */
  async run(): Promise<void> {
    try {
      this.database = await this.open();
      for (const [place, step] of this.workload.steps.entries()) {
        const before = this.workload.steps[place - 1]?.do ?? "open";
        this.step = problemOf("step", { step: place + 1, what: step.do, before });
        await this.attempt(step, this.database);
      }
    } catch (error) {
      this.broken = true;
      this.note(error);
      if (this.database === undefined) await this.openAgain();
      if (this.database !== undefined) await this.useAfterError(this.database);
    }
    this.step = [];
    try {
      await this.close(this.database);
      if (this.errors.length === 0) this.ledger.settle();
    } catch (error) {
      this.note(error);
    }
  }

  private async open(): Promise<Database> {
    const database = await openOn(this.host, this.workload, this.parts);
    // A recovery may leave more tables in level 0 than `level0StopTrigger`, which limits only writes.
    const { level0StopTrigger } = { ...DEFAULT_OPTIONS, ...this.workload.options };
    this.maxInLevel0 = Math.max(level0StopTrigger, database.version.level(0).length);
    return database;
  }

  /** Called after each call on the disk: writes must stop before level 0 has too many tables. */
  sample(): void {
    const found = this.database?.version.level(0).length ?? 0;
    if (found <= this.maxInLevel0) return;
    this.complain(problemOf("excess", { what: "levels[0].files", found, most: this.maxInLevel0 }));
    this.maxInLevel0 = Infinity;
  }

  /** Runs a step. After an ENOSPC that the database survives, it waits and checks that the engine has resumed. */
  private async attempt(step: WorkloadStep, database: Database): Promise<void> {
    try {
      await this.carryOut(step, database);
    } catch (error) {
      if (!isFileSystemError(error, "ENOSPC") || this.database === undefined || database.failed) throw error;
      this.note(error);
      await this.host.clock.sleep(2 * DEFAULT_OPTIONS.fullDiskDelay);
      if (database.fullDisk !== undefined) this.complain(problemOf("still-full"));
    }
  }

  private async close(database: Database | undefined): Promise<void> {
    let isClean = false;
    try {
      await database?.close();
      isClean = !this.broken;
    } finally {
      await this.second.close();
      await this.checkClosed(database, isClean);
    }
  }

  /** Checks that a closed database does nothing any more and has released everything. */
  private async checkClosed(database: Database | undefined, isClean: boolean): Promise<void> {
    const { calls, injection, volume } = this.disk;
    const before = calls.length;
    await this.host.clock.sleep(SECOND);
    const late = calls.slice(before).find(({ changes }) => changes);
    if (late !== undefined) this.complain(problemOf("late-call", { text: late.text }));
    // A call that failed may have opened a file nevertheless, and a lost device releases nothing.
    const isUnclear = /^(open|flock|unlock) /.test(this.targetCall) || injection?.fault.kind === "device-lost";
    if (!isUnclear) this.complain(openFileOf(volume));
    if (database === undefined) return;
    this.complain(await acceptedByClosed(database));
    // Check for leftover files only if the fault was retryable. After other faults, the next open does the cleanup.
    const fault = injection?.fault;
    const isRetryable =
      fault === undefined || fault.kind === "short" || (fault.kind === "error" && fault.code === "ENOSPC");
    if (!isRetryable || !isClean) return;
    // An iterator that failed stays open until the end, like those that the workload has not ended.
    const { snapshots, iterators } = this.readers.open;
    const readers = { snapshots, iterators: iterators + this.errors.length };
    this.complain(leftoverOf(database, DIRECTORY, volume, readers));
  }

  /** The call that was hit by a fault. */
  private get targetCall(): string {
    const { calls, injection } = this.disk;
    return calls[(injection?.call ?? 0) - 1]?.text ?? "";
  }

  private complain(problem: EngineProblem | undefined): void {
    if (problem !== undefined) this.problems.push([...problem, ...this.step]);
  }

  private note(error: unknown): void {
    this.errors.push(error);
    if (!isTypedError(error)) this.problems.push(problemOf("undocumented", { error: describeError(error) }));
  }

  private async carryOut(step: WorkloadStep, database: Database): Promise<void> {
    switch (step.do) {
      case "put":
      case "delete":
      case "delete-range":
      case "batch": {
        const complaint = expectDelay(database, this.workload.options);
        await this.write(step, database);
        this.complain(complaint());
        return;
      }
      case "together":
        return allDone(step.writes.map((write) => this.write(write, database)));
      case "flush":
        await database.flush();
        this.flushed = this.ledger.promised.begun;
        return;
      case "compact": {
        const ends = [encodeEnd(step.from), encodeEnd(step.to)] as const;
        const compacted = database.compactRange(...ends);
        // The engine must not read the ends after the call has returned.
        for (const end of ends) end?.fill(0);
        await compacted;
        this.complain(uncompactedOf(database, encodeEnd(step.from), encodeEnd(step.to)));
        this.flushed = this.ledger.promised.begun;
        return;
      }
      case "beside":
        return this.readBeside(step, database);
      case "settle":
        await database.settled();
        // Files that a reader has just released are deleted in the background.
        await this.host.clock.sleep(MILLISECOND);
        this.complain(excessOf(database, this.workload.options, this.readers.open));
        return;
      case "reopen":
        return this.reopen(step, database);
      case "checkpoint": {
        const directory = `/checkpoint-${++this.checkpoints}`;
        this.ledger.beginCheckpoint(directory);
        await database.checkpoint(directory, { link: this.workload.standalone !== true });
        this.ledger.acknowledgeCheckpoint(directory);
        return;
      }
      case "follow": {
        const seesAll = this.workload.options.followLog === "all";
        this.complain(await this.second.follow(this.min(seesAll ? this.logged : this.flushed)));
        return;
      }
      case "copy":
        this.complain(await this.second.copy(this.min(this.logged)));
        return;
      case "hold":
        return this.readers.hold(database, this.expected());
      case "release":
        return this.readers.release(database, step.newest === true);
      case "walk":
        return this.readers.beginWalk(database, this.expected());
      case "walk-on":
        return this.readers.endWalk();
      case "seek":
        return this.readers.seek(database, this.expected(), step.key);
      case "wander":
        return this.readers.wander(step, database, this.expected());
      case "verify":
        await database.verify();
        return;
      case "read":
        return this.compare(database);
    }
  }

  private async write(step: WriteStep, database: Database): Promise<void> {
    const changes = (step.do === "batch" ? step.changes : [step]).map((change) => this.changeOf(change));
    const place = this.ledger.begin(changes, step.sync);
    const position = await commit(database, changes, step, (problem) => this.complain(problem));
    const wanted = this.ledger.positionAfter(place);
    if (position !== undefined && position !== wanted)
      this.complain(problemOf("position", { found: position, wanted }));
    this.ledger.acknowledge(place, step.sync);
  }

  private changeOf(step: ChangeStep): LedgerChange {
    switch (step.do) {
      case "put":
        return { kind: "put", key: step.key, value: valueOfPut(this.puts++, step.bytes) };
      case "delete":
        return { kind: "delete", key: step.key };
      case "delete-range":
        return { kind: "delete-range", from: step.from, to: step.to };
    }
  }

  private async reopen(step: Extract<WorkloadStep, { do: "reopen" }>, database: Database): Promise<void> {
    const { writes = [], during, options } = step;
    this.database = undefined;
    await allDone([
      ...writes.map((write) => this.write(write, database)),
      ...(during === undefined ? [] : [this.beginLast(during, database)]),
      this.close(database),
    ]);
    this.ledger.settle();
    this.readers.forget();
    // A recovery writes the content of all logs to tables.
    this.flushed = this.ledger.promised.begun;
    this.workload = { ...this.workload, options: { ...this.workload.options, ...options } };
    this.database = await this.open();
    await this.compare(this.database);
  }

  /** Begins a step right before the database is closed, which may end it early. */
  private async beginLast(step: LongStep, database: Database): Promise<void> {
    try {
      if (step.do === "flush") await database.flush();
      else if (step.do === "compact") await database.compactRange();
      else if (step.do === "verify") await database.verify();
      else if (step.do === "read") await contentOf(database);
      // Recovery checks ignore a checkpoint with this name. Other steps test what a crash leaves of a checkpoint.
      else await database.checkpoint(`/last-${++this.checkpoints}`);
    } catch (error) {
      if (!(error instanceof DatabaseClosedError)) throw error;
    }
  }

  /** Returns the number of writes that a second instance must see: 0 if a fault may have damaged the files. */
  private min(writes: number): number {
    return this.disk.injection === undefined ? writes : 0;
  }

  /**
   * The number of writes that another process must find in the logs. On a disk with slow syncs, that process does not
   * read the newest log until the previous log is durable.
   */
  private get logged(): number {
    const { begun, durable } = this.ledger.promised;
    return this.workload.slowSyncs === true ? Math.max(this.flushed, durable) : begun;
  }

  /** Returns the content after all writes so far. Steps run one at a time, so no write is in progress here. */
  private expected(): Map<string, string> {
    return this.ledger.contentAfter(this.ledger.promised.begun);
  }

  private async compare(database: Database): Promise<void> {
    const content = await contentOf(database);
    const { begun } = this.ledger.promised;
    const [found, wanted] = [database.lastSequence, this.ledger.positionAfter(begun)];
    if (found !== wanted) this.complain(problemOf("position", { found, wanted }));
    const wrong = this.ledger.judgeRead(content, begun, begun) ?? (await disagreement(database, content, this.keys));
    if (wrong !== undefined) this.complain([...problemOf("read"), ...wrong]);
  }

  private async readBeside(
    { steps, copies }: Extract<WorkloadStep, { do: "beside" }>,
    database: Database,
  ): Promise<void> {
    let working = true;
    const work = async (): Promise<void> => {
      try {
        for (const step of steps) await this.carryOut(step, database);
      } finally {
        working = false;
      }
    };
    const read = async (): Promise<void> => {
      if (copies) this.complain(await this.second.copy(this.min(this.ledger.promised.acknowledged), database));
      const complain = (problem: EngineProblem | undefined): void => this.complain(problem);
      const concurrentReader = new ConcurrentReader(this.host, database, this.ledger, this.keys, complain);
      for (let held = true; working; held = !held) await concurrentReader.sample(held);
    };
    await allDone([work(), read()]);
  }

  /** Opens the database again after a failed open, and checks that the failed attempt has released the lock. */
  private async openAgain(): Promise<void> {
    try {
      this.database = await this.open();
    } catch (error) {
      // If the call that takes or releases the lock has failed, the engine cannot know whether it holds the lock.
      const isLeft = error instanceof DatabaseLockedError && !/^(flock|unlock) /.test(this.targetCall);
      if (isLeft) this.complain(problemOf("still-locked"));
    }
  }

  /**
   * Checks that reads after an error are correct or fail with a documented error, and that a failed database stays so.
   */
  private async useAfterError(database: Database): Promise<void> {
    try {
      const content = await contentOf(database);
      const { acknowledged, begun } = this.ledger.promised;
      const wrong = this.ledger.judgeRead(content, acknowledged, begun);
      if (wrong !== undefined) this.complain([...problemOf("read-after-error"), ...wrong]);
    } catch (error) {
      this.note(error);
      // A single failed call damages no data, so reads after it must succeed.
      if (this.disk.injection?.fault.kind === "error")
        this.complain(problemOf("unreadable", { error: describeError(error) }));
    }
    if (database.failed) this.complain(await acceptedByFailed(database));
  }
}

/** Waits until all have ended, then throws the first error. */
async function allDone(tasks: readonly Promise<void>[]): Promise<void> {
  for (const outcome of await Promise.allSettled(tasks)) if (outcome.status === "rejected") throw outcome.reason;
}

function encodeEnd(key: string | undefined): Uint8Array | undefined {
  return key === undefined ? undefined : encodeKey(key);
}
