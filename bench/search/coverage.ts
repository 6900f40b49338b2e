import { ENGINE_MARKS } from "../../engine/marks.ts";
import type { Mark } from "../../host/mark.ts";
import { suites } from "../../scenarios/suites.ts";
import { BACKUP_MARKS, WRITER_MARKS } from "../../topologies/object-store/marks.ts";
import { RAFT_MARKS } from "../../topologies/raft/core/marks.ts";
import { SHARDED_MARKS } from "../../topologies/sharded/marks.ts";
import { SHARED_DISK_MARKS } from "../../topologies/shared-disk/marks.ts";
import { WAL_STREAM_MARKS } from "../../topologies/wal-stream/marks.ts";

type Marks = Readonly<Record<string, Mark>>;

/** Only a reader of another node's files can meet a manifest that is still being written. */
const { incompleteManifest, ...OF_EVERY_ENGINE } = ENGINE_MARKS;

/** The main modes of each design, with the coverage points of its own code and of the engine. */
export const BUILT_IN_DESIGNS: ReadonlyMap<string, readonly Marks[]> = new Map<string, readonly Marks[]>([
  ["shared-disk:careful", [SHARED_DISK_MARKS, OF_EVERY_ENGINE, { incompleteManifest }]],
  ["wal-stream:semi", [WAL_STREAM_MARKS, OF_EVERY_ENGINE]],
  // Only an asynchronous primary applies changes that it may have to undo.
  ["wal-stream:async", [WAL_STREAM_MARKS, OF_EVERY_ENGINE]],
  ["raft:read-index", [RAFT_MARKS, OF_EVERY_ENGINE]],
  ["sharded:read-index", [SHARDED_MARKS, OF_EVERY_ENGINE]],
  ["object-store:writer", [WRITER_MARKS, OF_EVERY_ENGINE]],
  ["object-store:backup", [BACKUP_MARKS, OF_EVERY_ENGINE]],
]);

/** Lists the coverage points of a design, without those that suite `nightly` knows to be out of every run's reach. */
export function listCoveragePoints(design: string): string[] {
  const exempt = suites.get("nightly")?.marks?.exempt ?? {};
  const marks = (BUILT_IN_DESIGNS.get(design) ?? []).flatMap((some) => Object.values(some));
  return marks.map(({ name }) => name).filter((name) => !Object.hasOwn(exempt, name));
}
