// @module-tag slow
import { describe, expect, test } from "vitest";
import { quantileOf, type SeedValues } from "../../evaluation/experiment.ts";
import { EXPERIMENTS, type ExperimentId } from "../../evaluation/experiments.ts";
import { measuredSiteLosses } from "../../evaluation/figures/by-site.ts";
import { parseMeasurements, seedsOf } from "../../evaluation/saved/measurements.ts";
import { listSiteLosses, siteLossPlan } from "../../evaluation/site-loss.ts";
import { sitesOf } from "../../evaluation/sites/sites.ts";
import type { System } from "../../evaluation/system.ts";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { DEPLOYMENTS } from "./support/advised.ts";
import { named } from "./support/measured.ts";
import { deploymentOf, estimate, listDisagreements, metricsOf, simulate, systemOf } from "./support/simulated-sites.ts";

const withFewKeys = (system: System): System => ({ ...system, load: { ...system.load, keys: 500 } });

async function valuesOf(experiment: ExperimentId, design: string, system: System, seed = 1): Promise<SeedValues> {
  const measurements = await simulate({ topology: named(design), system: withFewKeys(system) }, experiment, seed);
  return seedsOf(measurements, { design, experiment })[0]?.values ?? {};
}

describe("in zones, no result depends on the first election", () => {
  test.each([1, 2, 3, 4])("a write stays in the zone with two of three machines (seed %i)", async (seed) => {
    const system = systemOf({ machines: { count: 3, zones: 2 }, roundTrip: { "node-node": "12ms" } });
    expect((await valuesOf("rest", "raft:read-index", system, seed))["writeP50"]).toBeLessThan(MILLISECOND);
  });

  test.each([1, 2])("the zone that fails has the leader (seed %i)", async (seed) => {
    const system = systemOf({ machines: { count: 5, copies: 5, zones: 3 }, roundTrip: { "node-node": "30ms" } });
    expect((await valuesOf("zone", "raft:read-index", system, seed))["down"]).toBeGreaterThan(SECOND);
  });
});

describe("at sites", () => {
  test.each(DEPLOYMENTS)("a write takes as long as the formula says: %s", async (file) => {
    const deployment = deploymentOf(file);
    const values = await valuesOf("rest", deployment.topology.id, deployment.system);
    const writes = sitesOf(deployment.system).flatMap(({ name, clients }, index) =>
      clients > 0 ? [[name, values[`writeP50/${index}`]] as const] : [],
    );
    expect(listDisagreements(estimate(deployment), "write", writes)).toEqual([]);
    expect(values["writeP50"]).toBe(Math.max(...writes.map(([, write]) => Number(write))));
  });

  test("the second site leads once the first is lost", async () => {
    const deployment = deploymentOf("preferred-leader");
    const { topology, system } = deployment;
    const plan = siteLossPlan({ topology, system, size: "quick", seed: 1 }, { sites: ["east"], way: "destroyed" });
    const metrics = await metricsOf(topology, plan);
    const writes = sitesOf(system).map(
      ({ name }, index) => [name, quantileOf(metrics, `write-latency-afterwards/${index}`, 0.5)] as const,
    );
    expect(listDisagreements(estimate(deployment, ["east"]), "write", writes)).toEqual([]);
  });

  test("a primary that must hear from another site waits for it, although a replica is beside it", async () => {
    const file = { sites: { a: { machines: 2, clients: 1, to: { b: "20ms" } }, b: { machines: 1 } } };
    const [usual, distant] = [file, { ...file, acknowledge: "other-site" }].map(systemOf);
    expect((await valuesOf("rest", "wal-stream:semi", usual))["writeP50"]).toBeLessThan(MILLISECOND);
    expect((await valuesOf("rest", "wal-stream:semi", distant))["writeP50"]).toBeGreaterThan(20 * MILLISECOND);
    const measurements = await simulate({ topology: named("wal-stream:semi"), system: distant }, "siteLoss");
    expect(measuredSiteLosses(named("wal-stream:semi"), measurements)).toContainEqual(
      expect.objectContaining({ sites: ["a"], way: "destroyed", lost: 0 }),
    );
  });

  const PAIR = { a: { machines: 1, clients: 1, to: { b: "20ms" } }, b: { machines: 2 } };

  test.each([1, 2, 3])("a design that cannot move its leader has it at the preferred site (seed %i)", async (seed) => {
    const values = await valuesOf("rest", "shared-disk:careful", systemOf({ sites: PAIR, leader: "b" }), seed);
    expect(values["readP50"]).toBeGreaterThan(20 * MILLISECOND);
    expect(values["readP50"]).toBeLessThan(30 * MILLISECOND);
  });

  test(
    "a sharded cluster reads each key at the node of the clients' site that has it",
    { tags: ["long"] },
    async () => {
      const sites = { a: { machines: 2 }, b: { machines: 2, clients: 1 }, c: { machines: 2 } };
      const file = { sites, leader: "b", machines: { copies: 3, shards: 3 }, roundTrip: { "node-node": "10ms" } };
      const { readP99 } = await valuesOf("replicaLoad", "sharded:lease", systemOf(file));
      expect(readP99).toBeLessThan(5 * MILLISECOND);
    },
  );

  test("shards have their leaders at one site only if the system names it", () => {
    const topology = named("sharded:read-index");
    const leadersWith = (more: object) => {
      const system = systemOf({ sites: PAIR, ...more });
      return EXPERIMENTS.rate.plan({ topology, system, size: "quick", seed: 1 }).cluster.settings?.["leaders"];
    };
    expect([leadersWith({}), leadersWith({ leader: "b" })]).toEqual([undefined, "node-1,node-3 node-2"]);
  });

  test("each site is lost in three ways, and so is each set that the needs name", () => {
    const sites = { ...PAIR, office: { clients: 1, to: { a: "5ms", b: "5ms" } } };
    const losses = listSiteLosses(systemOf({ sites, needs: { siteLoss: { of: ["b", ["a", "b"]] } } }));
    expect(losses.map(({ sites: lost }) => lost.join()).join(" ")).toBe("a a a b b b a,b a,b a,b");
  });

  test("a single node outlasts any loss of another site, and loses all data with its own", async () => {
    const [topology, system] = [named("single"), systemOf({ sites: PAIR, leader: "a" })];
    const stored = parseMeasurements(JSON.parse(JSON.stringify(await simulate({ topology, system }, "siteLoss"))));
    const harmless = { sites: ["b"], down: 0, lost: 0, seed: undefined };
    expect(measuredSiteLosses(topology, stored)).toMatchObject([
      { sites: ["a"], way: "power", down: system.repair.zone, assumes: "repair", lost: 0, writeAfter: new Map() },
      { sites: ["a"], way: "cut", down: system.repair.link, assumes: "repair", lost: 0 },
      { sites: ["a"], way: "destroyed", lost: Infinity, seed: 1 },
      harmless,
      harmless,
      harmless,
    ]);
  });

  test("an operator promotes the standby of a primary whose machine is lost", async () => {
    const system = systemOf({ sites: { a: { machines: 1, to: { b: "20ms" } }, b: { standbys: 1 } } });
    const { person, down, lost } = await valuesOf("machine", "wal-stream:async", system);
    expect(person).toBe(1);
    expect(down).toBeLessThan(system.repair.person + 20 * SECOND);
    expect(lost).toBeGreaterThan(0);
  });
});
