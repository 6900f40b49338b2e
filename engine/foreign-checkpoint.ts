import { OpenFlag } from "../host/file-system.ts";
import { isFileSystemError } from "../host/file-system-error.ts";
import type { CheckpointContent } from "./checkpoint.ts";
import type { DatabaseContext } from "./parts.ts";
import { CorruptionError, LogMissingError, ManifestUnavailableError } from "./base/errors.ts";
import { logName, logNumbers, manifestName, parseFileName } from "./base/file-names.ts";
import { ENGINE_MARKS } from "./marks.ts";
import { checkNeededLogs } from "./needed-logs.ts";
import { listLogs, refuseForeignDirectory } from "./own-files.ts";
import { ManifestReader } from "./version/manifest-reader.ts";
import type { VersionState } from "./version/version-state.ts";

/** How often to start again when files disappear or grow meanwhile. */
const ATTEMPTS = 10;

/**
 * Makes a checkpoint of a database from its files alone, to take over from a writer that may be gone or only slow. It
 * writes nothing to the database and takes no lock. The checkpoint has every write that was durable at the start, and
 * perhaps the first of those that a running writer adds meanwhile. Its tables are hard links, so that a takeover is quick.
 */
export class ForeignCheckpoint {
  private readonly context: DatabaseContext;

  constructor(context: DatabaseContext) {
    this.context = context;
  }

  /**
   * @param target an absolute path on the database's mount that does not exist yet; its parent must exist
   * @throws CheckpointTargetError, CorruptionError, ManifestUnavailableError, FileSystemError
   */
  async run(target: string): Promise<void> {
    const { context } = this;
    if (context.standalone) await refuseForeignDirectory(context);
    for (let attempt = 1; ; attempt++) {
      try {
        const checkpoint = new context.parts.Checkpoint(context, target, { link: true });
        await checkpoint.run(await this.sample());
        return;
      } catch (error) {
        if (!this.mayHaveChanged(error) || attempt === ATTEMPTS) throw error;
      }
    }
  }

  /**
   * Whether an error may come from a writer that is still running. It deletes files that an edit made obsolete, and
   * appends to a log whose end looked torn.
   */
  private mayHaveChanged(error: unknown): boolean {
    return (
      isFileSystemError(error, "ENOENT") ||
      isFileSystemError(error, "ESTALE") ||
      error instanceof LogMissingError ||
      error instanceof CorruptionError
    );
  }

  private async sample(): Promise<CheckpointContent> {
    const { context } = this;
    const state = await this.readManifest();
    // The directory is read after the manifest: if a log was flushed and deleted in between, it is missing here, and
    // the manifest is read again.
    const names = await listLogs(context, state);
    const logs = logNumbers(names, state.logNumber);
    checkNeededLogs(state, logs);
    if (logs.length > 0 && logs[0] !== state.logNumber) throw new LogMissingError(logName(state.logNumber));
    let manifest = state.nextFileNumber;
    for (const name of names) manifest = Math.max(manifest, (parseFileName(name)?.number ?? 0) + 1);
    return { state, manifest, logs, logEnd: "torn", sequence: state.lastSequence };
  }

  private async readManifest(): Promise<VersionState> {
    const { context } = this;
    const number = await new context.parts.CurrentFile(context).read();
    const handle = await context.fs.open(context.path(manifestName(number)), OpenFlag.READ);
    try {
      const reader = new ManifestReader(context.parts.LogReader, handle, number, "torn");
      await reader.read();
      if (reader.state.versionNumber === 0) throw new ManifestUnavailableError(reader.name, "it has no whole edit");
      if (reader.tornAt !== undefined) context.reached(ENGINE_MARKS.tornManifest);
      return reader.state;
    } finally {
      await handle.close();
    }
  }
}
