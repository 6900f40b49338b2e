/** Keeps what is compiled on the user's machine, for later commands. */

import { existsSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { cachePath } from "../../files/cache.ts";
import { MessageError, text } from "../../terminal/usage-error.ts";

const OTHERS_MAY_WRITE = 0o022;
const UNUSED_MILLISECONDS = 7 * 24 * 3_600_000;

/** Returns the cache's folder of this name. If there is none yet, `fill` makes its content. @throws MessageError */
export function buildOnce(name: string, fill: (folder: string) => void): string {
  const folder = buildIn(cachePath("linux"), name, fill) ?? buildIn(makeOwnFolder(), name, fill);
  if (folder === undefined) throw new MessageError(text("linux-no-cache", { path: cachePath("linux") }));
  return folder;
}

/** Marks a folder of the cache as used, and removes those with a prefix that no command has used for a week. */
export function evictUnused(used: string, prefix: string): void {
  const now = new Date();
  try {
    utimesSync(used, now, now);
    for (const name of readdirSync(dirname(used)).filter((each) => each.startsWith(prefix))) {
      const folder = join(dirname(used), name);
      if (now.getTime() - lstatSync(folder).mtimeMs < UNUSED_MILLISECONDS) continue;
      // An interrupted removal must not leave half a folder under its name.
      renameSync(folder, `${folder}.old`);
      rmSync(`${folder}.old`, { recursive: true, force: true });
    }
  } catch {
    // The cache may be read-only, or another thread may be removing the same folder.
  }
}

/** Many threads and processes may do this at once. Returns undefined if the parent folder cannot be written. */
function buildIn(parent: string | undefined, name: string, fill: (folder: string) => void): string | undefined {
  if (parent === undefined) return undefined;
  const folder = join(parent, name);
  if (existsSync(folder)) return folder;
  let fresh: string;
  try {
    mkdirSync(parent, { recursive: true });
    fresh = mkdtempSync(`${folder}.`);
  } catch {
    return undefined;
  }
  try {
    fill(fresh);
    renameSync(fresh, folder);
  } catch (error) {
    if (!existsSync(folder)) throw error;
  } finally {
    rmSync(fresh, { recursive: true, force: true });
  }
  return folder;
}

/** For a user without a home. Another user may have made the folder first, and must not supply the code that we run. */
function makeOwnFolder(): string | undefined {
  const folder = join(tmpdir(), `faultline-linux-${process.getuid?.()}`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const stats = lstatSync(folder);
    const isOwn = stats.isDirectory() && stats.uid === process.getuid?.() && (stats.mode & OTHERS_MAY_WRITE) === 0;
    return isOwn ? folder : undefined;
  } catch {
    return undefined;
  }
}
