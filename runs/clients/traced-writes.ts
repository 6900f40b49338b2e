import { parseFileName } from "../../engine/base/file-names.ts";
import { LOG_DIRECTORY } from "../../topologies/blocks/log.ts";
import { VALUES_SEAL } from "../../topologies/blocks/values.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { Plan } from "../plans/plan.ts";

/**
 * Returns whether the writes to a local file get trace records. Those of a user's own files do. The engine and the
 * building blocks trace what they store themselves, so records of their writes would say everything twice.
 */
export function tracesWritesTo(path: string, topology: Topology, plan: Plan): boolean {
  if (realProgramOf(topology) !== undefined) return true;
  if (!isOwnDesign(plan.topology)) return false;
  const isOfBlock = path.startsWith(`${LOG_DIRECTORY}/`) || path.startsWith(`/${VALUES_SEAL.name}`);
  return !isOfBlock && parseFileName(path.slice(path.lastIndexOf("/") + 1)) === undefined;
}
