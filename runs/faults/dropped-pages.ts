import type { Topology } from "../../topologies/topology.ts";

type TestedDesign = Pick<Topology, "faultModel" | "wasiProgram"> & Partial<Pick<Topology, "promises">>;

/** Whether a design must keep its data after a failed sync that drops its pages, although its fault model lacks that. */
export function meetsDroppedPages({ wasiProgram, faultModel: { within }, promises = [] }: TestedDesign): boolean {
  if (wasiProgram?.dropsPages !== true || within.has("sync-failure")) return false;
  // A server that may answer before it syncs loses data with those pages, whatever it does after the error.
  return within.get("power-loss") === "any" && !promises.some(({ property }) => property === "loss-bounded");
}
