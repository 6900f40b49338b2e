import type { EngineOptions } from "../../engine/base/options.ts";
import type { FileLock } from "../../host/file-system.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { Switches } from "./switches.ts";

/** The engine's options for a node: those of the configuration, changed as the switches require. */
export function engineOptions({ engine }: ClusterConfig, switches: Switches): Partial<EngineOptions> {
  const tableReads = switches["mapped-reads"] ? "mapped" : switches["direct-io"] ? "direct" : undefined;
  return {
    ...engine,
    ...(tableReads === undefined ? {} : { tableReads }),
    ...(switches["concurrent-background"] ? {} : { concurrentBackground: false }),
    ...(switches["unsynced-tailing"] ? { followLog: "all" } : switches["wal-tailing"] ? { followLog: "synced" } : {}),
    // Tables are pinned by keeping them open, so none may be closed to make room for others.
    ...(switches["pinned-descriptors"] ? { maxOpenTables: Number.MAX_SAFE_INTEGER } : {}),
  };
}

/** The hook `lock` for modes without a lock: a node can open a database that another has open. */
export function takeNoLock(): Promise<FileLock> {
  return Promise.resolve({ held: true, release: () => Promise.resolve() });
}
