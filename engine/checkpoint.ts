import { OpenFlag } from "../host/file-system.ts";
import { isFileSystemError } from "../host/file-system-error.ts";
import { EngineContext } from "./base/context.ts";
import type { DatabaseContext } from "./parts.ts";
import { CheckpointTargetError, CorruptionError } from "./base/errors.ts";
import { copyFile, exists, removeDirectory } from "./base/file-io.ts";
import { logName, manifestName, parentPath, parseFileName } from "./base/file-names.ts";
import { ENGINE_MARKS } from "./marks.ts";
import { CheckpointDirectory } from "./checkpoint-directory.ts";
import { expectedLog } from "./needed-logs.ts";
import { BlockCache } from "./table/block-cache.ts";
import type { TableFile } from "./table/table-file.ts";
import { type ClosedLog, encodeVersionEdit } from "./version/version-edit.ts";
import { snapshotEdit, type VersionState } from "./version/version-state.ts";

/**
 * Follows the name of a checkpoint that is not complete. The next checkpoint of the same name deletes what has it, so
 * no program may choose such a name for a database of its own.
 */
export const UNFINISHED = ".unfinished-checkpoint";

/** The options of a checkpoint. */
export interface CheckpointOptions {
  /**
   * Whether the tables become hard links, where the file system has those. That takes no time and no space, but the same
   * damage then hits the database and its checkpoint. Default: false.
   */
  readonly link?: boolean;
}

/** The content of a checkpoint: the database at one moment between two writes. */
export interface CheckpointContent {
  readonly state: VersionState;
  /** The number for its manifest; no file of the database has it. */
  readonly manifest: number;
  /** The logs whose writes are not in tables, the oldest first. The last is cut at {@link logEnd}. */
  readonly logs: readonly number[];
  /** An offset, or "torn" for everything up to the last complete record. */
  readonly logEnd: number | "torn";
  /** The sequence number of the last write. */
  readonly sequence: number;
}

/**
 * Makes a copy of a database that can be opened on its own. Tables never change, so they are copied whole, or get
 * a second name. Logs keep growing, so they are copied up to the chosen moment.
 *
 * Everything is first made durable under a temporary name; one rename then gives the checkpoint its own. After a crash
 * there is either the complete checkpoint or none. The next checkpoint of the same name removes what an interrupted one
 * left.
 */
export class Checkpoint {
  protected readonly context: DatabaseContext;
  private readonly target: string;
  private readonly links: boolean;
  /** The checkpoint under its temporary name. */
  protected readonly copy: EngineContext;
  /** The identity of the copy, which is also its first session. Undefined for a copy in format 1. */
  private readonly identity: number | undefined;
  private readonly closedLogs: ClosedLog[] = [];

  /** @param target an absolute path on the database's mount that does not exist yet; its parent must exist */
  constructor(context: DatabaseContext, target: string, options?: CheckpointOptions) {
    this.context = context;
    this.links = options?.link ?? false;
    this.target = target;
    this.copy = new EngineContext(context.host, context.fs, target + UNFINISHED, context.options);
    this.identity = context.standalone ? context.newIdentity() : undefined;
  }

  /**
   * Makes the checkpoint. Until it resolves, the caller keeps all files of the database from being deleted.
   *
   * @throws CheckpointTargetError, CorruptionError, FileSystemError
   */
  async run(content: CheckpointContent): Promise<void> {
    const { context, copy, target } = this;
    if (this.isNameReserved() || (await exists(context.fs, target))) throw new CheckpointTargetError(target);
    if (context.standalone) {
      const source = { ...content.state, nextFileNumber: content.manifest };
      await new CheckpointDirectory(copy, target).publish(source, () => this.fill(content));
    } else {
      await this.publishAlone(content);
    }
    await this.syncParent();
    context.trace({ kind: "checkpoint-created", checkpoint: target, sequence: content.sequence });
  }

  /** Makes the checkpoint without a lock, since a design has its directories to itself. */
  private async publishAlone(content: CheckpointContent): Promise<void> {
    const { fs, directory } = this.copy;
    await removeDirectory(fs, directory);
    await fs.mkdir(directory);
    try {
      await this.fill(content);
      await fs.rename(directory, this.target);
    } catch (error) {
      // Report the first failure; the next checkpoint of this name removes what is left.
      await removeDirectory(fs, directory).catch(() => undefined);
      throw error;
    }
  }

