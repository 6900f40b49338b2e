import { realProgramOf, type WithRealProgram } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";

type TestedDesign = WithRealProgram & Pick<Topology, "faultModel"> & Partial<Pick<Topology, "promises">>;

/** Whether a design must keep its data after a failed sync that drops its pages, although its fault model lacks that. */
export function meetsDroppedPages(design: TestedDesign): boolean {
  const { faultModel, promises = [] } = design;
  const { within } = faultModel;
  if (realProgramOf(design)?.dropsPages !== true || within.has("sync-failure")) return false;
  // A server that may answer before it syncs loses data with those pages, whatever it does after the error.
  return within.get("power-loss") === "any" && !promises.some(({ property }) => property === "loss-bounded");
}
