import { defaultShardedParts, type ShardedParts } from "../../topologies/sharded/parts.ts";
import type { ModeSettings } from "../../topologies/sharded/settings.ts";
import { sharded, shardedLease, shardedReadIndex } from "../../topologies/sharded/sharded.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

interface Plant {
  readonly parts?: Partial<ShardedParts>;
  /** Default: reads by ReadIndex. */
  readonly settings?: ModeSettings;
}

/** Returns the sharded cluster with a planted bug. It makes the same promises as the mode without the bug. */
export function planted(id: string, { parts = {}, settings = { reads: "read-index" } }: Plant): Topology {
  const { id: name, summary, promises } = settings.reads === "lease" ? shardedLease : shardedReadIndex;
  return sharded({
    id: `${name}+${id}`,
    summary: `${summary}; with bug ${id} planted`,
    settings,
    promises,
    parts: { ...defaultShardedParts, ...parts },
  });
}
