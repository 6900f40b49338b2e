import { MICROSECOND, MILLISECOND, type Duration } from "../host/time.ts";
import { topologies } from "../topologies/families.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { DEFAULT_SYSTEM, type System, hasServicesFor } from "./system.ts";
import { defaultTimeoutOf } from "./timeouts.ts";

/** The modes to choose from: those that promise as much as each design can, and those that many systems use. */
export const MAIN_DESIGNS: readonly Topology[] = [
  "single",
  "object-store:backup",
  "shared-disk:careful",
  "wal-stream:async",
  "wal-stream:semi",
  "wal-stream:standby",
  "wal-stream:semi:supervised",
  "wal-stream:async:supervised",
  "raft:read-index",
  "raft:stale-reads",
  "raft:lease",
  "object-store:writer",
  "sharded:read-index",
].flatMap((id) => topologies.get(id) ?? []);

/** Returns the main designs whose services a system has. */
export function mainDesignsFor(system: System): Topology[] {
  return MAIN_DESIGNS.filter((design) => hasServicesFor(system, design));
}

/** Returns a system whose machines are spread over three zones, or one in each zone if they are fewer. */
function inZones(roundTrip: Duration, writeP99: Duration, count = 3, rate = DEFAULT_SYSTEM.load.rate): System {
  const { machines, timeouts, load, needs } = DEFAULT_SYSTEM;
  const zones = Math.min(3, count);
  const system = {
    ...DEFAULT_SYSTEM,
    machines: { ...machines, count, copies: zones, shards: count, zones },
    roundTrip: { ...DEFAULT_SYSTEM.roundTrip, "node-node": roundTrip },
    load: { ...load, rate },
    needs: { ...needs, writeP99 },
  };
  return { ...system, timeouts: { ...timeouts, detection: defaultTimeoutOf(system) } };
}

/** The systems whose measurements the product contains. Clients are always near the primary. */
export const STANDARD_SYSTEMS = {
  "one-rack": DEFAULT_SYSTEM,
  "three-zones": inZones(1_200 * MICROSECOND, 10 * MILLISECOND),
  "three-regions": inZones(70 * MILLISECOND, 500 * MILLISECOND),
  // One of two machines is no majority, so an automatic failover needs an object store. As across regions, the limit on
  // the write latency allows for what no design can avoid.
  "two-sites": inZones(1_200 * MICROSECOND, 500 * MILLISECOND, 2),
  // No design without shards carries this load.
  "twelve-machines": inZones(1_200 * MICROSECOND, 10 * MILLISECOND, 12, 120_000),
  "one-machine": { ...DEFAULT_SYSTEM, machines: { ...DEFAULT_SYSTEM.machines, count: 1, copies: 1, shards: 1 } },
} as const satisfies Readonly<Record<string, System>>;

export type StandardSystem = keyof typeof STANDARD_SYSTEMS;

export const STANDARD_NAMES = Object.keys(STANDARD_SYSTEMS) as readonly StandardSystem[];

export function isStandardSystem(name: string): name is StandardSystem {
  return Object.hasOwn(STANDARD_SYSTEMS, name);
}
