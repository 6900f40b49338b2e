import { existsSync } from "node:fs";
import { OutputError, writeOutput } from "../../files/output-file.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import { text, type Text, type UsageError } from "../../terminal/usage-error.ts";

/** Milliseconds between two saves. */
const SAVE_EVERY = 30_000;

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
      return JSON.parse(written);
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
