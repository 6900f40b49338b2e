import { CHECKPOINT_REQUESTS } from "../../topologies/object-store/checkpoints.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { usesObjectStore } from "../../topologies/definition/uses-object-store.ts";
import { copiesOf, machinesOf } from "../deployment.ts";
import { unmeasuredCheckpointsOf } from "../object-store.ts";
import type { System } from "../system.ts";
import type { SeedValues } from "../experiment.ts";

const GIGABYTE = 1_000_000_000;
/** A year has 8,766 hours. */
const HOURS_A_MONTH = 8_766 / 12;
/** The prices of an object store's requests are those of this many. */
const PRICED_REQUESTS = 1_000;

/**
 * Returns what a design costs in a month: its machines, the copies of the data, the traffic at the system's rate, and
 * the object store. The server of a shared disk costs as much as any machine.
 *
 * @param values those of a run under load, with its traffic and its requests to the object store
 */
export function monthlyCost(topology: Topology, system: System, values: SeedValues = {}): number {
  const { load, prices } = system;
  const used = (name: string): number => values[name] ?? 0;
  const data = (load.keys * load.bytes) / GIGABYTE;
  const sent = (used("traffic") * load.rate * 3_600 * HOURS_A_MONTH) / GIGABYTE;
  const checkpoints = unmeasuredCheckpointsOf(topology, system, used("objectWrites"));
  const requests =
    (used("objectWrites") + checkpoints * CHECKPOINT_REQUESTS.writes) * prices.objectWrites +
    (used("objectReads") + checkpoints * CHECKPOINT_REQUESTS.reads) * prices.objectReads;
  return (
    machinesOf(topology, system) * prices.machineMonth +
    copiesOf(topology, system) * data * prices.gigabyteMonth +
    sent * prices.trafficGigabyte +
    (usesObjectStore(topology) ? data * prices.objectGigabyteMonth : 0) +
    (requests * HOURS_A_MONTH) / PRICED_REQUESTS
  );
}

/** Whether the cost of a design includes traffic or requests, which grow with the load. */
export function costDependsOnLoad(topology: Topology, { prices }: System): boolean {
  return prices.trafficGigabyte > 0 || usesObjectStore(topology);
}
