/**
 * Linux gives an id again only after millions of others, so a server may rely on it for the name of a file, or to tell
 * whether the owner of a pid file still runs. That holds only until the machine reboots.
 */

import type { RandomStream } from "../host/random.ts";

/** The first id of a start differs between machines, as after the boot of a real one. */
const FIRST_IDS = [1000, 9000] as const;

/** What a node remembers across its starts. */
export interface ProcessIds {
  /** The ids that its processes and threads have had. */
  readonly used: Set<number>;
  /** The number of its reboots so far. Default none. */
  reboots?: number | undefined;
  /** The first id of its latest start, and the number of reboots before that start. */
  latest?: { readonly id: number; readonly reboots: number };
}

/**
 * After a reboot, a program gets the id that it had before, as in a container. A pid file then names the very process that
 * reads it. Other processes get new ids, because a server cannot be expected to recognise each stranger that has its old one.
 */
export function takeFirstProcessId(ids: ProcessIds, random: RandomStream): number {
  const { used, reboots = 0, latest } = ids;
  const drawn = random.between(...FIRST_IDS);
  const id = latest !== undefined && latest.reboots < reboots ? latest.id : takeProcessId(used, drawn);
  ids.latest = { id, reboots };
  return id;
}

/** Takes the first unused id from `least` on. */
export function takeProcessId(used: Set<number>, least: number): number {
  let id = least;
  while (used.has(id)) id++;
  used.add(id);
  return id;
}
