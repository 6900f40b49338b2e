import { ENGINE_MARKS } from "../engine/marks.ts";
import type { Mark } from "../host/mark.ts";
import { suites } from "../scenarios/suites/suites.ts";
import { modeOf } from "../topologies/definition/family.ts";
import { BACKUP_MARKS, WRITER_MARKS } from "../topologies/object-store/marks.ts";
import { RAFT_MARKS } from "../topologies/raft/core/marks.ts";
import { SHARDED_MARKS } from "../topologies/sharded/marks.ts";
import { SHARED_DISK_MARKS } from "../topologies/shared-disk/marks.ts";
import { WAL_STREAM_MARKS } from "../topologies/wal-stream/marks.ts";
import { familyOf } from "../topologies/families.ts";

type Marks = Readonly<Record<string, Mark>>;

/** Only a reader of another node's files can meet a manifest that is still being written. */
const { incompleteManifest, ...OF_EVERY_ENGINE } = ENGINE_MARKS;

/** The coverage points of each design's own code, or of a mode that has other code than the rest of its design. */
const OWN_POINTS: ReadonlyMap<string, Marks> = new Map<string, Marks>([
  ["shared-disk", { ...SHARED_DISK_MARKS, incompleteManifest }],
  ["wal-stream", WAL_STREAM_MARKS],
  ["raft", RAFT_MARKS],
  ["sharded", SHARDED_MARKS],
  ["object-store", WRITER_MARKS],
  ["object-store:backup", BACKUP_MARKS],
]);

/** Lists the coverage points of a built-in design, without those that suite `nightly` knows to be out of every run's reach. */
export function listCoveragePoints(design: string): string[] {
  const exempt = suites.get("nightly")?.marks?.exempt ?? {};
  const mode = modeOf(design);
  const own = OWN_POINTS.get(mode) ?? OWN_POINTS.get(familyOf(mode)) ?? {};
  const marks = [...Object.values(own), ...Object.values(OF_EVERY_ENGINE)];
  return marks.map(({ name }) => name).filter((name) => !Object.hasOwn(exempt, name));
}
