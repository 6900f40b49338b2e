import { TableMissingError } from "../../engine/index.ts";
import { OpenFlag } from "../../host/file-system.ts";
import type { RequestTerms } from "../../topologies/serving/protocol.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { defaultSharedDiskParts, type SharedDiskParts } from "../../topologies/shared-disk/parts.ts";
import { sharedDisk } from "../../topologies/shared-disk/shared-disk.ts";
import { CAREFUL, withSwitches, type Switches } from "../../topologies/shared-disk/switches.ts";
import type { ExcludedBug, PlantedDesignBug } from "./planted-bug.ts";

const { DeletionPolicy, EpochClaims, EpochFence, Follower, Replica } = defaultSharedDiskParts;

/** No known database had this bug: it consists of doing without a mechanism that the careful mode has. */
const BY_CONSTRUCTION = "by construction";

/** Without leases, tables vanish while replicas read them. */
const WITHOUT_LEASES = withSwitches(CAREFUL, { leases: false });

/** Returns the careful shared disk with a planted bug, named after the id of the bug. */
function planted(id: string, parts: Partial<SharedDiskParts>, switches: Switches = CAREFUL): Topology {
  return sharedDisk(switches, `shared-disk:careful+${id}`, { ...defaultSharedDiskParts, ...parts });
}

/** Bugs of databases whose files several machines read. */
export const sharedDiskBugs: readonly PlantedDesignBug[] = [
  {
    id: "SS-1",
    title: "the primary deletes tables that a replica reads",
    source: "rocksdb#12469, #13297",
    topology: planted("SS-1", {
      DeletionPolicy: class extends DeletionPolicy {
        override mayDelete(): boolean {
          return true;
        }
      },
    }),
    hunt: { scenario: "long-outages", seeds: 20 },
  },
  {
    id: "SS-3",
    title: "a read returns nothing, and no error, if a table is missing",
    source: "rocksdb#12190",
    topology: planted(
      "SS-3",
      {
        Replica: class extends Replica {
          protected override async find(
            ...[database, operation]: Parameters<InstanceType<typeof Replica>["find"]>
          ): ReturnType<InstanceType<typeof Replica>["find"]> {
            try {
              return await super.find(database, operation);
            } catch (error) {
              if (!(error instanceof TableMissingError)) throw error;
              return operation.op === "scan" ? [] : null;
            }
          }
        },
      },
      WITHOUT_LEASES,
    ),
    healthy: sharedDisk(WITHOUT_LEASES),
    hunt: { scenario: "compaction-race", seeds: 40 },
  },
  {
    id: "SS-5",
    title: "a reader cuts the log off where it has seen its end",
    source: "rocksdb#8313",
    topology: planted("SS-5", {
      Follower: class extends Follower {
        protected override async load(view: Parameters<InstanceType<typeof Follower>["load"]>[0]): Promise<void> {
          const { fs } = this.context;
          const log = (await fs.readdir(view.directory)).findLast((name) => name.endsWith(".log"));
          if (log === undefined) return super.load(view);
          const handle = await fs.open(`${view.directory}/${log}`, OpenFlag.READ_WRITE);
          try {
            const { size } = await handle.stat();
            await super.load(view);
            await handle.truncate(size);
          } finally {
            await handle.close();
          }
        }
      },
    }),
    hunt: { scenario: "failover", seeds: 60 },
  },
  {
    id: "SS-6",
    title: "a new primary deletes an earlier epoch that replicas still read",
    source: "slatedb#604",
    topology: planted("SS-6", {
      DeletionPolicy: class extends DeletionPolicy {
        override settling(): boolean {
          return false;
        }
      },
    }),
    hunt: { scenario: "failover", seeds: 60 },
  },
  {
    id: "SS-9",
    title: "a stalled primary does not notice that it was replaced, and acknowledges writes that are lost",
    source: "slatedb#1622",
    topology: planted("SS-9", {
      EpochFence: class extends EpochFence {
        override async confirm(): Promise<void> {
          // Not asking the disk is the bug.
        }
      },
    }),
    hunt: { scenario: "long-outages", seeds: 20 },
  },
  {
    id: "SS-10",
    title: "a replica answers although it has not looked for changes for a long time",
    source: BY_CONSTRUCTION,
    topology: planted("SS-10", {}, withSwitches(CAREFUL, { "bounded-staleness": false })),
    hunt: { scenario: "long-outages", seeds: 60 },
  },
  {
    id: "SS-11",
    title: "a replica answers clients that have already read newer data elsewhere",
    source: BY_CONSTRUCTION,
    topology: planted("SS-11", {
      Replica: class extends Replica {
        protected override ensureFresh(terms: RequestTerms): Promise<void> {
          return super.ensureFresh({ ...terms, atLeast: 0 });
        }
      },
    }),
    hunt: { scenario: "failover", seeds: 20 },
  },
  {
    id: "SS-12",
    title: "a replica keeps reading the files of a primary that was replaced",
    source: BY_CONSTRUCTION,
    topology: planted("SS-12", {
      Follower: class extends Follower {
        protected override endedClaim(): Promise<undefined> {
          return Promise.resolve(undefined);
        }
      },
    }),
    hunt: { scenario: "long-outages", seeds: 20 },
  },
  {
    id: "SS-13",
    title: "replicas read the log and the manifest through a mount that caches",
    source: BY_CONSTRUCTION,
    topology: planted("SS-13", {}, withSwitches(CAREFUL, { "uncached-mount": false })),
    hunt: { scenario: "stale-manifest", seeds: 20 },
  },
  {
    id: "SS-14",
    title: "replicas do not read the log, so they miss what is only in the primary's memory",
    source: BY_CONSTRUCTION,
    topology: planted("SS-14", {}, withSwitches(CAREFUL, { "wal-tailing": false, "unsynced-tailing": false })),
    hunt: { scenario: "stale-manifest", seeds: 20 },
  },
  {
    id: "SS-15",
    title: "a new primary continues a copy that its predecessor never completed",
    source: BY_CONSTRUCTION,
    topology: planted("SS-15", {
      EpochClaims: class extends EpochClaims {
        override async sealBefore(own: number): ReturnType<InstanceType<typeof EpochClaims>["sealBefore"]> {
          await super.sealBefore(own);
          return own === 1 ? undefined : this.read(own - 1);
        }
      },
    }),
    hunt: { scenario: "long-outages", seeds: 40 },
  },
];

export const excludedSharedDiskBugs: readonly ExcludedBug[] = [
  {
    id: "SS-2",
    title: "a reader loses changes if the manifest is replaced twice before it looks again",
    source: "rocksdb#7815",
    reason: "each manifest begins with the complete state, and readers do not continue an earlier one",
  },
  {
    id: "SS-4",
    title: "closing a reader deletes tables that the primary needs",
    source: "rocksdb#14881",
    reason: "readers have no code that collects files",
  },
  {
    id: "SS-7",
    title: "a reader goes on without a log that has been deleted",
    source: "slatedb#1025, #1368",
    reason: "a reader that misses a log begins again with the manifest, which then names the table with its writes",
  },
  {
    id: "SS-8",
    title: "a reader never recovers after its lease has ended",
    source: "slatedb#1888",
    reason: "a replica without a lease asks for one with each read, and answers if the read succeeds",
  },
];