  private async fill(content: CheckpointContent): Promise<void> {
    const { context, copy } = this;
    const { state, logs, logEnd, manifest } = content;
    for (const file of state.levels.flat()) {
      await this.addTable(file.name);
      if (context.standalone) await this.checkTable(file);
    }
    for (const number of logs) await this.copyLog(number, number === logs.at(-1) ? logEnd : "complete", state);
    await this.writeManifest(content);
    // This also syncs the directory, so all names above are durable before CURRENT is.
    await new context.parts.CurrentFile(copy).write(manifest);
    if (!context.standalone) return;
    // Somebody who has cleaned up meanwhile may have taken files, and left the directory.
    const names = new Set(await copy.fs.readdir(copy.directory));
    const needed = [...state.levels.flat().map(({ name }) => name), ...logs.map(logName), manifestName(manifest)];
    if (!needed.every((name) => names.has(name))) throw new CheckpointTargetError(this.target);
  }

  /** Whether the target would count as the remains of another checkpoint, or as a file of the database. */
  private isNameReserved(): boolean {
    const { context, target } = this;
    const name = target.slice(target.lastIndexOf("/") + 1);
    return name.endsWith(UNFINISHED) || (target === context.path(name) && parseFileName(name) !== undefined);
  }

  /** Checks that the file which was taken by its name is the table of the manifest, without reading all of it. */
  private async checkTable(file: TableFile): Promise<void> {
    const { context, copy } = this;
    const handle = await copy.fs.open(copy.path(file.name), OpenFlag.READ);
    const table = new context.parts.Table(copy, file, handle, new BlockCache(0));
    try {
      await table.load();
    } finally {
      await table.close();
    }
  }

  private async addTable(name: string): Promise<void> {
    const { fs } = this.context;
    const [from, to] = [this.context.path(name), this.copy.path(name)];
    try {
      if (this.links) return await fs.link(from, to);
    } catch (error) {
      if (!isLinkUnsupported(error)) throw error;
    }
    await (fs.clone?.(from, to) ?? copyFile(fs, from, to, this.context.options.transferBytes));
  }

  /**
   * Copies a log record by record, up to `end` or as a {@link LogTail} says, and syncs the copy. A link would not do:
   * the log keeps growing, and its content may never have been synced.
   */
  protected async copyLog(number: number, end: number | "complete" | "torn", state: VersionState): Promise<void> {
    const { context, copy } = this;
    const name = logName(number);
    const source = await context.fs.open(context.path(name), OpenFlag.READ);
    try {
      const reader = new context.parts.LogReader(source, name, number, typeof end === "number" ? "growing" : end);
      reader.expect(expectedLog(state, number, typeof end === "number" ? end : undefined));
      const target = await context.fs.open(copy.path(name), OpenFlag.WRITE | OpenFlag.CREATE | OpenFlag.EXCLUSIVE);
      const writer = new context.parts.LogWriter(target, name, number);
      try {
        if (this.identity !== undefined) await writer.writeOwner(this.identity);
        while (typeof end !== "number" || reader.offset < end) {
          const record = await reader.next();
          if (record === undefined) break;
          await writer.append(record);
        }
        if (typeof end === "number" && reader.offset !== end) {
          throw new CorruptionError(name, reader.offset, `it should go on to offset ${end}`);
        }
        if (reader.tornAt !== undefined) context.reached(ENGINE_MARKS.tornLog);
        // Without this sync, the checkpoint can lose its last writes although the database has them.
        await writer.sync();
        this.closedLogs.push({ number, size: writer.offset });
      } finally {
        await writer.close();
      }
    } finally {
      await source.close();
    }
  }

  /** Makes the rename durable. Without this sync, a reported checkpoint can be gone after a power loss. */
  private syncParent(): Promise<void> {
    return this.context.fs.syncDirectory(parentPath(this.target));
  }

  private async writeManifest({ state, manifest }: CheckpointContent): Promise<void> {
    const { context, copy, identity } = this;
    const own = {
      identity,
      session: identity,
      logBegun: false,
      closedLogs: identity === undefined ? undefined : this.closedLogs,
    };
    const name = manifestName(manifest);
    const handle = await copy.fs.open(copy.path(name), OpenFlag.WRITE | OpenFlag.CREATE | OpenFlag.EXCLUSIVE);
    const writer = new context.parts.LogWriter(handle, name, manifest);
    try {
      await writer.append(encodeVersionEdit(snapshotEdit({ ...state, ...own, nextFileNumber: manifest + 1 })));
      await writer.sync();
    } finally {
      await writer.close();
    }
  }
}

function isLinkUnsupported(error: unknown): boolean {
  return (
    isFileSystemError(error) &&
    (error.code === "EPERM" || error.code === "ENOTSUP" || error.code === "EXDEV" || error.code === "EMLINK")
  );
}
