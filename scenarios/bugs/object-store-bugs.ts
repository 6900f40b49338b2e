import type { LogKey, Manifest } from "../../topologies/object-store/bucket.ts";
import { backupMode, writerMode } from "../../topologies/object-store/object-store.ts";
import { defaultObjectStoreParts, type ObjectStoreParts } from "../../topologies/object-store/parts.ts";
import type { Position } from "../../topologies/replication/position.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { PlantedDesignBug } from "./planted-bug.ts";

const { Checkpoints, Follower, Uploader } = defaultObjectStoreParts;

function inBackup(id: string, parts: Partial<ObjectStoreParts>): Topology {
  return backupMode(`object-store:backup+${id}`, { ...defaultObjectStoreParts, ...parts });
}

function inWriter(id: string, parts: Partial<ObjectStoreParts>): Topology {
  return writerMode(`object-store:writer+${id}`, { ...defaultObjectStoreParts, ...parts });
}

/** Bugs of databases that keep their log or their backup in an object store. */
export const objectStoreBugs: readonly PlantedDesignBug[] = [
  {
    id: "OS-1",
    title: "after a restart, the backup goes on without the changes that it has missed",
    source: "litestream#752",
    topology: inBackup("OS-1", {
      Uploader: class extends Uploader {
        protected override async findUploaded(): Promise<Position> {
          return this.log.last;
        }
      },
    }),
    hunt: { scenario: "restored-backup", seeds: 20 },
  },
  {
    id: "OS-2",
    title: "the backup looks for changes by the size of the log, and overlooks them once its space is used again",
    source: "litestream#1083",
    topology: inBackup("OS-2", {
      Uploader: class extends Uploader {
        private maxBytes = 0;

        protected override hasChanges(uploaded: Position): boolean {
          if (this.log.bytes <= this.maxBytes || !super.hasChanges(uploaded)) return false;
          this.maxBytes = this.log.bytes;
          return true;
        }
      },
    }),
    hunt: { scenario: "restored-backup", seeds: 20 },
  },
  {
    id: "OS-3",
    title: "the object that fences a former writer is deleted, and that writer acknowledges a write in its place",
    source: "slatedb#352",
    topology: inWriter("OS-3", {
      Checkpoints: class extends Checkpoints {
        protected override obsoleteLog(log: readonly LogKey[], floor: number): LogKey[] {
          return log.filter(({ lsn }) => lsn <= floor);
        }
      },
    }),
    hunt: { scenario: "absent-writer", seeds: 20 },
  },
  {
    id: "OS-4",
    title: "a new writer puts its fence where the log has been deleted, and takes over with old data",
    source: "slatedb#1682",
    topology: inWriter("OS-4", {
      Follower: class extends Follower {
        protected override async confirmSeal(): Promise<boolean> {
          return true;
        }
      },
    }),
    hunt: { scenario: "absent-writer", seeds: 20 },
  },
  {
    id: "OS-5",
    title: "the files of older uploads are deleted, although a published checkpoint still uses their tables",
    source: "by construction",
    topology: inWriter("OS-5", {
      Checkpoints: class extends Checkpoints {
        protected override obsoleteFiles(files: readonly string[], { previous }: Manifest): string[] {
          return files.filter((key) => Number(key.split("/")[1]) < previous.position.lsn);
        }
      },
    }),
    hunt: { scenario: "absent-writer", seeds: 20 },
  },
  {
    id: "OS-6",
    title: "a checkpoint is published while its files are still on their way to the store",
    source: "by construction",
    topology: inBackup("OS-6", {
      Checkpoints: class extends Checkpoints {
        protected override async putFile(key: string, bytes: Uint8Array): Promise<void> {
          this.context.host.spawn("upload a file", () => super.putFile(key, bytes));
        }
      },
    }),
    hunt: { scenario: "restored-backup", seeds: 20 },
  },
];
