/** How the timeouts of a system become the settings of a design. */

import { MILLISECOND, SECOND, type Duration } from "../host/time.ts";
import { protocolOf } from "../topologies/definition/protocol.ts";
import type { ClusterSettings, Topology } from "../topologies/definition/topology.ts";
import { electionRoundTripOf, longestRoundTripOf } from "./sites/sites.ts";
import { DEFAULT_SYSTEM, type System } from "./system.ts";
import { withPinned } from "../topologies/definition/settings.ts";
import { storageServiceOf, type RaisedTimeout } from "./storage.ts";

/** etcd's guide to tuning asks for an election timeout of at least ten round trips. */
const TIMEOUT_FACTOR = 10;
/** The usual tick of Raft, and the fewest ticks in an election timeout: four heartbeats. */
const [TICK, MIN_TICKS] = [20 * MILLISECOND, 20];
/** The election timeout of the Raft group that stores a lease, in ticks, unless machines are far apart. */
const STORE_TICKS = 10;
/** A lease must outlast several elections in that group, or healthy primaries would step down. */
const ELECTIONS_PER_LEASE = 5;
/** Patroni renews its lease of 30 s every 10 s, and tries for 10 s. */
const RENEWALS = 3;
/** A shorter timeout would need shorter ticks or renewals than the designs allow. */
const SHORTEST_TIMEOUT = 30 * MILLISECOND;

/** A field of a system that causes a figure, such as "timeouts.detection", and the time that the runs used for it. */
export interface Setting {
  readonly path: string;
  readonly value: Duration;
}

/** Returns the timeout after which a design fails over by itself; undefined if it states none. */
export function failoverTimeoutOf(topology: Topology, system: System): Setting | undefined {
  const usual = systemTimeoutOf(topology, system);
  if (usual === undefined) return undefined;
  // The name of a variant may give another timeout than the system.
  const pinned = withPinned({ replicas: 0, engine: {} }, topology).settings ?? {};
  const { leaseTerm, tick, electionTicks } = pinned;
  if (protocolOf(topology).detector === "lease") return { ...usual, value: Number(leaseTerm ?? usual.value) };
  if ((tick ?? electionTicks) === undefined) return usual;
  const used = { ...electionSettings(usual.value), ...pinned };
  return { ...usual, value: Number(used["tick"]) * Number(used["electionTicks"]) };
}

function systemTimeoutOf(topology: Topology, system: System): Setting | undefined {
  const { detector: name, failover } = protocolOf(topology);
  if (name === "none") return undefined;
  const { timeouts } = system;
  const used = timeouts[name] === 0 ? "detection" : name;
  // A lease in a service need not outlast an election, but it must outlast slow writes to that service.
  const service = failover === "storage" ? storageServiceOf(topology, system) : undefined;
  const min = service?.minTimeout ?? (name === "lease" ? ELECTIONS_PER_LEASE : 1) * exchangeOf(system);
  return { path: `timeouts.${used}`, value: Math.max(timeouts[used], min, SHORTEST_TIMEOUT) };
}

/**
 * Returns the timeout for a system that states none: the usual one, or the shortest with which all designs work there.
 */
export function defaultTimeoutOf(system: System): Duration {
  const min = ELECTIONS_PER_LEASE * exchangeOf(system);
  return Math.max(DEFAULT_SYSTEM.timeouts.detection, Math.ceil(min / SECOND) * SECOND);
}

/** Returns the shortest election timeout that an operator would choose. */
function exchangeOf(system: System): Duration {
  return TIMEOUT_FACTOR * (electionRoundTripOf(system) + system.disk.sync.p50);
}

/**
 * Returns the settings by which a design detects failures, and the other timeouts that an operator would raise on a
 * slow system.
 */
export function timeoutSettingsOf(topology: Topology, system: System): ClusterSettings {
  const { roundTrip, disk } = system;
  const exchange = exchangeOf(system);
  const withAnyMember = TIMEOUT_FACTOR * (roundTrip["node-node"] + disk.sync.p50);
  const raised: readonly RaisedTimeout[] = [
    ["electionTicks", Math.ceil(exchange / TICK), STORE_TICKS],
    ["roundTrip", longestRoundTripOf(system), MILLISECOND],
    ["silence", withAnyMember, SECOND],
    ["patience", withAnyMember, 2 * SECOND],
    ["waitTimeout", exchange, 2 * SECOND],
    ...(storageServiceOf(topology, system)?.timeouts ?? []),
  ];
  const isLease = protocolOf(topology).detector === "lease";
  // The renewals must fit into the lease that a variant has chosen, whereas its ticks replace only their own setting.
  const chosen = (isLease ? failoverTimeoutOf : systemTimeoutOf)(topology, system);
  const timeout = chosen?.value ?? Math.max(system.timeouts.detection, exchange);
  return {
    ...Object.fromEntries(raised.flatMap(([name, wanted, usual]) => (wanted > usual ? [[name, wanted]] : []))),
    diskPatience: Math.max(timeout, TIMEOUT_FACTOR * disk.sync.p99),
    ...(isLease ? leaseSettings(timeout) : electionSettings(timeout)),
  };
}

function electionSettings(timeout: Duration): ClusterSettings {
  const tick = Math.min(TICK, Math.ceil(timeout / MIN_TICKS));
  return { tick, electionTicks: Math.ceil(timeout / tick) };
}

function leaseSettings(leaseTerm: Duration): ClusterSettings {
  const part = Math.floor(leaseTerm / RENEWALS);
  return { leaseTerm, leaseInterval: part, leasePatience: part };
}
