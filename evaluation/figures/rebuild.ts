/** What it takes to replace a lost disk. This is arithmetic on the fields of a system: no run measures it. */

import { MINUTE, SECOND, type Duration } from "../../host/time.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { bytesPerMachine, copiesOf, isSharded, machinesOf } from "../deployment.ts";
import { storageServiceOf } from "../storage.ts";
import type { System } from "../system.ts";

const YEAR: Duration = 8_766 * 60 * MINUTE;

export interface Rebuild {
  /** The data on one machine. */
  readonly bytes: number;
  /** Bytes per second: `replication.bandwidth`, or that of a restore if the design has a storage service. */
  readonly bandwidth: number;
  readonly time: Duration;
  /** How long a copy is missing: `repair.machine`, and then the rebuild. */
  readonly degraded: Duration;
  /**
   * The chance that another machine with the same data loses power or its disk meanwhile, at most. Failures count as
   * independent.
   */
  readonly secondFailure: number;
}

/** Returns undefined if a design has only one copy of the data, so that only a backup can replace it. */
export function rebuildOf(topology: Topology, system: System): Rebuild | undefined {
  const { replication, repair, failuresAYear } = system;
  const [copies, machines] = [copiesOf(topology, system), machinesOf(topology, system)];
  if (copies < 2) return undefined;
  const bytes = bytesPerMachine(topology, system);
  const bandwidth = storageServiceOf(topology, system)?.restoreBandwidth ?? replication.bandwidth;
  const time = Math.ceil((bytes / bandwidth) * SECOND);
  const degraded = repair.machine + time;
  // The replicas of a shard are on consecutive machines, so a machine shares data with its neighbours on both sides.
  const others = isSharded(topology) ? Math.min(machines - 1, 2 * (copies - 1)) : copies - 1;
  const expected = (others * (failuresAYear.machine + failuresAYear.disk) * degraded) / YEAR;
  return { bytes, bandwidth, time, degraded, secondFailure: Math.min(1, expected) };
}
