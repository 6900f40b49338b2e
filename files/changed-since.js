import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

/**
 * Returns whether anything at `path` changed after `time`. Removing a file changes the time of its folder.
 *
 * @param {string} path
 * @param {number} time milliseconds since the Unix epoch
 * @returns {boolean}
 */
export function changedSince(path, time) {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return false;
  if (stat.mtimeMs > time) return true;
  return stat.isDirectory() && readdirSync(path).some((name) => changedSince(join(path, name), time));
}
