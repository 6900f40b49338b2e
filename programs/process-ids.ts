/**
 * Linux gives an id again only after millions of others, so a server may rely on it for the name of a file, or to tell
 * whether the owner of a pid file still runs.
 */

import type { RandomStream } from "../host/random.ts";

/** The first id of a start differs between machines, as after the boot of a real one. */
const FIRST_IDS = [1000, 9000] as const;

/** @param used the ids that the processes and threads of a machine have had. The new one is added */
export function takeFirstProcessId(used: Set<number>, random: RandomStream): number {
  return takeProcessId(used, random.between(...FIRST_IDS));
}

/** Takes the first unused id from `least` on. */
export function takeProcessId(used: Set<number>, least: number): number {
  let id = least;
  while (used.has(id)) id++;
  used.add(id);
  return id;
}
