// @module-tag long
import { describe, expect, test } from "vitest";
import { readSystem } from "../../evaluation/choice/read-system.ts";
import { machinesOf, protocolOn, replicasOf } from "../../evaluation/deployment.ts";
import type { System } from "../../evaluation/system.ts";
import { failoverTimeoutOf } from "../../evaluation/timeouts.ts";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { topologies } from "../../topologies/families.ts";
import { countQuorum } from "../../topologies/definition/protocol.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { runExperiment } from "./support/run-experiment.ts";

const VARIANTS = [
  "wal-stream:async+sync=full",
  "wal-stream:semi:supervised+sync=async",
  "raft:read-index+reads=lease",
  "raft:lease+reads=read-index",
  "sharded:read-index+any-replica",
];
// No load can be prepared for "upgrade:single", because its replicas hold nothing before the upgrade.
const DESIGNS = [...topologies.keys(), ...VARIANTS]
  .filter((name) => name !== "upgrade:single")
  .map((name) => topologyNamed(name) as Topology);

function systemWith(file: object): System {
  const { system, mistakes } = readSystem({ load: { keys: 100, cached: 1 }, ...file });
  expect(mistakes).toEqual([]);
  return system;
}

/** Each further site is one step farther from the leader, so a latency in steps tells how many nodes it has waited for. */
const STEP = 10 * MILLISECOND;

describe("with five machines at growing distances from the leader", () => {
  const names = ["a", "b", "c", "d", "e"];
  const tripsFrom = (place: number) =>
    Object.fromEntries(names.slice(place + 1).map((name, gap) => [name, `${(gap + 1) * STEP}ns`]));
  const sites = names.map(
    (name, place) => [name, { machines: 1, clients: Number(place === 0), to: tripsFrom(place) }] as const,
  );
  // A wait for the shared disk or for the service takes more steps than any quorum.
  const system = systemWith({
    sites: Object.fromEntries(sites),
    leader: ["a"],
    machines: { shards: 1 },
    sharedDisk: { sync: { p50: "60ms", p99: "61ms" }, read: { p50: "50us", p99: "60us" } },
    objectStore: { write: { p50: "600ms", p99: "610ms" } },
  });

  test.for(DESIGNS)("the writes and reads of $id wait for what its protocol states", async (topology) => {
    const { storage, writeQuorum, reads } = protocolOn(topology, system);
    const { writeP50, readP50 } = await runExperiment("rest", topology, system);
    const [write = NaN, read] = [writeP50, readP50].map((time) => Math.round(Number(time) / STEP));
    const nodes = replicasOf(topology, system) + 1;
    const awaited = write >= 60 ? "object-store" : write >= 6 ? "shared-disk" : write + 1;
    expect(awaited).toBe(storage === "own-disks" || storage === "backup" ? countQuorum(writeQuorum, nodes) : storage);
    // A read that asks a majority may also wait for the round of heartbeats before its own.
    const steps = { leader: [0], lease: [0], majority: [2, 3, 4], any: [0, 1, 2, 3, 4] };
    expect(steps[reads]).toContain(read);
  });
});

describe("if the leader's machine is lost", () => {
  const system = systemWith({ timeouts: { election: "2s", lease: "12s" } });

  test.for(DESIGNS)("writes to $id come back as its protocol states", async (topology) => {
    const { failover, detector, writeQuorum } = protocolOn(topology, system);
    const design = failover === "operator" ? topology : { ...topology, onCall: undefined };
    const { down, person, assumed } = await runExperiment("machine", design, system);
    const needsAll = machinesOf(topology, system) === 1 || writeQuorum === "all";
    const stated = failover === "none" || needsAll ? "repair" : failover === "operator" ? "person" : "automatic";
    expect(assumed === 1 ? "repair" : person === 1 ? "person" : "automatic").toBe(stated);
    if (stated !== "automatic") return;
    expect(Number(down) > 7 * SECOND ? "lease" : "election").toBe(detector);
    expect(Number(down)).toBeGreaterThan(Number(failoverTimeoutOf(topology, system)?.value) / 2);
  });
});
