// @module-tag long
import { describe, expect, test } from "vitest";
import { requestCostOf } from "../../evaluation/costs.ts";
import { EXPERIMENTS, runsOf } from "../../evaluation/experiments.ts";
import { STANDARD_SYSTEMS } from "../../evaluation/standard-systems.ts";
import { DEFAULT_SYSTEM, type System } from "../../evaluation/system.ts";
import { OpenFlag } from "../../host/file-system.ts";
import type { Host } from "../../host/host.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../host/time.ts";
import { parsePlan } from "../../runs/plans/plan-schema.ts";
import { runPlanOn } from "../../runs/run.ts";
import { networkProfiles } from "../../sim/network/profile.ts";
import { completeTopology } from "../../topologies/definition/design.ts";
import { Mutex } from "../../topologies/index.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { named } from "./support/measured.ts";

/** Returns the throughput of a design, and what the weaker machines alone would have given. */
async function measure(topology: Topology, system: System) {
  const conditions = { system, topology, size: "quick", seed: 1 } as const;
  const runs = runsOf("rate", conditions, { isChecked: true });
  let estimate: number | undefined;
  let step = runs.next();
  while (step.done !== true) {
    const { metrics } = await runPlanOn(topology, parsePlan(step.value), { drain: new NodeDrain(), answersOnly: true });
    estimate ??= Number(EXPERIMENTS.rate.values(metrics, conditions)["rate"]);
    step = runs.next(metrics);
  }
  return { rate: Number(step.value["rate"]), estimate };
}

type Work = () => Promise<unknown>;

/** Expects the throughput of a design that stores nothing, and does some work for each operation, within a tenth. */
async function expectRate(limit: number, system: System, start: (host: Host) => Work | Promise<Work>): Promise<void> {
  const topology = completeTopology({
    operations: ["read", "write"],
    async serve(host) {
      const work = await start(host);
      return () => work().then(() => ({ ok: true }));
    },
  });
  const { rate } = await measure(topology, { ...system, load: { ...system.load, keys: 20 } });
  expect(rate).toBeGreaterThan(0.9 * limit);
  expect(rate).toBeLessThan(1.1 * limit);
}

function inTurns(work: Work, atOnce = 1): Work {
  const locks = Array.from({ length: atOnce }, () => new Mutex());
  let count = 0;
  return () => (locks[count++ % atOnce] as Mutex).run(work);
}

function sending(host: Host, bytes: number): Work {
  host.net.serve(9, () => Promise.resolve(new Uint8Array(1)));
  return () => host.net.request({ host: "node-2", port: 9 }, new Uint8Array(bytes), { deadline: 60 * SECOND });
}

const { "one-rack": RACK, "three-zones": ZONES, "three-regions": REGIONS } = STANDARD_SYSTEMS;

describe("throughput", () => {
  test("is limited by a timer for which operations take turns", async () => {
    await expectRate(1_000, RACK, (host) => inTurns(() => host.clock.sleep(MILLISECOND)));
  });

  test("is limited by a timer even if the weaker processors are slower still", async () => {
    await expectRate(1_000, REGIONS, (host) => inTurns(() => host.clock.sleep(MILLISECOND)));
  });

  test("is limited by a timer for which 200 operations can wait at once", async () => {
    await expectRate(10_000, RACK, (host) => inTurns(() => host.clock.sleep(20 * MILLISECOND), 200));
  });

  test("is limited only by the processors if all operations can wait at once", async () => {
    await expectRate(
      (RACK.machines.cores * SECOND) / requestCostOf(RACK),
      RACK,
      (host) => () => host.clock.sleep(5 * MILLISECOND),
    );
  });

  test("grows with the cores only if operations do not take turns to compute", async () => {
    const system = { ...RACK, machines: { ...RACK.machines, cores: 16 } };
    const cost = 200 * MICROSECOND;
    await expectRate((16 * SECOND) / (cost + requestCostOf(system)), system, (host) => () => host.cpu(cost));
    await expectRate(SECOND / cost, system, (host) => inTurns(() => host.cpu(cost)));
  });

  test("is limited by the disk if each operation has a sync of its own", async () => {
    const sync = { p50: 2 * MILLISECOND, p99: 2 * MILLISECOND };
    await expectRate(500, { ...RACK, disk: { ...RACK.disk, sync } }, async (host) => {
      const file = await host.fs("local").open("/log", OpenFlag.WRITE | OpenFlag.CREATE);
      return inTurns(() => file.write(new Uint8Array(8), 0, 8, 0).then(() => file.datasync()));
    });
  });

  test("is limited by the round trip if operations are replicated one by one", async () => {
    await expectRate(SECOND / ZONES.roundTrip["node-node"], ZONES, (host) => inTurns(sending(host, 1)));
  });

  test("is limited by the bandwidth of a link if messages are large", async () => {
    await expectRate(networkProfiles.region.bandwidth / 50_000, ZONES, (host) => sending(host, 50_000));
  });

  test.each(["single", "shared-disk:careful", "wal-stream:semi", "raft:read-index", "sharded:read-index"])(
    "of %s needs no correction at full speed",
    async (design) => {
      const { rate, estimate } = await measure(named(design), DEFAULT_SYSTEM);
      expect(rate).toBeGreaterThan(DEFAULT_SYSTEM.load.rate);
      expect(rate).toBe(estimate);
    },
  );
});

test("the engine of a user's design takes the system's time, and its own work the time that it states", () => {
  const topology = completeTopology({
    operations: ["read", "write"],
    serve: () => () => Promise.resolve({ ok: true }),
  });
  const { processors, cluster } = EXPERIMENTS.rest.plan({ system: RACK, topology, size: "quick", seed: 1 });
  expect(processors?.costPerMille).toBe(1_000);
  expect(cluster.engine.cpuCosts?.write).toBe(RACK.costs.engine);
});
