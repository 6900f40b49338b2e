import { existsSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { checkOutput, OutputError, writeOutput } from "../../files/output-file.ts";
import { isTooDeep } from "../../checkers/text/nesting.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import { FileSystemError } from "../../host/file-system-error.ts";
import { Lifetime } from "../../host/nodejs/lifetime.ts";
import { NodeFileLock } from "../../host/nodejs/node-file-lock.ts";
import { text, type Text, type UsageError } from "../../terminal/usage-error.ts";

/** Milliseconds between two saves. */
const SAVE_EVERY = 30_000;

/**
 * Keeps other commands from a file of progress, because the last one to save would erase the findings of the others.
 *
 * @throws UsageError if the file is in use, or OutputError if it cannot be written
 */
export async function withProgressLock<Result>(path: string | undefined, use: () => Promise<Result>): Promise<Result> {
  if (path === undefined) return use();
  checkOutput(path);
  // Each save replaces the file itself, which would leave its lock behind.
  const lockPath = join(dirname(path), `.${basename(path)}.lock`);
  const lock = await NodeFileLock.take(lockPath, path, new Lifetime()).catch((error: unknown) => {
    if (!(error instanceof FileSystemError && error.code === "EAGAIN")) throw new OutputError(lockPath, error);
    throw fileError("run", path, text("saved-run-in-use"), text("saved-run-hint"));
  });
  try {
    return await use();
  } finally {
    rmSync(lockPath, { force: true });
    await lock.release();
  }
}

/** The file of the option `--resume`. */
export abstract class ProgressFile {
  /** The error of the last save, if it failed. */
  problem: OutputError | undefined;
  private readonly path: string;
  private savedAt = -Infinity;

  constructor(path: string) {
    this.path = path;
  }

  /** Whether it is time to save again. */
  get isDue(): boolean {
    return performance.now() - this.savedAt >= SAVE_EVERY;
  }

  /** Returns an error that names the file. */
  error(reason: Text): UsageError {
    return fileError("run", this.path, reason, text("saved-run-hint"));
  }

  /** Returns undefined if the file does not exist, and null if it has no JSON. */
  protected read(): unknown {
    if (!existsSync(this.path)) return undefined;
    const written = readTextFile("run", this.path);
    try {
      const saved: unknown = JSON.parse(written);
      return isTooDeep(saved) ? null : saved;
    } catch {
      return null;
    }
  }

  /** Saves atomically. The command goes on if that fails, since its results are worth more than the file. */
  protected write(content: object): void {
    this.savedAt = performance.now();
    this.problem = undefined;
    try {
      writeOutput(this.path, `${JSON.stringify(content)}\n`);
    } catch (error) {
      if (!(error instanceof OutputError)) throw error;
      this.problem = error;
    }
  }
}
