/**
 * The price of a short timeout. One run disturbs the primary again and again, and each time the primary would have
 * recovered by itself. Its values are the disturbances of each kind that caused a failover.
 */

import { SECOND, type Duration } from "../host/time.ts";
import type { Fault, PlannedFault } from "../runs/faults/fault.ts";
import { protocolOf } from "../topologies/definition/protocol.ts";
import { replicasOf } from "./deployment.ts";
import { planOf, retryOf, sumOf, type Experiment } from "./experiment.ts";
import type { System } from "./system.ts";

export const DISTURBANCE_KINDS = ["pause", "disk-slow", "packet-loss"] as const;

/** Each kind of disturbance has each of these lengths. */
export const DISTURBANCE_LENGTHS: readonly Duration[] = [0.5, 1, 2, 4, 8].map((seconds) => seconds * SECOND);

/** The time after a disturbance, in the clients' timeouts. A failover that the disturbance has started ends within it. */
const FAULT_FREE = 6;

/** A slow disk delays only a node that writes. */
const WRITES_PER_SECOND = 4;

const HALF_OF_PACKETS = 500_000;
const SLOWEST_DISK = 1_000_000;

/** Returns a fault that holds up the primary for about as long as it lasts. */
function faultOf(kind: (typeof DISTURBANCE_KINDS)[number], lasts: Duration, { disk }: System): Fault {
  if (kind === "disk-slow") return { kind, factor: Math.min(SLOWEST_DISK, Math.ceil(lasts / disk.sync.p50)) };
  return kind === "pause" ? { kind } : { kind, perMillion: HALF_OF_PACKETS };
}

export const disturbances: Experiment = {
  seeds: () => "few",
  appliesTo: (topology, system) =>
    replicasOf(topology, system) > 0 && ["majority", "storage"].includes(protocolOf(topology).failover),
  plan(conditions) {
    const { topology, system } = conditions;
    const faultFree = FAULT_FREE * retryOf(topology, system);
    const faults: PlannedFault[] = [];
    let at = faultFree / 2;
    for (const lasts of DISTURBANCE_LENGTHS) {
      for (const kind of DISTURBANCE_KINDS) {
        const on = { role: "primary", choice: 0, orLastPrimary: true } as const;
        faults.push({ at, lasts, duringWrite: false, on, fault: faultOf(kind, lasts, system) });
        at += lasts + faultFree;
      }
    }
    const load = { rate: WRITES_PER_SECOND, reads: 0, keys: 100, warmUp: 0, duration: at };
    // Inject the faults even if they are outside the design's fault model.
    return { ...planOf(conditions, "disturbed-primary", load), faults, unbounded: true };
  },
  values: (metrics) => Object.fromEntries(DISTURBANCE_KINDS.map((kind) => [kind, sumOf(metrics, `takeovers/${kind}`)])),
};
