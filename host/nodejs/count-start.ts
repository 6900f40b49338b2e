import { closeSync, fsyncSync, openSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { translateError } from "./node-error.ts";

/** The number of starts is part of an empty file's name, so that it can change in one step, and even on a full disk. */
const NAME = /^STARTS-([1-9]\d*)$/;

/**
 * Counts a start of the node with this folder, durably. Returns 1 only if the folder was empty. Otherwise, the node may have started before
 * its starts were counted.
 *
 * @throws FileSystemError
 */
export function countStart(folder: string): number {
  try {
    const names = readdirSync(folder);
    const counts = names.flatMap((name) => NAME.exec(name)?.[1] ?? []).map(Number);
    const last = Math.max(names.length === 0 ? 0 : 1, ...counts);
    const next = join(folder, `STARTS-${last + 1}`);
    if (counts.length === 0) closeSync(openSync(next, "wx"));
    else renameSync(join(folder, `STARTS-${last}`), next);
    // Without this sync, a power loss could give the next incarnation the number of this one.
    const directory = openSync(folder, "r");
    try {
      fsyncSync(directory);
    } finally {
      closeSync(directory);
    }
    return last + 1;
  } catch (error) {
    throw translateError(error, "count a start", "/");
  }
}

let lastByClock = 0;

/**
 * Numbers a start of a node that has no disk to count on. Designs tell incarnations apart by this number, so it must not
 * repeat; it could only if the clock were set back to the very millisecond.
 */
export function numberStartByClock(): number {
  lastByClock = Math.max(lastByClock + 1, Date.now());
  return lastByClock;
}
