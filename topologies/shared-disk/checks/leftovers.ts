import type { TraceEvent } from "../../../host/trace.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { SharedDiskFields } from "../events.ts";

/**
 * Finds files that a primary no longer needs and still keeps for others, and databases of earlier epochs.
 *
 * @param nodes the nodes of one group
 * @param names what is in the directory of the group's epochs
 * @param root that directory
 */
export function diskLeftovers(
  nodes: ReadonlyMap<string, NodeState>,
  names: readonly string[],
  root: string,
): TraceEvent[] {
  return [...nodes].flatMap(([host, { role, fields }]) => {
    const { epoch, waiting: files } = fields as SharedDiskFields;
    if (role !== "primary") return [];
    // The claims of earlier epochs stay, so that no number is used twice.
    const earlier = names.filter((name) => !/\.(claim|tmp)$/.test(name) && Number.parseInt(name, 10) < Number(epoch));
    return [
      ...(typeof files === "number" && files > 0 ? [{ kind: "leftover-files", host, files }] : []),
      ...earlier.map((name) => ({ kind: "leftover-copy", host, path: `${root}/${name}` })),
    ];
  });
}
