import type { BackgroundWork } from "./background-work.ts";
import type { CheckpointOptions } from "./checkpoint.ts";
import type { CommitQueue } from "./commit-queue.ts";
import type { DatabaseContext } from "./parts.ts";
import type { EngineState } from "./engine-state.ts";
import { CorruptionError } from "./base/errors.ts";
import { logName, logNumbers } from "./base/file-names.ts";
import { Mutex } from "./base/mutex.ts";
import { listLogs } from "./own-files.ts";
import type { ObsoleteFiles } from "./version/obsolete-files.ts";
import { Verification, type VerificationReport } from "./verification.ts";

/**
 * Runs checkpoints and verifications, which read all files of a database while reads and writes go on. Each starts at a
 * moment between two writes and keeps every file until it is done.
 */
export class FullScans {
  private readonly context: DatabaseContext;
  private readonly state: EngineState;
  private readonly commits: CommitQueue;
  private readonly obsolete: ObsoleteFiles;
  private readonly background: BackgroundWork;
  private readonly checkpoints = new Mutex();
  private readonly underway = new Set<Promise<unknown>>();

  constructor(
    context: DatabaseContext,
    state: EngineState,
    commits: CommitQueue,
    obsolete: ObsoleteFiles,
    background: BackgroundWork,
  ) {
    this.context = context;
    this.state = state;
    this.commits = commits;
    this.obsolete = obsolete;
    this.background = background;
  }

  /** See {@link Database.verify}. */
  verify(): Promise<VerificationReport> {
    return this.scan(() => this.verifyOnce());
  }

  /**
   * See {@link Database.checkpoint}. Checkpoints run one at a time, since two of the same name would write to each
   * other's files.
   */
  checkpoint(directory: string, options?: CheckpointOptions): Promise<number> {
    return this.scan(() => this.checkpoints.run(() => this.checkpointOnce(directory, options)));
  }

  /** Resolves when all that are running have ended, successfully or not. */
  async ended(): Promise<void> {
    await Promise.allSettled(this.underway);
  }

  private async scan<T>(work: () => Promise<T>): Promise<T> {
    const release = this.obsolete.hold();
    const running = work();
    this.underway.add(running);
    try {
      return await running;
    } finally {
      this.underway.delete(running);
      release();
      this.background.collectSoon();
    }
  }

  /** Runs `section` between two writes, once the newest log has the name by which scans find it. */
  private between<T>(section: () => Promise<T>): Promise<T> {
    return this.commits.between(() => {
      const naming = this.state.log.succession;
      return naming === undefined ? section() : naming.then(section);
    });
  }

  private async checkpointOnce(directory: string, options?: CheckpointOptions): Promise<number> {
    const { context } = this;
    const { versions, log } = this.state;
    const content = await this.between(async () => {
      const names = await listLogs(context, { logNumber: versions.logNumber, nextFileNumber: log.number });
      const state = versions.recorded;
      const logs = logNumbers(names, state.logNumber, log.number);
      const missing = [state.logNumber, log.number].find((number) => !logs.includes(number));
      if (missing !== undefined) throw new CorruptionError(logName(missing), undefined, "the file is missing");
      return {
        state,
        manifest: versions.newFileNumber(),
        logs,
        logEnd: log.offset,
        sequence: versions.lastSequence,
      };
    });
    if (context.standalone) await context.held.assertInPlace();
    await new context.parts.Checkpoint(context, directory, options).run(content);
    return content.sequence;
  }

  private async verifyOnce(): Promise<VerificationReport> {
    const { versions, log } = this.state;
    const verification = new Verification(this.context);
    const position = await this.between(async () => ({
      first: versions.logNumber,
      active: log.number,
      offset: log.offset,
      session: versions.recorded.session,
      lastSequence: versions.lastSequence,
    }));
    await verification.checkLogs(position);
    await versions.betweenEdits((state, manifest, offset) => verification.checkManifest(state, manifest, offset));
    const version = versions.current.acquire();
    try {
      await verification.checkVersion(version);
    } finally {
      version.release();
    }
    if (this.context.standalone) await this.context.held.assertInPlace();
    return verification.report;
  }
}
