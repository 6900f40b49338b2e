import type { Topology } from "../../topologies/definition/topology.ts";
import { copiesOf, machinesOf } from "../deployment.ts";
import { HOURS_A_MONTH, type System } from "../system.ts";
import type { SeedValues } from "../experiment.ts";
import { storageServiceOf } from "../storage.ts";

const GIGABYTE = 1_000_000_000;

/**
 * Returns what a design costs in a month: its machines, the copies of the data, the traffic at the system's rate, and
 * its storage service. The server of a shared disk costs as much as any machine.
 *
 * @param values those of a run under load, with its traffic and its requests to that service
 * @param measuredLoad the load of that run
 */
export function monthlyCost(
  topology: Topology,
  system: System,
  values: SeedValues = {},
  measuredLoad = system.load,
): number {
  const { load, prices } = system;
  const data = (load.keys * load.bytes) / GIGABYTE;
  const sent = ((values["traffic"] ?? 0) * load.rate * 3_600 * HOURS_A_MONTH) / GIGABYTE;
  return (
    machinesOf(topology, system) * prices.machineMonth +
    copiesOf(topology, system) * data * prices.gigabyteMonth +
    sent * prices.trafficGigabyte +
    (storageServiceOf(topology, system)?.monthlyCost(data, values, measuredLoad) ?? 0)
  );
}

/** Whether the cost of a design includes traffic or requests, which grow with the load. */
export function costDependsOnLoad(topology: Topology, system: System): boolean {
  return system.prices.trafficGigabyte > 0 || storageServiceOf(topology, system) !== undefined;
}
