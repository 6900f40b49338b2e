import type { FileSystem } from "../../host/file-system.ts";
import { isFileSystemError } from "../../host/file-system-error.ts";
import { CheckpointTargetError, DatabaseExistenceError } from "../base/errors.ts";
import { exists, removeDirectory } from "../base/file-io.ts";
import { joinPath, parentPath, parseFileName } from "../base/file-names.ts";
import type { Database } from "../database.ts";
import { contextOf, type DatabaseSettings, openDatabase } from "../open.ts";
import { refuseForeignDirectory } from "../own-files.ts";
import type { DatabaseContext } from "../parts.ts";
import { WriteBatch } from "../write-batch.ts";
import { ignoreDamage, type LostRange } from "./damaged-files.ts";
import { Remains } from "./remains.ts";

/** The result of {@link salvageDatabase}. */
export interface SalvageReport {
  /** The number of keys in the new database. */
  readonly keys: number;
  /** Every key outside of these ranges is exactly as it was in the old database. */
  readonly lost: readonly LostRange[];
}

const BATCH_BYTES = 1 << 19;
/** About the nanoseconds that one byte takes. */
const BYTE_COST = 5;

/**
 * Writes a new database with all that is intact in a damaged one, which no writer may have open. It changes nothing in
 * the old directory. The new database is complete or does not exist.
 *
 * @param to a directory that does not exist yet, outside of the old one; its parent must exist
 * @param options.signal stops the salvage, which then throws the signal's reason
 * @throws DatabaseExistenceError `from` has no file of a database
 * @throws CheckpointTargetError `to` exists, or lies in `from`
 * @throws UnsupportedFormatError, InvalidOptionError, FileSystemError
 */
export async function salvageDatabase(
  from: DatabaseSettings,
  to: DatabaseSettings,
  { signal }: { readonly signal?: { throwIfAborted(): void } } = {},
): Promise<SalvageReport> {
  const [source, target] = [contextOf(from), contextOf(to)];
  const names = (await exists(source.fs, source.directory)) ? await source.fs.readdir(source.directory) : [];
  if (!names.some((name) => (parseFileName(name)?.number ?? 0) > 0)) {
    throw new DatabaseExistenceError(source.directory, false);
  }
  await refuseForeignDirectory(source).catch(ignoreDamage);
  await checkTarget(source, target);
  const remains = new Remains(source, (bytes) => {
    signal?.throwIfAborted();
    source.cpu.charge(bytes * BYTE_COST);
    return source.cpu.pay();
  });
  await remains.inspect(names);

  const { fs, directory } = target;
  const unfinished = await makeUnfinished(target);
  try {
    // Nobody deletes keys in an unfinished database, so a reserve would only make the disk fill up sooner.
    const options = { ...to.options, sync: false, reserveSpace: false };
    const database = await openDatabase({ ...to, directory: unfinished, options });
    let keys: number;
    try {
      keys = await copy(remains, database);
    } finally {
      await database.close();
    }
    await checkTarget(source, target);
    await fs.rename(unfinished, directory);
    await fs.syncDirectory(parentPath(directory));
    return { keys, lost: remains.lost };
  } catch (error) {
    await removeDirectory(fs, unfinished).catch(() => undefined);
    throw error;
  }
}

async function checkTarget(source: DatabaseContext, { fs, directory }: DatabaseContext): Promise<void> {
  const [old, parent] = [await placeOf(source.fs, source.directory), await placeOf(fs, parentPath(directory))];
  if (parent.startsWith(old) || (await exists(fs, directory))) throw new CheckpointTargetError(directory);
}

/** Returns a directory's path without symbolic links, and with a slash at its end. */
async function placeOf(fs: FileSystem, directory: string): Promise<string> {
  return joinPath((await fs.realPath?.(directory)) ?? directory, "");
}

/** Creates a directory beside the target that no other salvage uses. */
async function makeUnfinished({ fs, directory }: DatabaseContext): Promise<string> {
  for (let attempt = 1; ; attempt++) {
    const path = `${directory}.unfinished-salvage-${attempt}`;
    try {
      await fs.mkdir(path);
      return path;
    } catch (error) {
      if (!isFileSystemError(error, "EEXIST")) throw error;
    }
  }
}

/** @returns the number of keys */
async function copy(remains: Remains, database: Database): Promise<number> {
  const batch = new WriteBatch();
  let keys = 0;
  await remains.forEachValue((key, value) => {
    keys++;
    if (batch.put(key, value).byteLength < BATCH_BYTES) return undefined;
    return database.write(batch).then(() => void batch.clear());
  });
  await database.write(batch);
  return keys;
}
