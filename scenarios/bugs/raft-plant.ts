import { type CoreParts, defaultCoreParts } from "../../topologies/raft/core/parts.ts";
import { defaultRaftParts, type RaftParts } from "../../topologies/raft/group/parts.ts";
import { raft, raftLease, raftReadIndex } from "../../topologies/raft/raft.ts";
import type { ModeSettings } from "../../topologies/raft/group/settings.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

interface Plant {
  /** Default: "read-index". */
  readonly mode?: "read-index" | "lease";
  readonly core?: Partial<CoreParts>;
  readonly parts?: Partial<Omit<RaftParts, "core">>;
  readonly settings?: ModeSettings;
  /** The name of an invariant that the plant breaks on purpose. It is not checked, so that the bug itself must show. */
  readonly unchecked?: string;
}

/**
 * Returns Raft with a planted bug, named after the id of the bug. It makes the same promises as the mode without the
 * bug.
 */
export function planted(id: string, plant: Plant): Topology {
  const { mode = "read-index", core = {}, parts = {}, settings = {}, unchecked } = plant;
  const { id: name, summary, promises } = mode === "lease" ? raftLease : raftReadIndex;
  const design = raft({
    id: `${name}+${id}`,
    summary: `${summary}; with bug ${id} planted`,
    settings: { reads: mode, ...settings },
    promises,
    parts: { ...defaultRaftParts, ...parts, core: { ...defaultCoreParts, ...core } },
  });
  return { ...design, invariants: design.invariants.filter((invariant) => invariant.name !== unchecked) };
}
