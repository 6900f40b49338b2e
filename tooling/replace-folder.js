import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/**
 * Rebuilds a folder and swaps it in only when it is complete, so that concurrent builds and readers never see a partial
 * folder.
 *
 * @param {string} target
 * @param {(folder: string) => Promise<void>} make fills the new folder
 */
export async function replaceFolder(target, make) {
  const beside = join(dirname(target), `.${basename(target)}-${process.pid}`);
  const [fresh, old] = [`${beside}-new`, `${beside}-old`];
  mkdirSync(dirname(target), { recursive: true });
  try {
    await make(fresh);
    if (existsSync(target)) renameSync(target, old);
    renameSync(fresh, target);
  } catch (error) {
    // Another build put its folder there between the two renames. Keep that one, as it is equally good.
    // Windows reports that with EPERM, and also refuses to rename a folder that a running command uses.
    const code = /** @type {NodeJS.ErrnoException} */ (error).code;
    const isTaken = code === "EPERM" && existsSync(fresh) && existsSync(target) && !existsSync(old);
    if (code !== "ENOTEMPTY" && code !== "EEXIST" && !isTaken) throw error;
  } finally {
    rmSync(fresh, { recursive: true, force: true });
    rmSync(old, { recursive: true, force: true });
  }
}
