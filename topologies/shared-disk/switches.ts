import { flag } from "../definition/declare.ts";
import type { DeclaredSettings } from "../definition/settings.ts";

/**
 * The ways to deal with a shared disk, each with its own switch. Most of them come from section Q2 of the evaluated
 * document (docs/designs.md). Switches are independent, so any combination can be run and the effect of each one
 * measured.
 */
const SWITCHES = {
  // Protection against deleting files that replicas still read.
  "deferred-deletion": "the primary deletes obsolete files only after a delay",
  leases: "replicas lease the tables they read from the primary, which keeps them until the lease ends",
  "pinned-descriptors": "a replica opens all tables of its version at once and keeps them open",
  "hard-links": "a replica creates its own hard links to the tables of its version",
  retry: "a replica that misses a file loads the manifest again and retries the read a few times",
  // Ways to learn about changes.
  "periodic-pull": "a replica loads the manifest periodically instead of at each read",
  watch: "a replica loads the manifest when its file system reports a change, instead of at each read",
  notices: "a replica loads the manifest when the primary sends a notice of changes, instead of at each read",
  "cache-invalidation": "before it loads the manifest, a replica makes its mount revalidate what it has cached",
  "uncached-mount": "nodes mount the disk without attribute and name caches",
  "sync-export": "the disk's server confirms changes only once they are durable, which is the default of NFS exports",
  "wal-tailing": "a replica reads the durable part of the primary's log, and waits for more at a torn end",
  "unsynced-tailing": "a replica reads the primary's log to its end, including entries that may not be durable",
  "bounded-staleness": "a replica refuses reads if it has not verified its data within the staleness bound",
  // Optimisations that the document says must be given up. On means that they are used.
  "direct-io": "table reads bypass the mount's page cache",
  "mapped-reads": "tables are mapped into memory, so no page is read from the disk twice",
  "concurrent-background": "compactions run concurrently with flushes",
  "unsynced-writes": "the primary acknowledges a write once its operating system has it, before it is on the disk",
  // Who writes, and how others are kept from writing.
  lock: "a node that opens the database for writing takes its LOCK",
  "exclusive-open": "replicas open the database for reading and writing, like the primary",
  epochs: "each primary works in its own directory, which it claims exclusively; a successor seals the previous one",
  reservation: "the disk's server accepts writes only from the host that holds its reservation",
  promotion: "an operator can promote a replica",
  // The content and kind of the disk.
  "two-groups": "two primaries share the disk, each with its own database and the same number of replicas",
  "posix-disk":
    "the disk is mounted as a cluster file system that every host sees as local: no caches, and open files stay readable",
} as const;

export type SwitchName = keyof typeof SWITCHES;

/** Which switches are on, as plain data. */
export type Switches = Readonly<Record<SwitchName, boolean>>;

/** All switches in the order of their definition. */
export const SWITCH_NAMES = Object.keys(SWITCHES) as readonly SwitchName[];

/** Returns switches of which only these are on. */
export function switchedOn(...names: readonly SwitchName[]): Switches {
  return Object.fromEntries(SWITCH_NAMES.map((name) => [name, names.includes(name)])) as Record<SwitchName, boolean>;
}

/** Returns a copy of the switches with some changes. */
export function withSwitches(base: Switches, changes: Partial<Switches>): Switches {
  return { ...base, ...changes };
}

/**
 * The document's diagram: no mitigations. The engine takes its lock and compacts as usual, and the export has its
 * defaults.
 */
export const AS_WRITTEN: Switches = switchedOn("lock", "concurrent-background", "sync-export");

/** The switches that the careful mode needs for its promises: see shared-disk.ts. */
export const CAREFUL: Switches = switchedOn(
  "leases",
  "retry",
  "periodic-pull",
  "notices",
  "uncached-mount",
  "sync-export",
  "wal-tailing",
  "unsynced-tailing",
  "bounded-staleness",
  "concurrent-background",
  "epochs",
  "promotion",
);

/** Declares the switches of a mode. The repairs of the careful mode are listed first. */
export function declareSwitches(switches: Switches): DeclaredSettings {
  const declare = (name: SwitchName) =>
    flag(switches[name], SWITCHES[name], { level: CAREFUL[name] && !AS_WRITTEN[name] ? "operator" : "advanced" });
  return Object.fromEntries(SWITCH_NAMES.map((name) => [name, declare(name)]));
}

/** The modes on which others are based, by the name in their id. */
const BASES: ReadonlyMap<string, Switches> = new Map([
  ["as-written", AS_WRITTEN],
  ["careful", CAREFUL],
]);

/** Returns the shortest name for these switches, relative to the base that differs least from them. */
export function formatSwitches(switches: Switches): string {
  const names = [...BASES].map(([base, from]) => [
    base,
    ...SWITCH_NAMES.filter((name) => switches[name] !== from[name]).map((name) =>
      switches[name] ? name : `no-${name}`,
    ),
  ]);
  const shortest = names.reduce((min, each) => (each.length < min.length ? each : min));
  return shortest.join("+");
}
