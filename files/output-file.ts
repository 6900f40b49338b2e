import { mkdirSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { isMessageId } from "../messages/english.ts";
import { MessageError, text, type Text } from "../terminal/usage-error.ts";

/** A requested file could not be written. */
export class OutputError extends MessageError {
  override readonly name = "OutputError";
  readonly path: string;

  constructor(path: string, cause: unknown) {
    super(text("output-unwritable", { path }, { reason: reason(cause) }), { cause });
    this.path = path;
  }
}

/**
 * Writes a file atomically, and creates its parent folders.
 *
 * @throws OutputError
 */
export function writeOutput(path: string, content: string | Uint8Array): void {
  try {
    const target = followLink(resolve(path));
    const found = statSync(target, { throwIfNoEntry: false });
    if (found !== undefined && !found.isFile()) {
      // Write to a device or pipe directly: a rename would replace it.
      writeFileSync(target, content);
      return;
    }
    makeFolder(dirname(target));
    const fresh = freshName(target);
    try {
      writeFileSync(fresh, content, { flush: true });
      renameSync(fresh, target);
    } catch (error) {
      rmSync(fresh, { force: true });
      throw error;
    }
  } catch (error) {
    throw new OutputError(path, error);
  }
}

/**
 * Checks that a file can be written, and creates its parent folders. The file itself stays as it is. A long command
 * then fails before its work, not after.
 *
 * @throws OutputError
 */
export function checkOutput(path: string): void {
  try {
    const target = followLink(resolve(path));
    const found = statSync(target, { throwIfNoEntry: false });
    if (found === undefined || found.isFile()) {
      makeFolder(dirname(target));
      const fresh = freshName(target);
      writeFileSync(fresh, "");
      rmSync(fresh);
    } else if (found.isDirectory()) {
      // Fails with the error that writing would have. Devices and pipes are left alone: opening a pipe would wait for
      // its reader.
      writeFileSync(target, "");
    }
  } catch (error) {
    throw new OutputError(path, error);
  }
}

/**
 * Checks that files can be written into a folder, and creates it if necessary. A long command then fails before its
 * work, not after.
 *
 * @throws OutputError
 */
export function checkWritable(folder: string): void {
  try {
    makeFolder(resolve(folder));
    const probe = join(folder, `.${process.pid}.tmp`);
    writeFileSync(probe, "");
    rmSync(probe);
  } catch (error) {
    throw new OutputError(folder, error);
  }
}

/**
 * Creates a folder and its parents one by one. Node's recursive mkdir loops forever if mkdir fails with ENOENT in an
 * existing folder, as it does in /proc.
 */
export function makeFolder(path: string): void {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) makeFolder(dirname(path));
  try {
    if (found?.isDirectory() !== true) mkdirSync(path);
  } catch (error) {
    // Ignore the error if another process has just created the folder.
    if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw error;
  }
}

/** Returns the name under which a file is written until it is complete. */
function freshName(target: string): string {
  return join(dirname(target), `.${basename(target)}.${process.pid}.tmp`);
}

/** Resolves a symbolic link, so that its target is replaced and not the link. */
function followLink(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}

function reason(error: unknown): Text {
  const { code = "", message } = error as NodeJS.ErrnoException;
  const id = `output-${code === "EEXIST" ? "ENOTDIR" : code}`;
  return isMessageId(id) ? text(id) : message;
}
