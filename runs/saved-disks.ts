/** What an earlier simulation has left for a run to begin with. A plan has a load or a real server, and never both. */
import type { Duration } from "../host/time.ts";
import { restoreFiles, saveFiles, type SavedFiles } from "../sim/fs/saved-files.ts";
import type { Cluster } from "./cluster.ts";
import type { ServiceItem } from "./services/service.ts";

/** The files of each disk, by the disk's name. */
type SavedDisks = ReadonlyMap<string, SavedFiles>;

/** What a cluster has stored before its load begins; see `PreparedDatabases`. */
export interface PreparedDatabase {
  readonly files: SavedDisks;
  /** The content of a service that stores data. Its times count back from the end of the preparation. */
  readonly objects: ReadonlyMap<string, ServiceItem>;
}

/** What a cluster of servers has after its first start; see `findPreparedDisks`. */
export interface PreparedDisks {
  readonly files: SavedDisks;
  /** See `KernelOptions.age`. */
  readonly age: Duration;
  /** The port of the next connection. The disks may hold those of earlier ones. */
  readonly nextPort: number | undefined;
  /** See `ProgramRun.saveMemory`. */
  readonly memory: object;
}

export function saveDisks({ disks }: Cluster): SavedDisks {
  return new Map([...disks].map(([name, { volume }]) => [name, saveFiles(volume)]));
}

/** Call this before the nodes start. */
export function installDatabase({ files, objects }: PreparedDatabase, cluster: Cluster): void {
  restoreDisks(files, cluster, false);
  for (const [key, item] of objects) cluster.objects.set(key, item);
}

/** Call this before the nodes start. The files keep their times and inodes, so the simulation must have the `age` of the disks. */
export function installDisks({ files }: PreparedDisks, cluster: Cluster): void {
  restoreDisks(files, cluster, true);
}

function restoreDisks(saved: SavedDisks, { disks }: Cluster, isSameDisk: boolean): void {
  for (const [name, { volume }] of disks) {
    const files = saved.get(name);
    if (files !== undefined) restoreFiles(files, volume, isSameDisk);
  }
}
